# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Values that follow from the results of earlier tasks in this run. Roles read them with the lookup horaedb.cluster.run."""

from __future__ import annotations

import functools
import json
import os
import re
from collections.abc import Callable, Mapping
from datetime import datetime, timezone
from typing import Any

from ansible import context
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import role_results
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import STATE
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import data_protection, sizing


class RunState:
    """The run as one task sees it. Methods that select hosts return the arguments for add_host, in the order of the work."""

    def __init__(self, variables: Mapping[str, Any], template: Callable[[Any], Any]) -> None:
        self._variables, self._template = variables, template
        self._hostvars, self._groups = variables["hostvars"], variables["groups"]

    @functools.cached_property
    def preflight(self) -> Mapping[str, Any]:
        result: Mapping[str, Any] = self.value("preflight_result", {})
        return result

    @functools.cached_property
    def hosts(self) -> list[str]:
        """The hosts of the play. Unlike the groups, they don't contain the hosts that --limit excludes."""
        return list(self._variables["ansible_play_hosts_all"])

    def value(self, name: str, default: Any) -> Any:
        return self._template(self._variables[name]) if name in self._variables else default

    def keyword(self, name: str) -> Any:
        """A keyword such as `become`, from the user's play that ran the roles on this host, or else from the command line and ansible.cfg.

        A monitoring host outside of the cluster uses the keywords of the first member.
        """
        groups = self._variables.get("group_names", ())
        is_outside = "horaedb_monitored" in groups and "horaemeta" not in groups and "horaedb" not in groups
        variables = self._hostvars[self._groups["horaemeta"][0]] if is_outside else self._variables
        return variables.get(STATE, {}).get("keywords", {}).get(name, context.CLIARGS.get(name))

    def topology(self) -> str:
        """The topology as JSON, with the changes of names and ports that this run has completed."""
        return role_results.checked_topology(self.preflight, self._groups)

    def member(self) -> dict[str, Any]:
        """This host's entry in the topology."""
        return next(member for member in json.loads(self.topology())["members"] if member["host"] == self._variables["inventory_hostname"])

    def node(self) -> dict[str, Any]:
        return next(node for node in json.loads(self.topology())["nodes"] if node["host"] == self._variables["inventory_hostname"])

    def data_dirs(self) -> list[str]:
        node = self.node()
        return list(dict.fromkeys(filter(None, (node["data_dir"], node["store_dir"], node["wal_dir"]))))

    def drop_in(self, daemon: str) -> list[dict[str, str]]:
        """The drop-in of this host's `horaemeta` or `horaedb`."""
        model, host = Topology.from_dict(self.topology()), self._variables["inventory_hostname"]
        process = model.node(host) if daemon == "horaedb" else model.member(host)
        return [data_protection.drop_in(process)] if process else []

    def data_keeper(self, python: str, private_users: bool) -> dict[str, Any]:
        """The options of the module `daemon` for this host's data keeper."""
        host = self._variables["inventory_hostname"]
        node = next(node for node in Topology.from_dict(self.topology()).nodes if node.host == host)
        port = self.preflight.get("monitoring", {}).get("ports", {}).get(host, {}).get("horaedb-data-keeper", 0)
        wal_limit = int(self.value("horaedb_wal_limit_mib", None) or sizing.wal_limit_mib(self.memory()))
        return data_protection.data_keeper(node, {"python": str(python), "private_users": private_users, "port": port, "wal_limit": wal_limit})

    def memory(self) -> int:
        """The MiB for this host's HoraeDB. Playbooks that refuse pending changes keep the installed value, also after a change of the hardware."""
        state = self.value("preflight_host", {}).get("state", {})
        if not state.get("memory") or (state["sized_for"] is not None and "horaedb_unchanged" in self._groups):
            return int(state.get("sized_for") or 0)
        has_member = Topology.from_dict(self.topology()).member(self._variables["inventory_hostname"]) is not None
        return sizing.memory_mib(state["memory"], has_member, self.value("horaedb_service_options", {}), self.value("horaedb_engine_options", []))

    def memory_comment(self) -> str:
        return "%s%d\n" % (sizing.COMMENT, memory) if (memory := self.memory()) else ""

    def local_wal_hosts(self) -> list[str]:
        return [node["host"] for node in json.loads(self.topology())["nodes"] if node["wal"] == "Local"]

    def has_proxies(self) -> bool:
        topology = json.loads(self.topology())
        return topology["meta_endpoint"] == "proxy" and len(topology["members"]) > 1

    def archive(self) -> str:
        """The path of this data node's backup, without a suffix. All archives of a run have the same time."""
        time = re.sub("[-:]", "", (self.preflight["operation"] or {}).get("since", ""))
        return "%s/%s-%s-%s" % (self.value("horaedb_data_backup_dir", ""), self.preflight["topology"]["cluster"], self._variables["inventory_hostname"], time)

    def now(self) -> str:
        """The controller's time. The journal uses it, because the clocks of the hosts may differ."""
        return datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")

    def by_host(self, variable: str, field: str = "") -> dict[str, Any]:
        """A registered result, or one of its fields, for each host of the play that has it."""
        results = {host: role_results.result(self._hostvars, host, variable) for host in self._variables["ansible_play_hosts"]}
        return {host: plain(result[field] if field else result) for host, result in results.items() if result and (not field or field in result)}

    def connections(self) -> dict[str, Any]:
        """Both results of the connection test, by host."""
        listening = self.by_host("__preflight_listening")
        return {host: {**listening[host], **result} for host, result in self.by_host("__preflight_connected").items()}

    def daemons(self, moment: str) -> dict[str, Any]:
        """The versions and generations `before` or `after` this run, for the journal."""
        return role_results.daemons_in_use(self._groups["all"], self._hostvars)[moment]

    def is_unchanged(self) -> bool:
        """True if this run has changed nothing on a running cluster."""
        has_work = any(re.match("hora.*_to_(restart|take_out|move|replace|close_ports|plan_repair|count)", group) for group in self._groups)
        daemons = role_results.daemons_in_use(self._groups["all"], self._hostvars)
        return bool(self.preflight.get("lives")) and not has_work and daemons["before"] == daemons["after"]

    def restarted_nodes(self) -> list[str]:
        return [host for work in ("restart", "take_out", "move") for host in self._groups.get("horaedb_to_" + work, ()) if host in self.hosts]

    def stale_hosts(self, daemon: str) -> list[str]:
        """The hosts on which a daemon needs a restart: stopped daemons first, the leader last."""
        results = ["horaemeta_result"] if daemon == "horaemeta" else ["horaedb_result", "meta_proxy_result", "horaedb_former_owner"]
        return role_results.roll_order(self._groups.get(daemon, []), self._hostvars, results, self.value("operation_restart_all", False))

    def optional_steps(self, repairing: list[str]) -> list[dict[str, str]]:
        """Select the hosts for the plays that only some clusters need."""
        result, access, plan = self.preflight, self.preflight["access"], self.preflight["monitoring"]
        servers = [*plan.get("servers", ()), (plan.get("dir") or {}).get("host")]
        needs_access = access["selinux"] or access["https"] or (access["firewall"] and not result["has_current_rules"])
        return _selection(
            horaedb_with_access_rules=self.hosts if needs_access else [],
            horaedb_monitored=[*result["monitored"], *filter(None, servers)] if result["monitored"] else [],
            horaedb_backed_up=result["backed_up"],
            horaedb_to_plan_repair=repairing,
            horaedb_with_moving_shards=self.hosts if result["topology"]["topology_type"] == "dynamic" else [],
        )

    def restarts(self) -> list[dict[str, str]]:
        """Select the daemons to restart, the members that close their former client port afterwards, and the host that records a new node count."""
        topology = json.loads(self.topology())
        # Data nodes outside of this run still use the former port. For an external load balancer, the operator has to confirm the switch.
        is_switched = topology["meta_endpoint"] in ("proxy", "direct") or boolean(self.value("horaedb_cluster_close_former_ports", False))
        can_close = is_switched and not self._variables["ansible_check_mode"] and all(node["host"] in self.hosts for node in topology["nodes"])
        closing = [member["host"] for member in topology["members"] if can_close and member["former_client_port"]]
        return _selection(
            horaemeta_to_restart=self.stale_hosts("horaemeta"),
            horaedb_to_restart=self.stale_hosts("horaedb"),
            horaemeta_to_close_ports=self._in_order("horaemeta", closing),
            horaedb_to_count=self.hosts[:1] if self.preflight.get("resized") else [],
        )

    def moves(self) -> list[dict[str, str]]:
        """Select the daemons to move, and the data nodes that an interrupted move may have left stopped."""
        members, nodes = ([move["host"] for move in self.preflight["moving"] if move["daemon"] == daemon] for daemon in ("horaemeta", "horaedb"))
        return _selection(horaemeta_to_move=self._in_order("horaemeta", members), horaedb_to_move=self._in_order("horaedb", [*nodes, *self.preflight["down"]]))

    def pending_changes(self) -> list[str]:
        """One sentence for each daemon on this host that is stopped or has a pending change, from the roles' results in check mode."""
        host = self._variables["inventory_hostname"]
        changes: list[str] = []
        for daemon in ("HoraeMeta", "HoraeDB"):
            result = self.value(daemon.lower() + "_result", {})
            is_new = result.get("generation") != result.get("current")
            differs = is_new or result.get("stale") or result.get("damaged") or result.get("generation") != result.get("running")
            if not (is_new if boolean(self.value("operation_may_be_down", False)) else differs):
                continue
            if not is_new and result.get("running") is None and not result.get("damaged"):
                changes.append("%s is stopped on %s" % (daemon, host))
            else:
                steps = ", ".join(() if is_new else result.get("steps") or ()) or "it doesn't run its new program or configuration yet"
                changes.append("%s on %s differs from the inventory: %s" % (daemon, host, steps))
        return changes

    def excluded_running_hosts(self) -> list[str]:
        """The hosts outside of this run on which at least one daemon is running."""
        topology = self.preflight["topology"]
        members = {member["host"] for member in topology["members"]} - set(self.preflight["down"])
        nodes = {node["host"] for node in topology["nodes"]} - set(self.preflight["silent_nodes"])
        return sorted((members | nodes) - set(self.hosts))

    def metadata_age(self) -> float | None:
        """Seconds since HoraeMeta's metadata was restored; 0 after an interrupted restore, whose time is unknown; None without a restore."""
        if self.value("preflight_restore", False):
            return (datetime.now(timezone.utc) - datetime.fromisoformat(self.preflight["operation"]["since"])).total_seconds()
        results = (role_results.result(self._hostvars, host, "horaemeta_renumbered") for host in self._groups["horaemeta"])
        return 0 if any(result.get("unfinished") for result in results) else None

    def newest_snapshot(self) -> dict[str, Any]:
        """The snapshot of this run with the highest revision, because a member that is cut off has an older one. `dest` has no suffix."""
        host, result = max(self.by_host("horaemeta_snapshot").items(), key=lambda item: item[1]["revision"])
        name = "%s-%s" % (self.preflight["topology"]["cluster"], os.path.basename(result["snapshot"]).removesuffix(".snapshot"))
        # An absolute path, because `fetch` and `copy` resolve relative paths differently.
        dest = os.path.join(os.environ.get("PWD", ""), os.path.expanduser(self.value("horaedb_cluster_backup_dir", "")), name)
        details = {key: self.preflight[key] for key in ("topology", "configurations")}
        details["snapshot"] = {key: result[key] for key in ("size", "revision", "keys")}
        return {"host": host, "src": result["snapshot"], "dest": dest, "details": details}

    def _in_order(self, daemon: str, hosts: list[str]) -> list[str]:
        return role_results.roll_order([host for host in self._groups.get(daemon, []) if host in hosts], self._hostvars, [], True)


def _selection(**groups: list[str]) -> list[dict[str, str]]:
    return [{"host": host, "group": group} for group, hosts in groups.items() for host in hosts]
