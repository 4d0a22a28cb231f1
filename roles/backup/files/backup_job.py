# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The program of the backup timers (docs/backup.md).

save      saves this data node's shards; one node also saves the metadata
upkeep    one node applies the retention, and checks the repository
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
from pathlib import Path
from typing import Any, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.backup import restic, save
from ansible_collections.horaedb.cluster.plugins.module_utils.backup.restic import Repository
from ansible_collections.horaedb.cluster.plugins.module_utils.common.file_lock import locked
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.records.data_backups import UPKEEP, Schedule


def run(command: str, settings: Mapping[str, Any], topology: Topology, is_forced: bool) -> None:
    schedule, repository = Schedule(topology), Repository(json.loads(Path(restic.FOLDER, "secrets.json").read_bytes()))
    save.refuse_other_owner(repository, repository.owner(), schedule.cluster_id())
    if command == "upkeep":
        has_failed = UPKEEP in schedule.state()["errors"]
        save.maintain(topology, repository, settings["keep"], schedule.take_turn("check", save.TURN * save.DAY) or has_failed or is_forced)
        return
    [node] = topology.nodes
    with locked(restic.FOLDER, os.O_RDONLY):
        print(save.save_rows(topology, node, repository), flush=True)
        if schedule.take_turn("metadata", save.TURN * settings["seconds"]) or is_forced:
            print(save.save_metadata(topology, repository))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=("save", "upkeep"))
    parser.add_argument("--force", action="store_true", help="also do the work that another node has done recently")
    options, settings = parser.parse_args(), json.loads(Path(restic.FOLDER, "settings.json").read_bytes())
    topology, problem = Topology.from_dict(settings["topology"]), ""
    schedule = Schedule(topology)
    os.umask(0o027)
    try:
        if options.command == "upkeep" and not (schedule.take_turn("upkeep", save.TURN * save.HOUR) or options.force):
            return 0
        run(options.command, settings, topology, options.force)
    except save.NotInCluster as error:
        print(error)
        return 1
    except (Failure, OSError, ValueError) as error:
        problem = str(error)
        print(problem, flush=True)
    with contextlib.suppress(CallFailed):  # the backup then counts as late
        schedule.put("errors/" + (UPKEEP if options.command == "upkeep" else topology.nodes[0].host), problem)
    return 1 if problem else 0
