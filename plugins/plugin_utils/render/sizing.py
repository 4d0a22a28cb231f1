# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""HoraeDB's limits for the memory of its host. By default it has none, and is killed again in every replay. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.tree import Tree, from_paths

MIB = 1 << 20
# The first line of horaedb.toml begins with this, followed by the MiB.
COMMENT = "# Memory for HoraeDB in MiB: "
# MiB that a member on the same host may use, but at most half of the memory.
MEMBER_MEMORY = 1024
# MiB. The replay of this much takes a few seconds.
WAL_LIMIT = 64


def memory_mib(host_mib: int, has_member: bool, service_options: Mapping[str, Any], engine_options: Sequence[str]) -> int:
    """Return the memory that HoraeDB may use."""
    # A power of two, because each kernel reserves another part, and a new value restarts the data node.
    total = 1 << int(host_mib * 1.2).bit_length() - 1
    limits = [str(service_options.get(name)) for name in ("MemoryMax", "MemoryHigh", "MemoryLimit")]
    limits += re.findall(r"(?:^| )(?:--memory[= ]|-m[= ]?)(\S+)", " ".join(map(str, engine_options)))
    return min(total - has_member * min(MEMBER_MEMORY, total // 2), *(_mib(limit, total) for limit in limits))


def wal_limit_mib(memory: int) -> int:
    """Rows need several times more space in the memory than in the WAL."""
    return max(1, min(WAL_LIMIT, memory // 32)) if memory else WAL_LIMIT


def settings(memory: int, has_keeper: bool) -> Tree:
    """Return the keys for this many MiB; none for 0."""
    keys = {
        "db_write_buffer_size": memory * MIB // (2 if has_keeper else 4),
        # Otherwise every write adds up the memory of all tables.
        "mem_usage_sampling_interval": "1s",
        # A batch of 500 large writes needs gigabytes.
        "replay_batch_size": 32,
        # With 0, a table refuses all writes after one failed flush, once its buffer is full.
        "max_retry_flush_limit": 1_000_000_000,
        "storage.mem_cache_capacity": "%dMiB" % max(1, min(512, memory // 16)),
        "compaction.memory_limit": "%dMiB" % min(4096, memory // 4),
        # Each round queues all tables, so those beyond the default of 1,024 would never be compacted.
        "compaction.max_pending_compaction_tasks": 1_000_000,
        # The default reserves 2 MiB for each table with one unflushed row.
        "table_opts.arena_block_size": 64 << 10,
    }
    if has_keeper:
        # HoraeDB's own flushes don't lock the table, and can lose a part of a concurrent write. The keeper's flushes do, so they must come first.
        keys |= {"table_opts.write_buffer_size": max(32, min(1024, memory // 8)) * MIB, "compaction.max_unflushed_duration": "36500d"}
    return {"analytic": from_paths(keys)} if memory else {}


def _mib(limit: str, total: int) -> int:
    """Convert a limit of systemd or of a container engine. Other texts, such as `infinity`, mean no limit."""
    match = re.fullmatch(r"([0-9]+(?:\.[0-9]+)?) ?([KMGT%]?)B?", limit.strip().upper())
    if match is None:
        return total
    return int(float(match[1]) * {"": 1 / MIB, "K": 1 / 1024, "M": 1, "G": 1024, "T": MIB, "%": total / 100}[match[2]]) or total
