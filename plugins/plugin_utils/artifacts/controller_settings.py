# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the download settings and find files on the controller. fetch_binary.py fetches the binaries."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.cache import cache_dir
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.fetch_binary import DownloadSettings
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.skopeo import Registry
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables, defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.controller_run import this_run

FindNeedle = Callable[[str, str], str]

# The variables for downloads, which all daemons share, with their defaults.
DOWNLOAD_VARIABLES = {
    "horaedb_cluster_unchecked_downloads": False,
    "horaedb_cluster_registry_username": "",
    "horaedb_cluster_registry_password": "",
    "horaedb_cluster_registry_tls_verify": True,
    "horaedb_cluster_image_architecture": "amd64",
}


class UnusableCache(Refused):
    """The controller's cache can't be written."""

    kind = "artifact.cache"


def _open_url(*args: Any, **options: Any) -> Any:
    # The import takes 0.15 s, and few programs come from a URL.
    from ansible.module_utils.urls import open_url

    return open_url(*args, **options)


def download_settings_of(values: Mapping[str, Any]) -> DownloadSettings:
    """Return the settings for downloads from the variables in DOWNLOAD_VARIABLES. Raises Refused."""

    def is_enabled(name: str) -> bool:
        try:
            return bool(boolean(values[name]))
        except TypeError:
            raise Refused("%s is neither true nor false." % name) from None

    text = {name: "" if values[name] is None else str(values[name]) for name in DOWNLOAD_VARIABLES}
    registry = Registry(text["horaedb_cluster_registry_username"], text["horaedb_cluster_registry_password"], is_enabled("horaedb_cluster_registry_tls_verify"))
    return DownloadSettings(_open_url, this_run().id, registry, text["horaedb_cluster_image_architecture"], is_enabled("horaedb_cluster_unchecked_downloads"))


def on_controller(src: str, find_needle: FindNeedle) -> str:
    # Search the working directory first, because the playbook may be inside the installed collection.
    if os.path.isfile(os.path.expanduser(src)):
        return os.path.abspath(os.path.expanduser(src))
    try:
        return str(find_needle("files", src))
    except AnsibleError:
        hint = "" if os.path.isabs(os.path.expanduser(src)) else " Relative paths start in %s." % os.getcwd()
        raise Refused("the file %s doesn't exist on the controller.%s" % (src, hint)) from None


@contextlib.contextmanager
def os_errors_as_refused() -> Iterator[None]:
    """Convert an OSError on the controller to Refused."""
    try:
        yield
    except OSError as error:
        cache = cache_dir(os.environ)
        path = pathlib.Path(error.filename or cache)
        kind = UnusableCache if path.is_relative_to(cache) or cache.is_relative_to(path) else Refused
        raise kind("%s on the controller: %s." % (path, error.strerror or error)) from error


def hosts_by_binary(reader: Variables, role: str, hosts: Sequence[str]) -> dict[str, list[str]]:
    """Group the hosts by the `binary` option of their daemon, as JSON. Hosts without a binary are omitted, because argument_specs reports them."""
    hosts_by_source: dict[str, list[str]] = {}
    names = {"src": role + "_binary", "checksum": role + "_checksum", "image_path": role + "_image_binary", "engine": role + "_install_method"}
    for host in hosts:
        values = reader.of(host, {variable: defaults(role).get(variable) for variable in names.values()})
        if values[role + "_binary"]:
            binary = {option: values[variable] for option, variable in names.items()}
            hosts_by_source.setdefault(json.dumps({"name": role + "-server", **binary}), []).append(host)
    return hosts_by_source
