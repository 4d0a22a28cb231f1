"""Every operation while the newly elected leader hangs, with and without the shard keepers.
Only simulators can hang on request.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from lab.reports import ONLY_SIMULATORS
from tests.support import programs
from tests.support.cluster import Cluster, pass_time, until
from tests.support.hangs import Hangs
from tests.support.keys import Keys
from tests.support.load import Load, Phase, daemons_of
from tests.support.machines import KEEPER, Machines
from tests.support.operator import Operator, once
from tests.support.traffic import Refused, sql

FIRST, SECOND, THIRD = "meta1", "meta2", "meta3"


def with_keepers(*cases: bool) -> pytest.MarkDecorator:
    """Run a test with or without keepers."""
    return pytest.mark.parametrize("keepers", [pytest.param(case, id="keepers" if case else "no keepers") for case in cases], indirect=True)


# The longest outage of all tables together, in seconds: two requests of 1 s each, the move, and some time for a busy machine.
MAX_OUTAGE = 15.0
# The longest outage in seconds, counted from a playbook's first read of the cluster. Ansible's time before that doesn't count.
MAX_OUTAGE_AFTER_READ = 10.0
READ_TASK = "read the cluster]"
# A hung leader never recovers. This is longer than any election, lease or lock of HoraeMeta, except the shard locks.
HANG_SECONDS = 12.0


@pytest.fixture(scope="module", autouse=True)
def require_simulators(cluster: Cluster, operator: Operator) -> None:  # noqa: ARG001 (the fixture `operator` deploys the cluster)
    if daemons_of(cluster) == "real":
        pytest.skip(ONLY_SIMULATORS + ": a leader that hangs on request")


@pytest.fixture(scope="module")
def keepers(request: pytest.FixtureRequest, operator: Operator) -> Iterator[bool]:
    """Return whether the keepers run. They are disabled in the inventory, because a playbook would restart keepers that are only stopped."""
    if request.param:
        yield True
        return
    operator.done("site", shard_keeper_enabled=False)
    yield False
    operator.done("site", shard_keeper_enabled=True)


@pytest.fixture
def hangs(cluster: Cluster, keys: Keys, on: Callable[[str], Any]) -> Iterator[Hangs]:
    hangs = Hangs(cluster, keys, on)
    until(lambda: next(("%s hangs" % host for host in cluster.members if hangs.hung(host)), None), 5)
    cluster.move_leader(FIRST)
    yield hangs
    assert not any(hangs.hung(host) for host in cluster.members)
    assert_tables_readable(cluster)


def assert_tables_readable(cluster: Cluster) -> None:
    """Check that every table can be read through every node."""
    for host in cluster.nodes:
        tables = [row["Tables"] for row in sql(cluster.sql(host), "SHOW TABLES")["rows"]]
        assert tables
        for table in tables:
            until(lambda host=host, table=table: read_error(cluster, host, table), 10)


def read_error(cluster: Cluster, host: str, table: str) -> str | None:
    try:
        sql(cluster.sql(host), "SELECT count(*) FROM %s" % table)
    except Refused as refused:
        return "through %s, %s: %s" % (host, table, refused)
    return None


def assert_short_outages(phase: Phase, longest: float = MAX_OUTAGE, stopped: str = "") -> None:
    """Check the length of the outages. `stopped`: a data node that is down for another reason, whose tables are ignored."""
    print("%s: failed for %s, %d of %d reads" % (phase.name, phase.outages, phase.failed_reads, phase.reads))
    others = [outage for host, host_outages in phase.outages.items() if host != stopped for outage in host_outages]
    assert all(outage <= longest for outage in others), phase.outages


def phase_name(operation: str, keepers: bool) -> str:
    return "%s, and the new leader hangs%s" % (operation, "" if keepers else ", without keepers")


@with_keepers(True, False)
def test_a_restart_survives_a_hang(operator: Operator, cluster: Cluster, load: Load, hangs: Hangs, keepers: bool) -> None:
    """No member is stopped while the leader hangs, and the run succeeds although the next leader hangs."""
    view = cluster.assert_whole()
    with load.phase(phase_name("`restart.yml`, the leader's host and a data node", keepers)) as phase, hangs.met(SECOND):
        operator.done("restart", "--limit", "%s,db1" % FIRST)
    assert cluster.assert_whole() == view
    assert_short_outages(phase)


@with_keepers(True, False)
def test_a_restart_survives_two_hangs_in_a_row(operator: Operator, cluster: Cluster, load: Load, hangs: Hangs, keepers: bool) -> None:
    """Each of several hangs is resolved, and the run doesn't wait for a leader that has no successor."""
    view = cluster.assert_whole()
    # A keeper returns the leadership to the member that is about to restart.
    members = [FIRST, SECOND, THIRD] if keepers else [SECOND, THIRD]
    with load.phase(phase_name("`restart.yml`, the leader's host", keepers) + ", twice in a row") as phase, hangs.met(*members, least=2, restarted=FIRST):
        operator.done("restart", "--limit", FIRST)
    assert cluster.assert_whole() == view
    assert_short_outages(phase, 2 * MAX_OUTAGE)


@with_keepers(True, False)
def test_an_upgrade_survives_a_hang(operator: Operator, cluster: Cluster, load: Load, hangs: Hangs, keepers: bool, tmp_path: Path) -> None:
    """An upgrade doesn't mistake a hung leader for a broken binary."""
    view = cluster.assert_whole()
    new_binaries = programs.variables(programs.later(tmp_path, 4 if keepers else 5))
    with load.phase(phase_name("`upgrade.yml` of the members", keepers)) as phase, hangs.met(SECOND):
        operator.done("upgrade", horaemeta_binary=new_binaries["horaemeta_binary"])
    assert cluster.assert_whole() == view
    assert_short_outages(phase)


@with_keepers(True, False)
def test_a_downtime_survives_a_hang(operator: Operator, cluster: Cluster, load: Load, hangs: Hangs, keepers: bool) -> None:
    """A data node in planned downtime isn't forgotten when the new leader hangs."""
    view = cluster.assert_whole()
    with load.phase(phase_name("`downtime.yml` of a data node", keepers)) as phase, hangs.met(SECOND):
        operator.done("downtime", "--limit", "db1", extra={"horaedb_downtime_command": "uptime"})
    assert cluster.assert_whole() == view
    assert_short_outages(phase, stopped="db1")


@with_keepers(True, False)
def test_a_configuration_change_survives_a_hang(operator: Operator, cluster: Cluster, load: Load, hangs: Hangs, keepers: bool) -> None:
    """A hung leader causes no rollback, and all members get the new configuration."""
    view = cluster.assert_whole()
    change = {"horaemeta_settings": {"log": {"level": "debug" if keepers else "info"}}, "horaemeta_ready_timeout": 61 if keepers else 62}
    with load.phase(phase_name("`site.yml`, a changed setting of the members", keepers)) as phase, hangs.met(SECOND):
        assert operator.done("site", **change).changed
    assert cluster.assert_whole() == view
    assert operator.done("site", "--check").changed == 0
    assert_short_outages(phase)


@with_keepers(True)
def test_a_repair_and_the_keepers_resolve_the_same_hang(operator: Operator, cluster: Cluster, load: Load, hangs: Hangs, keepers: bool) -> None:
    """A keeper and a playbook can resolve the same hang without disturbing each other."""
    view = cluster.assert_whole()
    with load.phase(phase_name("`repair.yml`", keepers)) as phase, hangs.met(SECOND):
        hangs.elect(SECOND)
        operator.done("repair")
    assert cluster.assert_whole() == view
    assert_short_outages(phase)


@with_keepers(True)
def test_a_killed_data_node_keeps_its_shards_despite_a_hang(
    cluster: Cluster, load: Load, keys: Keys, machines: Machines, hangs: Hangs, away: float, keepers: bool
) -> None:
    """If the keeper's move of the leadership ends in a hang, the node isn't forgotten and its tables become available again."""
    view = cluster.assert_whole()
    with load.phase(phase_name("SIGKILL of a data node for %g s" % away, keepers)) as phase, hangs.met(SECOND):
        with machines.killed("db1", "horaedb"):
            pass_time(away)
            until(lambda: keys.differs(view), 15)
        until(cluster.problem, 60)
    assert cluster.assert_whole() == view
    assert_short_outages(phase, stopped="db1")


@with_keepers(False)
def test_without_keepers_the_leader_hangs_until_a_repair(
    operator: Operator, cluster: Cluster, load: Load, hangs: Hangs, machines: Machines, keepers: bool
) -> None:
    """status.yml and repair.yml detect the hang. If it ended by itself, these tests would prove nothing."""
    view = cluster.assert_whole()
    assert not any(machines.runs(host, KEEPER) for host in cluster.members)
    with load.phase(phase_name("`repair.yml` after %g s" % HANG_SECONDS, keepers)) as phase, hangs.met(SECOND):
        hangs.elect(SECOND)
        until(lambda: None if hangs.hung(SECOND) else "%s doesn't hang" % SECOND, 5)
        began = time.monotonic()
        pass_time(2)
        output = operator.run("status").output
        pass_time(HANG_SECONDS, since=began)
        assert hangs.hung(SECOND)
        repair_began = time.monotonic()
        read_times: list[float] = []
        repair = operator.done("repair", watch=once(READ_TASK, do=lambda: read_times.append(time.monotonic())))
    assert "HoraeMeta on %s was killed" % SECOND in repair.output
    assert any(SECOND in line and "HANGS" in line for line in output.splitlines()), output
    answered = [attempt for attempt in phase.attempts if attempt.error is None and began + 1 < attempt.at < repair_began]
    assert answered == [], "a read succeeded while the leader hung"
    assert cluster.assert_whole() == view
    assert_short_outages(phase, MAX_OUTAGE_AFTER_READ + read_times[0] - began)
    assert any(SECOND in line and "cured" in line for line in operator.done("status").output.splitlines())
