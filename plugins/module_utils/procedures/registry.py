# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The procedures that the module `procedure` can run."""

from __future__ import annotations

from typing import Any, Callable, List

from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_data_node import restart_data_node
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_member import restart_member


def procedure(name: str) -> Callable[..., Any]:
    # The host compiles each import in every execution, so a rolling restart doesn't load the other procedures.
    restarts: List[Callable[..., Any]] = [restart_data_node, restart_member]
    for function in restarts if name in ("restart_data_node", "restart_member") else _other_procedures():
        if function.__name__ == name:
            return function
    raise ValueError("there is no procedure %s" % name)


def _other_procedures() -> List[Callable[..., Any]]:
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures import (
        backups,
        examine_former,
        move_shard,
        plan_recovery,
        rebalance,
        recover,
        restore_moves,
        take_over,
    )
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.accounts import create_account
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.downtime import (
        return_data_node,
        return_member,
        take_data_node_out,
        take_member_out,
    )
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.join_member import join_member
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.lost_disk import check_loss, check_restore
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.move_data import (
        copy_the_rest,
        copy_while_running,
        move_data_node,
        move_member,
    )
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.newer_tables import list_newer_tables, read_logged_tables
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.reconcile_tables import reconcile_tables
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.remove_data import remove_data, remove_kept_files
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.repair_shards import (
        plan_repair,
        restart_for_repair,
        restore_shards,
    )
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.selinux import configure_selinux
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.start_over import start_over
    from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.write_archive import write_archive

    return [
        *(take_data_node_out, take_member_out, return_member, return_data_node),
        *(move_data_node, move_member, copy_while_running, copy_the_rest, join_member, start_over),
        *(plan_repair, restart_for_repair, restore_shards, read_logged_tables, list_newer_tables),
        *(check_loss, check_restore, write_archive, reconcile_tables, create_account, remove_data, remove_kept_files, configure_selinux),
        *(rebalance.check_request, rebalance.measure_shards, rebalance.plan_moves, rebalance.find_programs, rebalance.assert_empty),
        *(move_shard.begin_move, move_shard.offer_shard, move_shard.copy_shard, move_shard.switch_shard, move_shard.end_move),
        *(restore_moves.read_move_notes, restore_moves.locate_moved_shards, restore_moves.follow_moves, restore_moves.release_moved_shards),
        *(restore_moves.adjust_replaced_disk, rebalance.record_node_count),
        *(backups.find_restic, backups.open_repository, backups.schedule_backups, backups.run_backup, backups.unschedule_backups, backups.fetch_metadata),
        *(plan_recovery.read_disk, plan_recovery.plan_recovery, recover.fetch_shards, recover.begin_recovery, recover.install_shards),
        *(recover.start_recovered_node, recover.end_recovery, recover.query_recovered_tables),
        *(examine_former.resume_former, examine_former.examine_former, examine_former.record_former),
        *(take_over.check_takeover, take_over.check_directories, take_over.take_over_member, take_over.take_over_data_node),
    ]
