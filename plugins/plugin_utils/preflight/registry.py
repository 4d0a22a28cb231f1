# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""All rules of preflight, in their order of execution. Each rule's ID and severity are defined at its function.

Every function with `@rule("...")` in one of these files is included. The rules of a stage get the same arguments, except those in HOSTS, VALUES and
SETTINGS, which other code calls for single hosts or variables.
"""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import cluster_model
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import (
    access_rules,
    argument_specs,
    artifact_rules,
    assignment_rules,
    backup_rules,
    connection_rules,
    disk_rules,
    hook_rules,
    host_rules,
    inventory_rules,
    live_rules,
    monitoring_rules,
    placement_rules,
    playbook_rules,
    run_rules,
    running_rules,
    settings_rules,
    storage_rules,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.model_rules import TOPOLOGY, rules_of

HOSTS = rules_of(run_rules, host_rules, connection_rules)
VALUES = rules_of(
    cluster_model, argument_specs, hook_rules, inventory_rules, artifact_rules, assignment_rules, access_rules, monitoring_rules, playbook_rules, backup_rules
)
SETTINGS = (*settings_rules.RULES.values(), *settings_rules.ENVIRONMENT_RULES.values(), *rules_of(settings_rules))
# Arguments: the model, the running cluster, and the states of the hosts of this run.
RUNNING = (*rules_of(live_rules, running_rules, disk_rules), placement_rules.machine_twice)
# Argument: the data nodes' remote storage.
STORAGE = rules_of(storage_rules)

# A rule that runs in two stages is listed once.
RULES = tuple(dict.fromkeys((*HOSTS, *VALUES, *TOPOLOGY, *SETTINGS, *RUNNING, *STORAGE)))
