# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules between several keys. A schema lists the names of its rules in `rules`."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.common.units import seconds, size
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.check import MISSING, REMOVE, TOGETHER, UNWISE, Check, SettingProblem
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import Schema
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.values import masked

_TLS = "cluster_deployment.etcd_client.tls"
_STORAGE = "analytic.storage"
_ETCD = "cluster_deployment.etcd_client"
# A constant in HoraeMeta, independent of the lease.
_FORGOTTEN = 10


def _at(path: str) -> tuple[str, ...]:
    return tuple(path.split("."))


def _etcd_tls(check: Check) -> Iterator[SettingProblem]:
    if check.value(_TLS + ".enable") is not True:
        return
    for name in ("ca_cert_path", "client_key_path", "client_cert_path"):
        if not check.value("%s.%s" % (_TLS, name)):
            yield SettingProblem(_at("%s.%s" % (_TLS, name)), MISSING, "%s.%s is missing. TLS needs all three files." % (_TLS, name))
    plain = [address for address in check.value(_ETCD + ".server_addrs") or () if address.startswith("http://")]
    if plain:
        yield SettingProblem(
            _at(_ETCD + ".server_addrs"),
            TOGETHER,
            "%s.server_addrs has %s, and TLS is on." % (_ETCD, masked(", ".join(plain))),
            "Write host:port without a scheme.",
        )


def _disk_cache(check: Check) -> Iterator[SettingProblem]:
    capacity, page, bits = (check.value("%s.disk_cache_%s" % (_STORAGE, name)) for name in ("capacity", "page_size", "partition_bits"))
    if capacity is None or page is None or bits is None:
        return
    step = size(page) << bits
    if step and size(capacity) % step:
        yield SettingProblem(
            _at(_STORAGE + ".disk_cache_capacity"),
            UNWISE,
            "%s.disk_cache_capacity is %s. It must be a multiple of disk_cache_page_size x 2^disk_cache_partition_bits (%d bytes)."
            % (_STORAGE, capacity, step),
            "Set it to %d." % (-(-size(capacity) // step) * step),
        )


def _lock_times(check: Check) -> Iterator[SettingProblem]:
    ttl, interval = check.value(_ETCD + ".shard_lock_lease_ttl_sec"), check.value(_ETCD + ".shard_lock_lease_check_interval")
    if ttl is not None and interval is not None and seconds(interval) >= ttl:
        yield SettingProblem(
            _at(_ETCD + ".shard_lock_lease_check_interval"),
            TOGETHER,
            "%s.shard_lock_lease_check_interval is %s. It must be less than shard_lock_lease_ttl_sec (%d s)." % (_ETCD, interval, ttl),
            "The default is 200ms.",
        )


def _meta_lease(check: Check) -> Iterator[SettingProblem]:
    lease = check.value("cluster_deployment.meta_client.lease")
    if lease is not None and seconds(lease) > _FORGOTTEN:
        yield SettingProblem(
            _at("cluster_deployment.meta_client.lease"),
            UNWISE,
            "cluster_deployment.meta_client.lease is %s. The node sends a heartbeat after two thirds of it, and HoraeMeta expires a node after %d s."
            % (lease, _FORGOTTEN),
            "Set it to 3s.",
        )


def _etcd_files(check: Check) -> Iterator[SettingProblem]:
    names = ("etcd-ca-cert-path", "etcd-key-path", "etcd-cert-path")
    set_names = [name for name in names if check.value(name)]
    if set_names and check.value("enable-embed-etcd"):
        yield SettingProblem(
            (set_names[0],), UNWISE, "%s has no effect, because enable-embed-etcd is true." % set_names[0], REMOVE
        )
    elif set_names:
        for name in names:
            if name not in set_names:
                yield SettingProblem((name,), MISSING, "%s is missing. An external etcd needs all three files." % name)


RULES: Mapping[str, Callable[[Check], Iterator[SettingProblem]]] = {
    "etcd_tls": _etcd_tls,
    "disk_cache": _disk_cache,
    "lock_times": _lock_times,
    "meta_lease": _meta_lease,
    "etcd_files": _etcd_files,
}


def problems(
    schema: Schema,
    tree: Mapping[str, Any],
    version: Optional[str] = None,
    environment: Optional[Mapping[str, Any]] = None,
    features: Collection[str] = (),
) -> list[SettingProblem]:
    """Return all problems of a file, of single keys and between keys."""
    check = Check(schema, tree, version, environment, features)
    return check.problems() + [problem for name in schema.rules for problem in RULES[name](check)]
