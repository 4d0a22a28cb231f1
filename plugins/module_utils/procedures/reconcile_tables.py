# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""After a restore of a data node or of HoraeMeta, delete the tables that only HoraeMeta lists. Each of them keeps its shard from opening."""

from __future__ import annotations

from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import REQUEST_TIMEOUT
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.restart_data_node import SILENT_AFTER
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.table_agreement import TableAgreement


def reconcile_tables(context: Context, forget_tables: bool = False, metadata_age: Optional[float] = None) -> None:
    """forget_tables: the operator consents even if the storage may only be unavailable. metadata_age: seconds since the metadata was restored."""
    if context.was_down and not context.check_mode:
        context.horaedb.refuse_crash_loop()
    agreement = TableAgreement(context.topology, context.host, context.horaedb.log, REQUEST_TIMEOUT)
    tables, needs_restart = agreement.reconcile(forget_tables, metadata_age, not context.may_change())
    if tables:
        context.changed = True
        context.messages.append(
            "Removed from HoraeMeta, because %s has no data of them: %s. They were dropped after the metadata was saved, or created after the data was copied, "
            "or a power cut interrupted their CREATE or DROP" % (context.host, ", ".join(tables))
        )
    if needs_restart and not context.check_mode:
        context.horaedb.restart_unchanged(protection=context.shard_protection(silent_after=SILENT_AFTER))
        reconcile_tables(context, forget_tables)
