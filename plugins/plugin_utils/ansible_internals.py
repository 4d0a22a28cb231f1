# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The private parts of ansible-core for which it has no public method. ruff's rule SLF001 keeps them out of the other files."""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ansible.release import __version__
from ansible.utils import collection_loader
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure


class UnsupportedAnsible(Failure):
    """Not an AnsibleError, which callers would take for a failing expression in the inventory."""

    kind = "ansible.unsupported"


def _private(owner: Any, name: str) -> Any:
    if not hasattr(owner, name):
        raise UnsupportedAnsible(
            "horaedb.cluster doesn't work with ansible-core %s, which lacks %s.%s. Run `pip install -r requirements.txt` with the collection's file."
            % (__version__, type(owner).__name__, name)
        )
    return getattr(owner, name)


def variable_manager(hostvars: Any) -> Any:
    return _private(hostvars, "_variable_manager")


def inventory(manager: Any) -> Any:
    return _private(manager, "_inventory")


def loader(manager: Any) -> Any:
    """Return the DataLoader of a variable manager or an inventory."""
    return _private(manager, "_loader")


def inventory_only(manager: Any, names: Collection[str]) -> Any:
    """Return a copy of the variable manager without these extra variables, the results of tasks, and the variable files beside the playbook."""
    bare = copy.copy(manager)
    extra_vars = {name: value for name, value in manager.extra_vars.items() if name not in names}
    for name, value in {"_extra_vars": extra_vars, "_vars_cache": {}, "_nonpersistent_fact_cache": {}, "safe_basedir": False}.items():
        _private(bare, name)  # The assignment alone would also succeed after a rename.
        setattr(bare, name, value)
    return bare


def sources(inventory_manager: Any) -> list[str]:
    return [source for source in _private(inventory_manager, "_sources") if source]


def processed_sources(inventory_manager: Any) -> set[str]:
    return set(_private(inventory_manager, "_inventory").processed_sources)


def playbook_path(name: str) -> str:
    """Return the file of a playbook on the command line, which may belong to a collection."""
    find = _private(_private(collection_loader, "_collection_finder"), "_get_collection_playbook_path")
    return str((find(name) or (name, name))[1])


def imported_folder(play: Any) -> str:
    """Return the folder of the play's playbook, or an empty text unless the playbook was imported."""
    return str(_private(play, "_included_path") or "")


def with_parents(task: Any) -> Iterator[Any]:
    """Yield the task, and then the blocks and includes around it."""
    while task is not None:
        yield task
        task = _private(task, "_parent")


def role_name(task: Any) -> str:
    role = _private(task, "_role")
    return str(role.get_name()) if role is not None else ""


def task_id(task: Any) -> str:
    return str(_private(task, "_uuid"))


def remote_tmp(connection: Any) -> str:
    """Return the task's temporary folder on the host, or an empty text if it has none yet."""
    return str(_private(connection, "_shell").tmpdir or "")


def has_remote_file(action: Any, path: str) -> bool:
    return bool(_private(action, "_remote_file_exists")(path))


def run_action(caller: Any, name: str, options: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
    """Run another action plugin over the connection of the calling action."""
    task = _private(caller, "_task").copy()
    task.args = dict(options)
    shared = {part: _private(caller, "_" + part) for part in ("connection", "play_context", "loader", "templar", "shared_loader_obj")}
    return dict(shared["shared_loader_obj"].action_loader.get(name, task=task, **shared).run(task_vars=task_vars))
