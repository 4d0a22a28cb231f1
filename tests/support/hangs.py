"""Make elected leaders hang, which only simulators can do on request: tests/simulator/README.md."""

from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from lab.reports import ONLY_SIMULATORS
from tests.support import machines, programs
from tests.support.cluster import Cluster
from tests.support.keys import FOLDER, Keys
from tests.support.traffic import Refused, get, post

# The share of elections that hang. The scenario random-hangs sets it.
CHANCE = os.environ.get("HORAE_HANGS", "")
_NEXT = "/var/lib/horaemeta/simulator"
CURES = FOLDER + "cures/"


def set_chance(on: Callable[[str], Any], cluster: Cluster) -> None:
    """Make the share CHANCE of the elections hang from now on."""
    if CHANCE and not programs.is_simulator(programs.given()[programs.META]):
        pytest.skip(ONLY_SIMULATORS + ": a leader that hangs on request")
    for host in cluster.members:
        on(host).check_output("mkdir -p %s && printf %%s %s > %s" % (os.path.dirname(machines.CHANCE), CHANCE or "0", machines.CHANCE))


class Hangs:
    def __init__(self, cluster: Cluster, keys: Keys, on: Callable[[str], Any]) -> None:
        self._cluster = cluster
        self._keys = keys
        self._on = on

    def cures(self) -> dict[str, Any]:
        """Return the cures recorded in etcd: the member, the reason and the duration by key."""
        return self._keys.below(CURES)

    def uncured(self) -> str | None:
        """Return None once a cure is recorded. With a single member, etcd doesn't answer during the restart."""
        try:
            return None if self.cures() else "no member was cured"
        except Refused as refused:
            return str(refused)

    @contextlib.contextmanager
    def met(self, *hosts: str, least: int = 0, restarted: str = "") -> Iterator[list[Any]]:
        """Make each of these members hang at its next election. Check that the elections happen and the hangs are resolved, and yield the list of cures.
        `least`: the minimum number of hangs, if the elected members aren't known in advance. Earlier cures are deleted, because a member isn't cured
        repeatedly. `restarted`: a member whose planned restart may end its hang before a cure does.
        """
        recorded_cures: list[Any] = []
        self._keys.delete_below(CURES)
        for host in hosts:
            self._on(host).check_output("mkdir -p %s && printf next > %s/hang && chown -R horaemeta: %s" % (_NEXT, _NEXT, _NEXT))
        try:
            yield recorded_cures
        finally:
            not_elected = [host for host in hosts if self._on(host).run("rm %s/hang" % _NEXT).rc == 0]
        recorded_cures += [cure for _key, cure in sorted(self.cures().items())]
        print("cures: %s" % json.dumps(recorded_cures))
        assert len(hosts) - len(not_elected) >= (least or len(hosts)), "there was no election of %s, so this proves nothing" % not_elected
        cured = {cure["member"] for cure in recorded_cures}
        elected = set(hosts) - set(not_elected)
        assert elected - {restarted} <= cured <= elected, (recorded_cures, not_elected)

    def elect(self, host: str) -> None:
        """Move the leadership to this member without waiting for the result."""
        leader = self._cluster.leader()
        assert leader != host, "%s leads already" % host
        post("http://%s:8080/api/v1/etcd/moveLeader" % self._cluster.members[leader], {"memberName": host}, timeout=10)

    def hung(self, host: str) -> bool:
        """Return True if the member reports itself as leader but doesn't answer a request for the clusters."""
        address = self._cluster.members[host]
        try:
            if get("http://%s:8080/debug/leader" % address)["data"] != "http://%s:2379" % address:  # type: ignore[index]
                return False
        except Refused:
            return False
        try:
            get("http://%s:8080/api/v1/clusters" % address, timeout=1)
        except Refused:
            return True
        return False
