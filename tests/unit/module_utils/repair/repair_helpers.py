"""Constants and helpers shared by the tests of repairs."""

from __future__ import annotations

from typing import Any

from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import execute as repair_execute
from ansible_collections.horaedb.cluster.plugins.module_utils.repair import plan as repair_plan
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.execute import Repair
from ansible_collections.horaedb.cluster.plugins.module_utils.repair.plan import Plan

from tests.unit.helpers.repair_world import RepairWorld

KEY = assignment.key("defaultCluster")
DB1_SHARDS = {0: "db1", 3: "db1", 6: "db1"}
DISKS = {"db1": [0, 3, 6], "db2": [1, 4, 7], "db3": [2, 5]}


def plan(world: RepairWorld, assignment_file: dict[int, str] | None = None) -> Plan:
    topology = world.topology
    return repair_plan.plan(topology, observe(topology, 1.0), assignment_file)


def restore(world: RepairWorld, timeout: float = 5.0, **options: Any) -> repair_execute.Restored:
    return Repair(world.topology, timeout=timeout, request_timeout=1.0, **options).restore()
