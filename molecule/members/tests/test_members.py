"""Members leave and join one at a time, while the others keep the quorum: no row is lost, and at most one member is missing at any time."""

from __future__ import annotations

import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import pytest

from lab.reports import ONLY_SIMULATORS
from tests.support.cluster import Cluster, until
from tests.support.hangs import CURES, Hangs
from tests.support.keys import Keys
from tests.support.keys import leader as agreed_leader
from tests.support.kills import inside_procedure
from tests.support.load import Load, daemons_of
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator, once
from tests.support.services import events, port_in_use
from tests.support.traffic import Refused, get, post

# The functions before which a run is killed: after the old data was moved, as a learner without a vote, and as a learner that isn't started.
JOINING = {"meta2": ("join", "promote"), "meta3": ("start",)}

LEAVING = {
    "the lock is acquired": ("TASK [horaedb.cluster.preflight : Validate the cluster]",),
    "the member is removed": ("Remove the member from the cluster]", "changed: [meta1]"),
    "the proxies are staged": ("Apply the proxy's desired state", "changed: [db"),
    "the first data node is restarted": (": Restart the data node]", "changed: [db"),
    "the final test begins": ("test it and release the lock",),
    "the only member restarts": ("Restart the only member", "changed: [db"),
}


class MissingMembers(threading.Thread):
    """Records several times a second which voting members don't answer."""

    def __init__(self, cluster: Cluster, keys: Keys) -> None:
        super().__init__(daemon=True)
        self._addresses = list(cluster.members.values())
        self._keys = keys
        self._finished = threading.Event()
        self.samples: list[set[str]] = []

    def run(self) -> None:
        while not self._finished.wait(0.3):
            voters = next((urls for address in self._addresses if (urls := _voters(address))), None)
            if voters:
                self.samples.append({name for name, urls in voters.items() if not _answers(urls)})

    @contextmanager
    def at_most_one(self, replaced: str) -> Iterator[None]:
        """Check that at most one member is missing at a time. The only exception is a hung leader that is ended while `replaced` is down."""
        earlier_cures = self._keys.below(CURES)
        self.start()
        try:
            yield
        finally:
            self._finished.set()
            self.join(10)
        allowed_pairs = [{replaced, cure["member"]} for key, cure in self._keys.below(CURES).items() if key not in earlier_cures]
        assert len(self.samples) > 10
        assert [missing for missing in self.samples if len(missing) > 1 and missing not in allowed_pairs] == []


def _voters(address: str) -> dict[str, Sequence[str]] | None:
    """Return the client URLs of each voting member by its name, according to the member at this address."""
    try:
        members = post("http://%s:2379/v3/cluster/member/list" % address, {}, timeout=1)["members"]
    except (Refused, KeyError):
        return None
    # A member has no name before its first start.
    return {member.get("name") or member["ID"]: member.get("clientURLs", []) for member in members if not member.get("isLearner")}


def _answers(urls: Sequence[str]) -> bool:
    try:
        # A stopped member refuses the connection at once. A healthy one may take a second on a busy machine.
        return bool(urls) and bool(get(urls[0] + "/version", timeout=3))
    except Refused:
        return False


def wipe(machines: Machines, member: str) -> None:
    """meta1 loses the directory too, as with a new disk that is mounted further up."""
    machines.on(member).check_output("systemctl stop horaemeta && rm -rf /var/lib/horaemeta" + ("" if member == "meta1" else "/*"))


@pytest.mark.parametrize("member", ["meta1", "meta2", "meta3"])
def test_each_member_is_replaced_in_turn(operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines, member: str) -> None:
    """Only one member is down or joins at a time, no other daemon is restarted, and no row is lost."""
    view, began, refused = cluster.assert_whole(), time.monotonic(), []

    def replace_another() -> None:
        refused.append(operator.refused("replace_member", extra={"horaemeta_replace": "meta1"}, expect=("replace_member.yml", "by")))

    with load.phase("`replace_member.yml`, the disk of %s was lost" % member), MissingMembers(cluster, keys).at_most_one(member):
        wipe(machines, member)
        # While the last member joins, request another replacement, which must be refused.
        meanwhile = once("Check whether the member needs", do=replace_another) if member == "meta3" else None
        operator.done("replace_member", extra={"horaemeta_replace": member}, watch=meanwhile)
    assert len(refused) == (member == "meta3") and cluster.assert_whole() == view
    # A data node may crash when the leader is lost, but no data node and no other member may be stopped on purpose.
    others = [(host, "horaemeta") for host in cluster.members if host != member] + [(host, "horaedb") for host in cluster.nodes]
    assert [place for place in others if any(event.what == "Stopping" for event in events(machines.on(place[0]), place[1], began))] == []


def test_the_leader_is_replaced_while_its_successor_hangs(operator: Operator, cluster: Cluster, keys: Keys, load: Load, machines: Machines) -> None:
    """The hung member is ended although the quorum depends on it, and the replacement succeeds. The real HoraeMeta does this at random."""
    if daemons_of(cluster) == "real":
        pytest.skip(ONLY_SIMULATORS + ": a leader that hangs on request")
    view, missing = cluster.assert_whole(), MissingMembers(cluster, keys)
    cluster.move_leader("meta2")
    hangs = Hangs(cluster, keys, machines.on)
    with load.phase("`replace_member.yml`, and the new leader hangs"), hangs.met("meta1", "meta3", least=1), missing.at_most_one("meta2"):
        wipe(machines, "meta2")
        operator.done("replace_member", extra={"horaemeta_replace": "meta2"})
    assert max(map(len, missing.samples)) == 2
    assert cluster.assert_whole() == view


def test_three_become_one_and_three_again(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """The same command completes an interrupted run and leaves no member partly in the cluster."""
    view = cluster.assert_whole()
    # Kill a run once after each step, and twice after the step that changes the quorum. With a single member there is no proxy, and its restart
    # leaves the next run without an etcd to read the lock's owner from.
    steps = list(LEAVING)
    with load.phase("`remove_member.yml`, three members to one, killed after each step"):
        for leaving_host, remaining, moments in (("meta3", ["meta1", "meta2"], steps[:4]), ("meta2", ["meta1"], [steps[1], steps[5], steps[4]])):
            remove: dict[str, Any] = {"extra": {"horaemeta_remove": leaving_host}, "groups": {"horaemeta": remaining}}
            operator.killed("remove_member", at={moment: LEAVING[moment] for moment in moments}, **remove)
            operator.done("remove_member", **remove)
            machines.on(leaving_host).check_output("systemctl disable --now horaemeta %s", KEEPER)
    # The remaining member has all rows.
    load.assert_kept()
    # While the only member is stopped, the operation lock isn't renewed.
    new_port: dict[str, Any] = {"groups": {"horaemeta": ["meta1"]}, "hosts": {"meta1": {"horaemeta_peer_port": 22380}}}
    operator.killed("move", at={"the only member is stopped": inside_procedure(machines.on("meta1"), "meta1", "copy_the_rest")}, **new_port)
    assert not machines.runs("meta1", "horaemeta")
    operator.done("move", **new_port)
    operator.done("move", groups={"horaemeta": ["meta1"]})
    with load.phase("`replace_member.yml`, one member to three, killed after each step"):
        for host, functions in JOINING.items():
            remaining = ["meta1", "meta2"][: 1 if host == "meta2" else 2]
            join: dict[str, Any] = {"extra": {"horaemeta_replace": host}, "groups": {"horaemeta": [*remaining, host]}}
            for function in functions:
                operator.killed("replace_member", at={function: inside_procedure(machines.on(host), host, function)}, **join)
            if host == "meta3":
                operator.killed("replace_member", at={"the member has its vote": ("Add the member to the cluster", "changed: [meta3]")}, **join)
            operator.done("replace_member", **join)
            if host == "meta2":
                # With two members, stopping one ends the quorum, and the lock can't be renewed. An interrupted run leaves the member stopped; after a
                # failed command it is restarted.
                down: dict[str, Any] = {"extra": {"horaedb_downtime_command": "test -e /srv/fixed"}, "groups": join["groups"]}
                operator.killed("downtime", "--limit", "meta2", at={"the command runs": ("Run the operator's command",)}, **down)
                assert not machines.runs("meta2", "horaemeta")
                operator.refused("downtime", expect=("meta", "non-zero return code"), **down)
                assert machines.runs("meta1", "horaemeta") and machines.runs("meta2", "horaemeta")
                machines.on("meta2").check_output("touch /srv/fixed")
                operator.done("downtime", "--limit", "meta2", **down)
    assert cluster.assert_whole() == view
    # The member has joined already, as after a run that was killed at the end. It must not be replaced again.
    second_run = operator.done("replace_member", extra={"horaemeta_replace": "meta3"})
    assert second_run.changed == 0 and "meta3 is a healthy member" in second_run.output


def test_a_dead_host_is_replaced_by_another(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """The new host joins, the dead host leaves the quorum, and the data nodes stop connecting to it."""
    view, spare = cluster.assert_whole(), machines.addresses["spare"]
    moved = replace(cluster, members={**cluster.members, "meta3": spare})
    on_spare: dict[str, Any] = {"hosts": {"meta3": {"ansible_host": spare}}}
    wider: dict[str, Any] = {"extra": {"horaemeta_replace": "spare"}, "groups": {"horaemeta": [*cluster.members, "spare"]}}
    operator.refused("replace_member", "--limit", "!meta3", extra={"horaemeta_replace": "meta3"}, expect=("horaemeta_replace=HOST", "meta1,meta2"))
    with machines.host_killed("meta3"):
        # If one of four members is dead, none of the others may be missing.
        operator.refused("replace_member", "--limit", "!meta3", expect=("meta3 is down", "remove_member"), **wider)
        with load.phase("`replace_member.yml`, a new host replaces a dead host"):
            with port_in_use(machines.on("spare"), 2380):
                operator.refused("replace_member", extra={"horaemeta_replace": "meta3"}, expect=("connection.port", "port 2380"), **on_spare)
            operator.done("replace_member", extra={"horaemeta_replace": "meta3"}, **on_spare)
        assert moved.assert_whole() == view
        assert operator.done("site", **on_spare).changed == 0
    # meta3 still has its old data here.
    operator.done("replace_member", extra={"horaemeta_replace": "meta3"})
    machines.on("spare").check_output("systemctl disable --now horaemeta %s", KEEPER)
    assert operator.done("site").changed == 0


def test_three_become_five_and_three_again(operator: Operator, cluster: Cluster, load: Load, machines: Machines) -> None:
    """Five members survive the loss of two, and every daemon gets the new list of members."""
    view, new_hosts = cluster.assert_whole(), ["spare", "spare2"]
    wide = replace(cluster, members={**cluster.members, **{host: machines.addresses[host] for host in new_hosts}})
    five: dict[str, Any] = {"groups": {"horaemeta": list(wide.members)}}
    with load.phase("`replace_member.yml`, three members to five"):
        operator.done("replace_member", extra={"horaemeta_replace": ",".join(new_hosts)}, **five)
    assert wide.assert_whole() == view
    for host in cluster.nodes:
        # HoraeDB must be restarted after its proxy, whose restart interrupts the renewal of the shard locks.
        command = "systemctl show -P ActiveEnterTimestampMonotonic %s"
        proxy, node = (int(machines.on(host).check_output(command, unit)) for unit in ("horaedb-meta-proxy", "horaedb"))
        assert proxy < node, host
    assert operator.done("site", **five).changed == 0
    leader = wide.leader()
    with machines.host_killed(leader), machines.host_killed(next(host for host in cluster.members if host != leader)):
        until(lambda: None if agreed_leader(wide) not in (None, leader) else "the three remaining members have no leader", 30)
        load.assert_kept()
    assert wide.assert_whole(60) == view
    with load.phase("`remove_member.yml`, five members to three"):
        operator.done("remove_member", extra={"horaemeta_remove": ",".join(new_hosts)})
    for host in new_hosts:
        machines.on(host).check_output("systemctl disable --now horaemeta %s", KEEPER)
    assert operator.done("site").changed == 0
    assert cluster.assert_whole() == view
