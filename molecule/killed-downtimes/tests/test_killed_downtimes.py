"""The controller dies at every task of downtime.yml: no shard is forgotten, and the same command completes the operation."""

import pytest

from tests.support.cluster import until
from tests.support.kills import leftovers


@pytest.fixture
def killed_downtime(operator, cluster, load, keys, on, places):
    view = cluster.assert_whole()

    def run(limit, **extra):
        with load.phase("`downtime.yml --limit %s`, killed at every task" % limit):
            # A new leader may need a moment to answer.
            operator.killed_at_every_task("downtime", "--limit", limit, extra=extra, after_each=lambda: until(lambda: keys.differs(view), 15))
        until(lambda: keys.differs(view), 15)

    yield run
    assert cluster.assert_whole(30) == view and leftovers(on, places) == []


def test_a_downtime_killed_anywhere_begins_and_ends(killed_downtime, keys, machines):
    """A stopped node always has a record, so that its downtime can be ended, and stays protected without the controller."""
    killed_downtime("db1", horaedb_downtime="begin")
    assert not machines.runs("db1", "horaedb") and set(keys.downtimes()) == {"db1"}
    killed_downtime("db1", horaedb_downtime="end")
    assert keys.downtimes() == {}


def test_maintenance_killed_anywhere_is_completed(killed_downtime, machines):
    """A host that an interrupted run took out of service doesn't block the next run, and returns to service."""
    killed_downtime("meta2,db2", horaedb_downtime_command="uptime")
    assert machines.runs("meta2", "horaemeta") and machines.runs("db2", "horaedb")
