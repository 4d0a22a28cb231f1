"""Recovery without a playbook."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from conftest import Processes

from tests.support.cluster import Cluster, until
from tests.support.rows import Rows


@pytest.mark.parametrize(("host", "unit"), [("db3", "horaedb"), (None, "horaemeta"), ("db1", "horaedb-meta-proxy")])
def test_a_killed_process_is_restarted_automatically(
    cluster: Cluster, rows: Rows, on: Callable[[str], Any], processes: Callable[[], Processes], host: str | None, unit: str
) -> None:
    """A unit must restart at once: after 10 s a static cluster forgets a data node's shards."""
    rows.write()
    name = host or cluster.leader()
    view, before = cluster.assert_whole(), processes()[name, unit]
    on(name).check_output("kill -9 %s", str(before.pid))
    until(lambda: _not_restarted(before.pid, on(name), unit), 5)
    assert cluster.assert_whole(timeout=30) == view
    rows.assert_kept()
    assert processes()[name, unit].generation == before.generation


def _not_restarted(old_pid: int, host: Any, unit: str) -> str | None:
    pid = int(host.check_output("systemctl show --property=MainPID --value %s", unit))
    return "%s has not been restarted" % unit if pid in (0, old_pid) else None
