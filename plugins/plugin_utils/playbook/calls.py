# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The calls of this collection's roles in a user's playbook: the running call, and the later calls that can be predicted."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.playbook import Playbook
from ansible.playbook.block import Block
from ansible.playbook.role_include import IncludeRole
from ansible.template import Templar
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals

# The first task of each role sets this variable to the role's name.
ROLE = "__preflight_caller"
# A role may include itself under a condition.
_MAX_INCLUDES = 5


@dataclass(frozen=True)
class Call:
    """One call of a role. `task` has the role's variables. `folder`: the folder of its playbook."""

    role: str
    task: Any
    play: Any
    folder: str

    def variables(self, manager: Any, host: Any) -> dict[str, Any]:
        """Return the variables that Ansible's precedence gives this call on a host."""
        loader = ansible_internals.loader(manager)
        current_folder = loader.get_basedir()
        loader.set_basedir(self.folder)
        try:
            return dict(manager.get_vars(play=self.play, host=host, task=self.task))
        finally:
            loader.set_basedir(current_folder)

    def play_hosts(self, manager: Any) -> list[str]:
        """Return the hosts of the play, including the hosts that --limit or `serial` leaves out."""
        pattern = Templar(loader=ansible_internals.loader(manager), variables=manager.get_vars(play=self.play)).template(self.play.hosts)
        return [host.name for host in ansible_internals.inventory(manager).get_hosts(pattern, ignore_limits=True, ignore_restrictions=True)]

    def find_program(self, source: Any) -> Any:
        """Return the absolute path of a program beside the playbook or in a wrapper role, because imported playbooks don't search there."""
        if isinstance(source, list):
            return [self.find_program(mirror) for mirror in source]
        if not isinstance(source, str) or os.path.exists(os.path.expanduser(source)):
            return source
        paths = (os.path.join(folder, files, source) for folder in (*self.task.get_search_path(), self.folder) for files in ("files", ""))
        return next(filter(os.path.isfile, paths), source)

    def is_enabled(self, templar: Any) -> bool:
        """Evaluate `when` of the role and of everything around it. Raises AnsibleError."""
        conditions = [condition for part in ansible_internals.with_parents(self.task) for condition in part.when]
        return all(map(templar.evaluate_conditional, reversed(conditions)))


def running_call(task: Any, task_vars: Mapping[str, Any], loader: Any) -> Call:
    return Call(str(task_vars[ROLE]), task, task.get_play(), loader.get_basedir())


def predicted_calls(manager: Any) -> Iterator[Call]:
    """Yield the calls in the playbooks of the command line. Calls in `include_tasks`, in loops or with computed names can't be predicted."""
    loader = ansible_internals.loader(manager)
    current_folder = loader.get_basedir()
    for name in context.CLIARGS.get("args") or ():
        path = ansible_internals.playbook_path(name)
        # A pipe can't be read again.
        for play in Playbook.load(path, variable_manager=manager, loader=loader).get_plays() if os.path.isfile(path) else ():
            folder = ansible_internals.imported_folder(play) or os.path.dirname(os.path.abspath(path))
            loader.set_basedir(folder)
            tasks = list(_first_tasks(play.compile(), play, manager, _MAX_INCLUDES))
            loader.set_basedir(current_folder)
            yield from (Call(str(task.vars[ROLE]), task, play, folder) for task in tasks)
    loader.set_basedir(current_folder)


def _first_tasks(tasks: Iterable[Any], play: Any, manager: Any, includes_left: int) -> Iterator[Any]:
    for task in tasks:
        if isinstance(task, Block):
            yield from _first_tasks([*task.block, *task.always], play, manager, includes_left)
        elif ROLE in task.vars:
            yield task
        elif isinstance(task, IncludeRole) and includes_left and not (task.loop or _is_own(task)):
            try:
                blocks, _handlers = task.get_block_list(play, manager, ansible_internals.loader(manager))
            except AnsibleError:
                # The name is computed, or Ansible reports the error when it reaches the task.
                continue
            yield from _first_tasks(blocks, play, manager, includes_left - 1)


def _is_own(task: Any) -> bool:
    return ansible_internals.role_name(task).startswith("horaedb.cluster.")
