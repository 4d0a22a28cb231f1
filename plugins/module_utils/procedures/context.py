# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The context of a procedure: its host, the cluster, the operation lock, and the daemons to start and stop."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Callable, Dict, List, Mapping, Optional, Sequence, TypeVar, Union, cast

from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaedb import Login
from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import Redactor
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import waits
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal, operation_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.service import directories as service_directories
from ansible_collections.horaedb.cluster.plugins.module_utils.service import inspect, lock, options
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout, generation_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service.wait_ready import NotReady, Watch
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify

Value = TypeVar("Value")

# HoraeDB exits immediately while HoraeMeta has no leader, and is restarted every second. Only this many crashes count as a failed start.
HORAEDB_CRASHES = 6
# Seconds. An earlier second restart can cause a panic, because the data node takes over its own expiring shard lock.
HORAEDB_MIN_AGE = 30


class ProcedureFailed(Failure):
    """The procedure can't continue. The text contains the reason and the remedy."""

    kind = "procedure.failed"

    def __init__(self, message: str, kind: str = kind) -> None:
        super().__init__(message)
        self.kind = kind


@dataclass
class Context:
    """The first argument of every procedure. plugins/action/procedure.py collects its values on the controller."""

    topology: Topology
    host: str
    machine: Host
    check_mode: bool = False
    # None in a playbook that only uses the roles. It has no lock.
    operation: Optional[journal.Operation] = None
    clock: Callable[[], datetime] = journal.now
    # By role: its options ready_timeout, stop_timeout and keep_generations, and its last result of the module `daemon`.
    limits: Mapping[str, Mapping[str, int]] = field(default_factory=dict)
    daemons: Dict[str, Dict[str, Any]] = field(default_factory=dict)
    allow_downgrade: bool = False
    # operation_timeout is the default of all waits. Only with -e does it also replace the timeouts that a procedure computes.
    wait_timeout: float = verify.TIMEOUT
    forced_timeout: Optional[float] = None
    lock_ttl: int = operation_lock.TTL
    # The state during preflight. away: hosts outside of this run whose members are down.
    had_quorum: bool = True
    was_down: bool = False
    away: Sequence[str] = ()
    # The hosts of this play, in their order, and the data nodes that the playbook has selected for a restart.
    play_hosts: Sequence[str] = ()
    restarted_nodes: Sequence[str] = ()
    # Secrets for the move of a shard.
    login: Optional[Login] = None
    transfer_key: str = ""
    # restic's variables as JSON, or empty without a repository.
    restic_environment: str = ""
    # Results of completed steps, kept while the procedure waits for a task on a member's host.
    progress: Dict[str, Any] = field(default_factory=dict)
    changed: bool = False
    messages: List[str] = field(default_factory=list)
    warnings: List[str] = field(default_factory=list)

    @property
    def node(self) -> Node:
        return self._required(self.topology.node(self.host), "data node")

    @property
    def member(self) -> Member:
        return self._required(self.topology.member(self.host), "HoraeMeta member")

    @property
    def data_dirs(self) -> List[str]:
        """The directories with the data node's data."""
        return list(dict.fromkeys(filter(None, (self.node.data_dir, self.node.store_dir, self.node.wal_dir))))

    @property
    def horaedb(self) -> Daemon:
        settings = {
            "ports": list(self.node.ports.values()),
            "ready": self._for_this_host(kind="node"),
            "start_after": {"kind": "leader", "topology": self.topology.to_dict()},
            "crashes": HORAEDB_CRASHES,
            "min_age": HORAEDB_MIN_AGE,
        }
        return Daemon(self, "horaedb", "horaedb", self.node.directories, self.data_dirs, settings)

    @property
    def horaemeta(self) -> Daemon:
        settings = {"ports": list(self.member.ports.values()), "ready": self._for_this_host(kind="member")}
        return Daemon(self, "horaemeta", "horaemeta", self.member.directories, [self.member.data_dir], settings)

    @property
    def proxy(self) -> Daemon:
        port = self.topology.proxy_port
        settings = {"ports": [port], "ready": {"kind": "http", "url": "http://127.0.0.1:%d/health" % port}}
        return Daemon(self, "meta_proxy", "horaedb-meta-proxy", self.node.directories, [], settings)

    def serves(self, shards: Sequence[int]) -> Dict[str, Any]:
        """Return the option `ready` of the module `daemon`: the data node serves these shards."""
        return self._for_this_host(kind="node_shards", expect=shards)

    def shard_protection(self, **fields: Any) -> Dict[str, Any]:
        """Return the option `protection` of the module `daemon`."""
        return self._for_this_host(**fields)

    def once(self, step: Callable[..., Value], *arguments: Any) -> Value:
        """Run a step, or return its earlier result if the procedure is resumed."""
        if step.__name__ not in self.progress:
            self.progress[step.__name__] = step(self, *arguments)
        return cast(Value, self.progress[step.__name__])

    def may_change(self) -> bool:
        """Return False in check mode. Call this before each change: it ends the procedure if its controller has died, because another run may have begun."""
        if self.machine.orphaned():
            raise ProcedureFailed("the playbook that started this procedure has ended", "procedure.orphaned")
        return not self.check_mode

    def renew_lock(self, step: str, duration: int = 0) -> None:
        """Renew the operation lock and record the step in the journal. duration: additional seconds until the next renewal."""
        if self.operation and step not in self.progress and self.may_change():
            operation_lock.OperationLock(self.topology, now=self.clock).renew_lock(self.operation, step, self.lock_ttl + duration)
            self.progress[step] = True

    def wait_until_healthy(self, timeout: Optional[float] = None, away: Sequence[str] = (), **conditions: Any) -> Observation:
        """Wait until the members agree on a leader and all shards are served. conditions: the fields of verify.Conditions."""
        required = verify.Conditions(self.topology, dry=self.check_mode, away=(*self.away, *away), **conditions)
        result = verify.wait_until_ready(required, self.forced_timeout or timeout or self.wait_timeout, verify.STABLE, verify.INTERVAL)
        self.warnings += ["%s. Without --check, the run would wait for this" % note for note in result.notes]
        return result.observation

    def _for_this_host(self, **fields: Any) -> Dict[str, Any]:
        return {"topology": self.topology.to_dict(), "host": self.host, **fields}

    def _required(self, daemon: Optional[Value], description: str) -> Value:
        if daemon is None:
            raise ValueError("host %s has no %s" % (self.host, description))
        return daemon


class Daemon:
    """A daemon on this host. Its role has staged a generation with the unit, the configuration and the program, so a start needs none of them."""

    def __init__(self, context: Context, role: str, name: str, directories: Mapping[str, str], data_dirs: Sequence[str], settings: Mapping[str, Any]) -> None:
        self._context, self._settings = context, settings
        self._result = context.daemons.setdefault(role, {})
        self.limits = context.limits[role]
        self.layout = Layout(name, directories[role + "_install_dir"])
        self.paths = [*data_dirs, directories[role + "_log_dir"]]
        self.log = "%s/%s.log" % (self.paths[-1], name)

    @property
    def is_stale(self) -> bool:
        """True if the process doesn't run the staged generation."""
        return bool(self._result.get("stale"))

    def start(self, **settings: Any) -> None:
        """Start the staged generation unless a process is running, and wait until it is ready."""
        self._apply("started", settings)

    def restart(self, **settings: Any) -> bool:
        """Switch the unit to the staged generation, restart it and wait until it is ready. Return True if a process was replaced.

        If it doesn't become ready, the previous generation is started again and the procedure fails (service/apply.py).
        """
        return bool(self._apply("restarted", settings).get("restarted"))

    def restart_unchanged(self, **settings: Any) -> None:
        """Restart the generation in use. A staged generation may come from a failed upgrade, or expect other daemons at new addresses."""
        self._apply("rerun", settings)

    def stop(self, **settings: Any) -> bool:
        """Stop the process. Return False if there was nothing to do."""
        # systemd kills the process after stop_timeout.
        timeout = max(self.limits["ready_timeout"], self.limits["stop_timeout"] + 30)
        return bool(self._apply("stopped", dict(settings, ready_timeout=timeout))["changed"])

    def create_directories(self) -> None:
        """Create the missing directories after the loss of a disk. An ordinary start doesn't, because the disk may only be unmounted."""
        machine, definition = self._context.machine, "/etc/tmpfiles.d/%s.conf" % self.layout.name
        # A reinstalled host gets its directories together with this file.
        if machine.stat(definition) and self._context.may_change():
            for command in service_directories.commands(machine, definition):
                result = machine.run(command)
                if result.rc != 0:
                    raise ProcedureFailed("the directories in %s can't be created: %s. Check the disk." % (definition, result.output), "disk.directories")

    def allow_empty_start(self, process: Union[Member, Node]) -> None:
        """Create the folders without which the unit refuses to start (plugin_utils/render/data_protection.py)."""
        for folder in process.data_folders:
            if self._context.machine.stat(folder) is None and self._context.may_change():
                result = self._context.machine.run(["install", "-d", "-m", "0700", "-o", process.user, "-g", process.user, folder])
                if result.rc != 0:
                    raise ProcedureFailed("%s can't be created: %s. Check the disk." % (folder, result.output), "disk.directories")

    def refuse_crash_loop(self) -> None:
        """Wait while systemd tries to start the daemon. Fail with the cause from its log if it doesn't become ready."""
        machine, values = self._context.machine, self._options("started")
        state = inspect.installed(machine, self.layout)
        if state.service.restarts and state.service.active in ("active", "activating"):
            watch = Watch(machine, self.layout, self.log, Redactor([]))
            try:
                watch.until_ready(generation_of(state.unit) or "", waits.until_ready(values["ready"], None), values["ready_timeout"], values["crashes"], False)
            except NotReady as error:
                raise ProcedureFailed(
                    "%s on %s doesn't start: %s. From %s:\n%s" % (self.layout.service, self._context.host, error, self.log, watch.log_tail(values["lines"])),
                    error.kind,
                ) from error

    def check_start(self) -> None:
        """Refuse a used port or a full disk, without starting anything."""
        service.activate(self._context.machine, self._options("started"), self._result.get("generation") or "", check_mode=True)

    def _options(self, state: str) -> Dict[str, Any]:
        defaults = {name: option.get("default") for name, option in options.argument_spec().items()}
        limits = {"ready_timeout": self.limits["ready_timeout"], "keep": self.limits["keep_generations"], "downgrade": self._context.allow_downgrade}
        return dict(defaults, name=self.layout.name, root=self.layout.root, state=state, log=self.log, paths=self.paths, **limits, **self._settings)

    def _apply(self, state: str, settings: Mapping[str, Any]) -> Dict[str, Any]:
        context, values = self._context, dict(self._options(state), **settings)
        with lock.locked(self.layout.lock, values["lock_timeout"], create=False, trace=not context.check_mode):
            check_mode = not context.may_change()
            if state in ("stopped", "rerun"):
                result = service.run(context.machine, values, check_mode)
            else:
                result = service.activate(context.machine, values, self._result.get("generation") or "", check_mode)
                self._result.update({name: value for name, value in result.items() if name not in ("failed", "msg", "kind")})
        context.changed |= result["changed"]
        if result.get("failed"):
            raise ProcedureFailed(result["msg"], result["kind"])
        return result
