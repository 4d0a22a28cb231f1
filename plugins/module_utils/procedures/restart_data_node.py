# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Restart one data node without losing its shards.

A static cluster permanently forgets the shards of a data node after 10 s without a heartbeat. But a new leader only expires nodes that have sent a
heartbeat to it. So the leadership moves if the node is down for too long.
"""

from __future__ import annotations

import contextlib
from typing import List

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import shards_by_host
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify

# Seconds of silence after which the leadership moves. A restart takes about a second, and HoraeMeta forgets a node after 10 s.
SILENT_AFTER = 4


class MemberRestartNeeded(Failure):
    """The playbook has to restart the only member, and then resume the procedure."""

    kind = "procedure.member_restart"


def restart_data_node(context: Context, force: bool = False) -> None:
    """Restart the data node with its staged generation. force: also if it already runs this generation."""
    context.renew_lock("restart HoraeDB on %s" % context.host)
    shards = context.once(wait_for_other_nodes)  # only one data node may be down at a time
    if context.proxy.is_stale and restart_proxy(context, shards):
        force = True  # the renewal of the shard locks was interrupted, and a second interruption would lose them
    if force or context.horaedb.is_stale:
        restart_member_if_single(context)
    context.horaedb.restart(
        force=force,
        # Wait until the shard locks are renewed. Move the leadership if the node stays silent (leadership/restart.py).
        protection=context.shard_protection(silent_after=SILENT_AFTER),
        # Return to the previous generation unless the node serves the same shards again.
        ready=context.serves(shards),
    )


def wait_for_other_nodes(context: Context) -> List[int]:
    """Wait until the rest of the cluster is healthy, and return this node's shards."""
    # A node that comes later in the roll may have lost a shard. The shard counts as lost 10 s after its lock has expired.
    later = tuple(context.play_hosts[context.play_hosts.index(context.host) + 1 :])
    timeout = max(context.horaedb.limits["ready_timeout"], *(node.lock_ttl + 2 * verify.OPENS for node in context.topology.nodes))
    cluster = context.wait_until_healthy(timeout, without=context.host, later=later)
    return list(shards_by_host(context.topology, cluster)[context.host])


def restart_proxy(context: Context, shards: List[int]) -> bool:
    """Restart the proxy between this data node and the members. Return True if its process was replaced."""
    ports_change = context.node.former_meta_addr or any(member.former_client_port for member in context.topology.members)
    if not ports_change:
        return context.proxy.restart()
    try:
        stop_data_node(context)  # it would send its heartbeats to a closed port
        return context.proxy.restart()
    except (Failure, OSError):
        # The proxy has its former port again, which the former generation of HoraeDB uses.
        context.horaedb.restart_unchanged(ready=context.serves(shards))
        raise


def stop_data_node(context: Context, at_boot: bool = True) -> bool:
    """Stop the data node, move the leadership and end the node's shard locks. Return False if it was already stopped."""
    return context.horaedb.stop(protection=context.shard_protection(), at_boot=at_boot)


def restart_member_if_single(context: Context, has_data: bool = True) -> None:
    """A single member can't hand over its leadership. Restart it while the data node is down, which has the same effect."""
    if len(context.topology.members) > 1 or not context.topology.static or context.check_mode:
        return
    was_running = context.once(stop_data_node)
    if "member_error" not in context.progress:
        raise MemberRestartNeeded("HoraeMeta has to be restarted")
    try:
        if context.progress["member_error"]:
            raise ProcedureFailed(context.progress["member_error"], "procedure.member_failed")
        context.wait_until_healthy(scope=verify.MEMBERS)  # HoraeDB exits at its start without a leader
    except Failure as failure:
        # The data of a node that was stopped earlier may have moved. A hung member is ended, and the procedure resumes.
        if was_running and has_data and not failure.fields().get("hung"):
            # The start fails without a leader, and systemd repeats it. The operator needs the member's error.
            with contextlib.suppress(Failure):
                context.horaedb.restart_unchanged()
        raise
