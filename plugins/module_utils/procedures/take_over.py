# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Replace a daemon that was started by hand by the generation that its role has staged. examine_former.py has the earlier steps.

directories and duration: as in move_data.py.
"""

from __future__ import annotations

import contextlib
import os
from dataclasses import astuple
from typing import Callable, Iterator, Mapping, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import ownership
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health import checks
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import shards_by_host
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import restart, shard_locks, transfer
from ansible_collections.horaedb.cluster.plugins.module_utils.leadership.hung_member import HungMember, SystemdUnit
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, Daemon, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.move_data import Directories, copy_the_rest, copy_while_running
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.repair_shards import plan_repair
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_member import move_leadership_away
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_move, work_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import static
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover import places, processes
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import TakeoverRefused
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.record import Record, is_managed

INTERVAL = 0.1
# Seconds. After this time the shards may be forgotten anyway, and the daemon's start is more urgent.
PROTECTION_TIMEOUT = 8.0


def check_takeover(context: Context, disks: Mapping[str, Sequence[int]], from_evidence: bool, assignment: Mapping[str, Sequence[int]]) -> None:
    """Refuse dynamic topology, a daemon that doesn't answer, and a shard map that can't be repaired. Only reads."""
    topology = context.topology
    # With upstream's lease, even a short stop can move shards between running data nodes (health/moved_shards.py).
    if not topology.static:
        raise TakeoverRefused(
            "horaemeta_topology_type is dynamic, so shards could move during the takeover, and HoraeDB could lose rows. "
            "Deploy a cluster on other hosts and copy the rows (docs/migration.md)"
        )
    cluster = Repair(topology).plan()[0]
    problems = [*checks.member_problems(topology, cluster), *checks.node_problems(topology, cluster, None)]
    if problems:
        raise TakeoverRefused("%s. A takeover needs every daemon at the address and the ports in the inventory" % "; ".join(map(str, problems)))
    static.stored_maps(topology, cluster, REQUEST_TIMEOUT).latest()  # HoraeMeta reports no version, so its format is checked
    context.check_mode = True
    plan_repair(context, assignment, disks, from_evidence)


def check_directories(context: Context, directories: Directories, daemons: Sequence[str] = ()) -> None:
    """Refuse impossible copies, and a data directory of these former daemons that has other files. It would become private to the daemon's user."""
    for daemon in daemons:
        paths = context.data_dirs if daemon == "horaedb" else [context.member.data_dir]
        for path in paths:
            foreign = ownership.foreign_names(path, ownership.DATA[daemon], paths)
            if foreign:
                raise TakeoverRefused(
                    "%s on %s also contains %s. Move these entries away, or set %s_data_dir to a new directory such as %s/%s, to which the data is copied"
                    % (path, context.host, ", ".join(foreign[:10]), daemon, path, daemon)
                )
    data_move.refuse([(directory["source"], directory["target"]) for directory in directories])


def take_over_member(context: Context, directories: Directories, duration: int, is_contacted: bool, managed: Sequence[str]) -> None:
    """is_contacted: former data nodes may send their heartbeats through this member. managed: the members that are taken over."""
    topology = context.topology
    if is_managed(context.machine, "horaemeta"):  # the procedure is resumed after a hang
        _restore_and_wait(context)
        return
    context.once(copy_while_running, directories, duration)
    context.renew_lock("take over HoraeMeta on %s" % context.host, duration)
    move_leadership_away(context)

    def protect_shards() -> None:
        # A new leader only forgets data nodes that have sent a heartbeat to it. Only a managed member can be ended if it hangs.
        move = transfer.Move(topology, lambda host, first: host != first and (host in managed or not set(managed) - {first}))
        if is_contacted and len(topology.members) > 2:
            wait(move.poll, PROTECTION_TIMEOUT, INTERVAL)

    with _switching(context, context.horaemeta, context.member.user, directories, protect_shards):
        if len(topology.members) > 1:
            context.horaemeta.start()
        else:
            _start_single_member(context)
    _restore_and_wait(context)


def _start_single_member(context: Context) -> None:
    """Start the member, and end it if it hangs. No keeper runs yet, and no other member can take the leadership."""
    member = context.member
    context.horaemeta.start(ready={"kind": "tcp", "host": member.address, "port": member.client_port})
    hung = HungMember(context.topology, context.host, SystemdUnit(lambda command: astuple(context.machine.run(command))))
    hung.end(context.horaemeta.limits["ready_timeout"])
    context.messages += hung.steps


def take_over_data_node(context: Context, directories: Directories, duration: int) -> None:
    topology = context.topology
    context.once(copy_while_running, directories, duration)
    context.renew_lock("take over HoraeDB on %s" % context.host, duration)
    shards = shards_by_host(topology, context.wait_until_healthy())[context.host]

    def protect_shards() -> None:
        wait(restart.StopProtection(topology, context.host).poll, PROTECTION_TIMEOUT, INTERVAL)
        shard_locks.release(topology, context.node)

    with _switching(context, context.horaedb, context.node.user, directories, protect_shards):
        context.horaedb.start()
        # A single member can't hand over its leadership, so it may have forgotten the shards.
        context.messages += Repair(topology).restore().lines()
        waited = wait(restart.NodeShardsWait(topology, context.host, shards).poll, context.horaedb.limits["ready_timeout"], INTERVAL)
        if waited.missing:
            raise ProcedureFailed("the new HoraeDB doesn't serve its shards after %.0f s: %s." % (waited.elapsed, waited.missing))


@contextlib.contextmanager
def _switching(context: Context, daemon: Daemon, user: str, directories: Directories, protect_shards: Callable[[], None]) -> Iterator[None]:
    """Stop the former daemon and hand its data over. Return to it if the block, which starts the new daemon, fails."""
    host = context.machine
    with work_lock.locked(places.LOCK):
        record = Record.load(host, daemon.layout.name)
        if record is None or record.is_switching or not context.may_change():
            raise TakeoverRefused("another run has changed %s on this host. Run horaedb.cluster.takeover again" % daemon.layout.name)
        former, record.is_switching, context.changed = record.former, True, True
        record.copies = [[directory["source"], directory["target"]] for directory in directories]
        record.save(host)
        try:
            former.disable(host)
            former.stop(host)
            protect_shards()
            former.put_away(host)
            for path in daemon.paths:
                os.makedirs(path, mode=0o750, exist_ok=True)
            copy_the_rest(context, daemon.layout.root, daemon.paths, directories, user)
            if processes.running(former.program):
                raise TakeoverRefused("an unknown program has started %s again. Disable that program." % former.program)
            record.has_newer_copies = True
            record.save(host)
            yield
        except (Failure, OSError) as failure:
            _return_to_former(context, record, failure)
        record.finish(host)
    disabled = ", ".join(former.describe_starters()) or "nothing, because nothing was found that starts it"
    context.messages.append("%s: %s is taken over. Disabled: %s. Its former files are in %s" % (context.host, former.name, disabled, former.folder))


def _return_to_former(context: Context, record: Record, failure: Exception) -> None:
    former = record.former
    context.messages.clear()
    try:
        record.undo_switch(context.machine)
        if former.name == "horaedb" and not processes.running(former.program):
            shard_locks.release(context.topology, context.node)  # without fast reacquire, it would wait up to 30 s for them
        former.start(context.machine)
        _restore_and_wait(context)
    except (Failure, OSError) as second_failure:
        raise ProcedureFailed("%s\nThe return to the former %s failed too: %s" % (failure, former.program, second_failure), "takeover.failed") from failure
    raise ProcedureFailed("%s\nThe former %s runs again, with all data." % (failure, former.program), "takeover.rolled_back") from failure


def _restore_and_wait(context: Context) -> None:
    context.wait_until_healthy(scope="members")
    context.messages += Repair(context.topology).restore().lines()
    context.wait_until_healthy()
