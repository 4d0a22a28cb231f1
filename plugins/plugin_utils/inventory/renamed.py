# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Former names of variables and options. Inventories, commands and playbooks that use them keep working."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.utils.display import Display

# Current name -> former name. For a renamed input, add a row here and use the current name in preflight/inputs.py.
FORMER_NAMES = {
    "horaedb_cluster_adopt_secrets": "horae_adopt_secrets",
    "horaedb_cluster_allow_downgrade": "horae_allow_downgrade",
    "horaedb_cluster_break_lock": "horae_break_lock",
    "horaedb_cluster_bundle": "horae_bundle",
    "horaedb_cluster_bundle_python": "horae_bundle_python",
    "horaedb_cluster_image_architecture": "horae_image_architecture",
    "horaedb_cluster_registry_password": "horae_registry_password",
    "horaedb_cluster_registry_tls_verify": "horae_registry_tls_verify",
    "horaedb_cluster_registry_username": "horae_registry_username",
    "horaedb_cluster_take_storage": "horae_take_storage",
    "horaedb_cluster_unchecked_downloads": "horae_unchecked_downloads",
}


def warn_former(former: str, current: str) -> None:
    """Show a deprecation warning. Ansible shows the same warning once."""
    _warn("%s was renamed. Use %s." % (former, current))


def _warn(text: str) -> None:
    # Without a version, because former names are never removed.
    # pylint: disable-next=ansible-deprecated-no-version
    Display().deprecated(text, collection_name="horaedb.cluster")


def with_current_names(variables: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the variables of a host. Inputs that are only set under a former name are added under the current name."""
    renamed = {current: former for current, former in FORMER_NAMES.items() if former in variables and current not in variables}
    if not renamed:
        return variables
    for current, former in renamed.items():
        warn_former("The variable " + former, current)
    return {**variables, **{current: variables[former] for current, former in renamed.items()}}


def daemon_options(options: Mapping[str, Any]) -> dict[str, Any]:
    """Return the options of the module `daemon`, with the protection of a data node in `protection`. It was in `ready` before."""
    ready = options.get("ready")
    if any(isinstance(value, Mapping) and value.get("in_step") for value in (ready, options.get("protection"))):
        _warn("The option in_step of horaedb.cluster.daemon has no effect, because a data node's shards are opened on request. Remove it.")
    if not isinstance(ready, Mapping) or not (ready.get("kind") == "away" or {"protect_after", "in_step"} & set(ready)):
        return dict(options)
    warn_former("The protection in the option ready of horaedb.cluster.daemon", "the option protection")
    protection = {name: ready[name] for name in ("topology", "host", "in_step") if name in ready}
    if "protect_after" in ready:
        protection["silent_after"] = ready["protect_after"]
    readiness = {name: value for name, value in ready.items() if name not in ("protect_after", "in_step")}
    return {**options, "protection": protection, "ready": None if ready.get("kind") == "away" else readiness}
