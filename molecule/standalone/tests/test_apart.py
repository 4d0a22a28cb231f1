"""One member and one data node on two hosts, deployed by a user who needs sudo with a password.
The tests run in the order of this file, each on the result of the previous one: fresh, deployed, restarted, and finally broken on purpose.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support import canary, fingerprint, playbook
from tests.support.cluster import Cluster, until
from tests.support.rows import Rows
from tests.support.services import events, process, slow_start
from tests.support.traffic import Refused

# Longer than the 10 s after which HoraeMeta forgets a node, shorter than the 30 s of its shard locks.
START_DELAY = 14


@pytest.fixture(scope="module")
def pair(apart: Path) -> Cluster:
    return Cluster.of(apart)


@pytest.fixture(scope="module")
def rows(pair: Cluster) -> Rows:
    return Rows(pair)


def test_check_mode_on_fresh_hosts_changes_nothing(apart: Path, hosts: dict[str, Any], fresh: fingerprint.Fingerprint) -> None:
    run = playbook.run("site.yml", apart, "--check", "--diff")
    assert run.rc == 0, run.output
    assert run.changed, "check mode predicts no change on fresh hosts:\n" + run.output
    assert fingerprint.differences(fresh, fingerprint.take(hosts)) == []


def test_a_user_with_sudo_deploys_without_showing_a_secret(apart: Path, pair: Cluster) -> None:
    """No task needs a root login, loses the password or prints a secret."""
    run = playbook.run("site.yml", apart, "-vvv", "--diff")
    assert run.rc == 0, run.output
    assert "HORAE_TEST_PASSWORD" in run.output and "key_secret" in run.output, "no diff of the files with secrets"
    assert canary.leaks("the output", run.output) == []
    pair.assert_whole()


def test_a_second_run_changes_nothing(apart: Path) -> None:
    """A second run also executes no module for a daemon if a shell command has found no change."""
    run = playbook.run("site.yml", apart)
    assert (run.rc, run.changed) == (0, 0), run.output
    assert run.on("data") == run.executions["data", "horaedb.cluster.data_check"] == 1, run.executions


def test_a_restarted_data_node_keeps_its_shards_despite_a_slow_start(
    apart: Path, pair: Cluster, rows: Rows, on: Callable[[str], Any]
) -> None:
    """The only member is restarted after the data node's stop, and the node isn't stopped within 30 s of its start."""
    rows.write()
    before = pair.assert_whole()
    old = {"data": process(on("data"), "horaedb"), "meta": process(on("meta"), "horaemeta")}
    with slow_start(on("data"), "horaedb", START_DELAY):
        run = playbook.run("site.yml", apart, variables={"horaedb_settings": {"logger": {"level": "debug"}}})
    assert run.rc == 0, run.output
    new = {"data": process(on("data"), "horaedb"), "meta": process(on("meta"), "horaemeta")}
    assert new["data"].generation != old["data"].generation
    assert old["meta"].generation == new["meta"].generation
    assert old["meta"].pid != new["meta"].pid, "the member was not restarted after the data node had stopped"
    [stopped] = [event.at for event in events(on("data"), "horaedb", old["data"].started) if event.what == "Stopping"]
    assert new["data"].started - stopped > START_DELAY, "the start was not slow, so this proves nothing"
    assert stopped - old["data"].started >= 30, "the data node was stopped within 30 s of its start, which can make HoraeDB panic"
    assert pair.assert_whole() == before
    rows.assert_kept()


def test_without_the_procedure_the_shards_would_have_been_lost(pair: Cluster, on: Callable[[str], Any]) -> None:
    """Confirms that HoraeMeta forgets shards without the procedure. Otherwise the test above would prove nothing. The keeper then restores them."""
    before, rows = pair.assert_whole(), Rows(pair, "forgotten")
    rows.write()
    on("meta").check_output("systemctl stop horaedb-shard-keeper")
    on("data").check_output("systemctl stop horaedb")
    until(lambda: None if _read(pair.view) == {} else "the node's shards are still mapped", 20)
    on("data").check_output("systemctl start horaedb")
    until(lambda: None if _read(lambda: pair.ready("data")) == set() else "the data node doesn't answer", 20)
    # The shards must stay lost, so there is no condition to wait for. 8 s have to pass: four heartbeats and a tick of the scheduler,
    # any of which could restore the shards.
    deadline = time.monotonic() + 8
    while time.monotonic() < deadline:
        assert pair.view() == {}
        assert pair.ready("data") == set()
        time.sleep(1)
    on("meta").check_output("systemctl start horaedb-shard-keeper")
    assert pair.assert_whole(60) == before
    rows.assert_kept()


def _read(request: Callable[[], object]) -> object:
    try:
        return request()
    except Refused:
        return None
