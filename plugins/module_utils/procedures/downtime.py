# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Take a host out of service for any length of time, and return it. Its data node stops before its member and starts after it."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.health import moved_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.reconcile_tables import reconcile_tables
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.repair_shards import mapped_shards, restore_shards
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_data_node import restart_member_if_single, stop_data_node
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_member import move_leadership_away
from ansible_collections.horaedb.cluster.plugins.module_utils.records import downtime, journal
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling import shard_schedule
from ansible_collections.horaedb.cluster.plugins.module_utils.scheduling.downtime import record_downtime
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify


def take_data_node_out(
    context: Context, duration: int = 0, manual: bool = False, disk_lost: bool = False, brief: bool = False, with_member: bool = False
) -> None:
    """Stop the data node without losing its shards.

    duration: seconds that the work may take. manual: the operator ends the downtime. brief: the node returns as soon as its files are copied.
    with_member: the host's member is stopped next.
    """
    context.renew_lock("take the data node on %s out" % context.host, duration)
    context.once(check_cluster, disk_lost, with_member)
    context.once(begin_downtime, manual)
    restart_member_if_single(context, has_data=not disk_lost)
    stop_data_node(context, at_boot=not (manual or disk_lost))  # a boot must not start it on a missing or empty disk
    if disk_lost:
        context.horaedb.create_directories()
    if not context.topology.static:
        wait_for_others(context, shards_have_moved=not context.check_mode)
    elif not (brief or disk_lost):
        wait_for_others(context)  # proves that no shard was forgotten


def take_member_out(context: Context, duration: int = 0) -> None:
    """Stop the member. duration: seconds that the work may take, in which the lock can't be renewed if the quorum needs this member."""
    if context.had_quorum:  # an interrupted run may have stopped it
        context.renew_lock("take the member on %s out" % context.host, duration)
    move_leadership_away(context)
    context.horaemeta.stop()


def return_member(context: Context) -> None:
    """Start the member, unless a reboot has done so."""
    if len(context.topology.members) > 2:  # fewer members have no quorum yet
        context.renew_lock("bring the member on %s back" % context.host)
    context.horaemeta.start()
    context.wait_until_healthy(scope=verify.MEMBERS)


def return_data_node(context: Context, data_changed: bool = False, renamed: bool = False, forget_tables: bool = False, disk_lost: bool = False) -> None:
    """Start the data node, unless a reboot has done so. Other problems of the cluster don't prevent this, because no playbook fixes them in a downtime.

    data_changed: its data may be older than before. renamed: it may have a new address or gRPC port. forget_tables: see reconcile_tables.
    disk_lost: its directories may be empty.
    """
    topology = context.topology
    context.renew_lock("bring the data node on %s back" % context.host)
    shards = mapped_shards(context) if topology.static else []
    if topology.meta_endpoint == "proxy" and len(topology.members) > 1:
        context.proxy.restart()  # HoraeDB's staged generation may use its new port
    if disk_lost or forget_tables:
        context.horaedb.allow_empty_start(context.node)
    if topology.static and not data_changed:
        context.horaedb.start(ready=context.serves(shards))
    else:
        context.horaedb.start()
    if not context.may_change():
        context.changed |= downtime.read_downtime(topology, context.host) is not None
        return
    if data_changed:
        reconcile_tables(context, forget_tables)
    if renamed and topology.static:
        restore_shards(context)  # before the downtime ends, so that the next run notices an interruption
    seconds = end_downtime(context)
    shard_text = "the shards " + ", ".join(map(str, shards)) if shards else "no shards yet"
    context.messages.append("%s was out of service for %.0f s and has %s" % (context.host, seconds, shard_text))


def check_cluster(context: Context, disk_lost: bool, with_member: bool) -> None:
    """Refuse the downtime unless the rest of the cluster can work without this host."""
    topology = context.topology
    if with_member and context.had_quorum and len(topology.members) > 1:
        move_leadership_away(context, only_check=True)
    # The shards of this node are missing after the loss of its disk, and after an interrupted change of its name.
    shards_are_missing = context.was_down and (disk_lost or context.node.former_name)
    cluster = observe(topology) if shards_are_missing else wait_for_others(context)
    former_owners = [host for host in moved_shards.former_owners(topology, cluster) if host not in (context.host, *context.restarted_nodes)]
    if former_owners and not context.was_down:
        raise ProcedureFailed(
            "%s gave shards to other data nodes and must be restarted before a shard returns, because HoraeDB may lose rows otherwise. "
            "Run horaedb.cluster.site first. Nothing was stopped." % ", ".join(former_owners),
            "downtime.former_owners",
        )
    if not topology.static and shard_schedule.at_work(topology, cluster.leader, REQUEST_TIMEOUT)["frozen"]:
        raise ProcedureFailed(
            "HoraeMeta's scheduler is frozen, so no other data node would take the shards of %s. Unfreeze it first with the module "
            "horaedb.cluster.shard and frozen: false. Nothing was stopped." % context.host,
            "downtime.frozen",
        )


def wait_for_others(context: Context, shards_have_moved: bool = False) -> Observation:
    # An interrupted run may have left this host's member stopped.
    away = [context.host] if context.was_down else []
    timeout = context.horaedb.limits["ready_timeout"]
    return context.wait_until_healthy(timeout, away, without=context.host, expect={context.host: []} if shards_have_moved else {})


def begin_downtime(context: Context, manual: bool) -> None:
    if context.may_change():
        author = "%s on %s" % (context.operation.who, context.operation.controller) if context.operation else "an unknown user"
        record = downtime.Downtime(journal.text_of(context.clock()), author, manual)
        context.changed |= record_downtime(context.topology, context.host, record, REQUEST_TIMEOUT) is None


def end_downtime(context: Context) -> float:
    """Delete the record of the downtime, and return its length in seconds."""
    record = record_downtime(context.topology, context.host, None, REQUEST_TIMEOUT) if context.may_change() else None
    context.changed |= record is not None
    return (context.clock() - journal.time_of(record.since)).total_seconds() if record else 0.0
