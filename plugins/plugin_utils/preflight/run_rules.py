# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules for the options of the Ansible run, such as strategy, forks and --limit."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import Observation
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.running_rules import peer_url

# `debug` is the strategy `linear` with a prompt.
IN_STEP = ("linear", "debug")


@rule("run.strategy")
def strategy(name: str) -> Faults:
    """Refuse strategies that let hosts run ahead of each other. Every host would run the tasks that are meant for one host, including the lock."""
    last = name.rsplit(".", 1)[-1]
    if last not in IN_STEP and not last.endswith("_linear"):
        message = "the strategy is %s, which doesn't keep the hosts in step." % name
        yield (), message, "Remove it from ansible.cfg, or set ANSIBLE_STRATEGY=linear. A play of your own needs strategy: linear."


@rule("run.forks")
def forks(topology: Topology, observed: Observation, number: int) -> Faults:
    """Require enough forks to start all members that are missing for a quorum. They wait for each other, so they can't be started in several batches."""
    voting = sum(member.voting for member in observed.members)
    missing = len(topology.members) // 2 + 1 - voting
    if missing > number and topology.members:
        message = "forks is %d, and %d members have to be started at once: they wait for each other." % (number, missing)
        yield (), message, "Use --forks %d, or more." % len(topology.members)


@rule("run.serial")
def serial(topology: Topology, observed: Observation, starting: Sequence[str], waiting: Sequence[str]) -> Faults:
    """Refuse a batch that is too small for a quorum. Its members would wait for the members of the next batch until they time out."""
    running = {member.host for member in observed.members if member.voting} | set(starting)
    if waiting and len(running) < topology.quorum:
        message = "`serial` starts them before %s, but %d members have to start together for a quorum." % (", ".join(waiting), topology.quorum)
        yield starting, message, "Remove `serial` from this play. The role never restarts a running member."


@rule("run.limit")
def limit(topology: Topology, states: Mapping[str, HostState], replaced: Sequence[str] = ()) -> Faults:
    """Refuse new ports or addresses if other hosts aren't part of the run. Their daemons would use the old address and treat the moved daemon as dead."""
    # Only a new client port matters. A member that also listens on its former one can be reached at both.
    ports = {member.host: member.former_http_port or (member.former_client_port and member.former_client_url) for member in topology.members}
    moved = [member.host for member in topology.members if ports[member.host] or peer_url(states, member) != member.peer_url]
    moved += [node.host for node in topology.nodes if node.former_http_port or node.former_name]
    # No host connects to a member that is about to rejoin.
    moved = [host for host in moved if host not in replaced]
    left_out = [host for host in topology.hosts if host not in states]
    if moved and left_out:
        yield (
            moved,
            "their port or address changes, but %s, which connect to them, are excluded from this run." % ", ".join(left_out),
            "Run this again without --limit. If a host is down, change the port when it is back, or remove it from its group first.",
        )


@rule("run.restored", WARNING)
def restored(states: Mapping[str, HostState]) -> Faults:
    """Report an interrupted restore. The members run, but HoraeMeta reuses table IDs under which data nodes have rows of lost tables."""
    hosts = tuple(host for host, state in states.items() if state.restored)
    if hosts:
        message = "a restore of HoraeMeta's metadata was interrupted. New tables may get the rows of lost tables, and dropped tables may block shards."
        yield hosts, message, "Once all members run: ansible-playbook horaedb.cluster.repair."


@rule("run.restore")
def restore(topology: Topology, observed: Observation, run_hosts: Sequence[str]) -> Faults:
    """Refuse a restore if HoraeMeta has a quorum, because it would undo all changes since the snapshot, or if members are missing in the run."""
    left_out = [member.host for member in topology.members if member.host not in run_hosts]
    if left_out:
        yield (
            left_out,
            "a restore gives all members of the group horaemeta the same metadata, but this run excludes these members.",
            "Remove them from the group for now. When their hosts are back, stop HoraeMeta there (systemctl disable --now horaemeta), and add them "
            "again: horaedb.cluster.replace_member -e horaemeta_replace=%s." % ",".join(left_out),
        )
    voting = sum(member.voting for member in observed.members)
    if observed.is_running or voting > len(topology.members) // 2:
        yield (
            (),
            "HoraeMeta has a quorum (%d of %d members), so a restore would undo later changes." % (voting, len(topology.members)),
            "If a restore was interrupted, run horaedb.cluster.repair. For one member without its disk, see docs/scaling.md. To restore an older "
            "state deliberately, stop HoraeMeta on all members first.",
        )


@rule("run.join")
def partial_join(topology: Topology, new_hosts: Sequence[str], run_hosts: Sequence[str]) -> Faults:
    """Refuse to add a data node without the members, whose keepers wouldn't protect its shards."""
    joining, excluded = [host for host in new_hosts if host in run_hosts], [member.host for member in topology.members if member.host not in run_hosts]
    if joining and excluded:
        yield joining, "a new data node changes the configuration of %s, which this run excludes." % ", ".join(excluded), "Run again without --limit."
