"""Both daemons in podman containers. The tests run in the order of this file, each on the result of the previous one."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest

from lab.reports import ONLY_SIMULATORS
from tests.support import canary
from tests.support.cluster import Cluster, until
from tests.support.hangs import Hangs
from tests.support.keys import Keys
from tests.support.load import daemons_of
from tests.support.operator import Operator
from tests.support.rows import Rows
from tests.support.services import Process, process

DAEMONS = ("horaemeta", "horaedb")
# Three times the duration of a successful start, so that a failing one doesn't take the whole 60 s.
SHORT_TIMEOUT = {"horaedb_ready_timeout": 10}


def method_variables(name: str, source: str) -> dict[str, str]:
    return {variable: value for daemon in DAEMONS for variable, value in ((daemon + "_install_method", name), (daemon + "_binary", source))}


def daemon_pid(host: Any, daemon: str) -> str:
    """Return the pid of the daemon itself. It is a child of the container's client and runs as the same user as without a container."""
    return str(host.check_output("pgrep --oldest --uid %s --full '[-]server --config'", daemon))


def process_status(host: Any, pid: str) -> dict[str, str]:
    lines = host.check_output("cat /proc/%s/status", pid).splitlines()
    return dict(line.split(":\t", 1) for line in lines if ":\t" in line)


def runs_in_podman(host: Any, daemon: str) -> bool:
    return bool(host.check_output("cat /proc/%s/comm", str(process(host, daemon).pid)) == "podman")


def test_a_bare_host_gets_a_cluster_in_containers(operator: Operator, cluster: Cluster, image: str, on: Callable[[str], Any]) -> None:
    """The archive is sent and loaded, and user, network, data and configuration are the same in the container and on the host."""
    run = operator.done("site", "-vvv", "--diff", **method_variables("podman", image))
    assert canary.leaks("the output", run.output) == []
    cluster.assert_whole()
    for daemon in DAEMONS:
        assert runs_in_podman(on("one"), daemon)
        assert on("one").file("/var/lib/%s" % daemon).user == daemon


def test_a_killed_daemon_and_a_killed_podman_client_are_restarted(cluster: Cluster, rows: Rows, on: Callable[[str], Any]) -> None:
    """The container's client and its daemon must end together, or the next start fails.
    This test comes early because HoraeDB isn't stopped in its first 30 s, and the next tests take that long.
    """
    rows.write()
    before = {daemon: process(on("one"), daemon) for daemon in DAEMONS}
    on("one").check_output("kill -KILL %s", daemon_pid(on("one"), "horaedb"))
    on("one").check_output("kill -KILL %s", str(before["horaemeta"].pid))
    until(lambda: _not_restarted(on("one"), before), 15)
    cluster.assert_whole(45)
    for daemon in DAEMONS:
        after = process(on("one"), daemon)
        assert (after.pid != before[daemon].pid, after.generation) == (True, before[daemon].generation)
        assert on("one").check_output("pgrep --count --uid %s --full '[-]server --config'", daemon) == "1"
    rows.assert_kept()


def _not_restarted(host: Any, before: Mapping[str, Process]) -> str | None:
    """Return the processes that haven't been replaced yet, or None."""
    pids = {daemon: host.check_output("systemctl show --property=MainPID --value %s", daemon) for daemon in before}
    pending = [daemon for daemon, pid in pids.items() if pid in ("0", str(before[daemon].pid))]
    return "%s didn't restart" % ", ".join(pending) if pending else None


def test_a_hung_member_is_killed_inside_its_container(cluster: Cluster, rows: Rows, on: Callable[[str], Any]) -> None:
    """If the keeper killed only the container's client, the member would keep hanging or block the ports."""
    if daemons_of(cluster) == "real":
        pytest.skip(ONLY_SIMULATORS + ": a leader that hangs on request")
    rows.write()
    view, hangs = cluster.assert_whole(), Hangs(cluster, Keys(cluster), on)
    with hangs.met("one"):
        on("one").check_output("kill -KILL %s", daemon_pid(on("one"), "horaemeta"))
        until(hangs.uncured, 60)
        until(cluster.problem, 45)
    assert cluster.assert_whole() == view
    assert on("one").check_output("pgrep --count --uid %s --full '[-]server --config'", "horaemeta") == "1"
    rows.assert_kept()


def test_a_container_has_only_the_privileges_that_it_needs(on: Callable[[str], Any]) -> None:
    """The unit's sandbox settings and limits apply to the daemon in the container."""
    for daemon in DAEMONS:
        pid = daemon_pid(on("one"), daemon)
        fields = process_status(on("one"), pid)
        assert {name: int(fields[name], 16) for name in ("CapEff", "CapPrm", "CapBnd")} == {"CapEff": 0, "CapPrm": 0, "CapBnd": 0}
        assert (fields["NoNewPrivs"], fields["Seccomp"]) == ("1", "2")
        assert "/system.slice/%s.service" % daemon in on("one").check_output("cat /proc/%s/cgroup", pid)
        mounts = [line.split() for line in on("one").check_output("cat /proc/%s/mountinfo", pid).splitlines()]
        # Fields 5 and 6 are the mount point and its options.
        assert [mount[5].split(",")[0] for mount in mounts if mount[4] == "/"] == ["ro"], "the container's root file system is writable"


def test_the_container_logs_to_the_file_of_the_unit(on: Callable[[str], Any]) -> None:
    """podman must not store the daemon's output, which contains secrets, and the daemon must not own its log file."""
    for daemon in DAEMONS:
        log = on("one").file("/var/log/%s/%s.log" % (daemon, daemon))
        assert log.size > 0
        assert (log.user, log.group, log.mode) == ("root", daemon, 0o640)
        assert on("one").check_output("podman inspect --format '{{.HostConfig.LogConfig.Type}}' %s", daemon) == "none"


def test_a_second_run_changes_nothing_and_sends_nothing(operator: Operator) -> None:
    run = operator.done("site")
    assert run.changed == 0, run.output
    assert run.executions["one", "horaedb.cluster.daemon"] == 0, run.executions


def test_only_root_and_the_daemon_can_read_secrets(on: Callable[[str], Any], cluster: Cluster) -> None:
    """No secret is in podman's command line, or in a file of podman that other users can read."""
    for daemon in DAEMONS:
        environment = on("one").check_output("tr '\\0' '\\n' < /proc/%s/environ", daemon_pid(on("one"), daemon))
        assert "HORAE_TEST_PASSWORD=canary-in-the-environment" in environment.splitlines(), "the secret is missing from the daemon's environment"
    assert canary.leaks_on(on("one")) == []
    assert canary.leaks_in_etcd(cluster.members["one"]) == []


def test_an_image_that_never_gets_ready_is_rolled_back(
    operator: Operator, cluster: Cluster, rows: Rows, on: Callable[[str], Any], broken: Callable[[str], str]
) -> None:
    """The rollback needs the previous generation's image, and the name of its container must be free."""
    view, before = cluster.assert_whole(), process(on("one"), "horaedb")
    operator.refused("site", expect=("simulated crash of this build",), horaedb_binary=broken("crash"), **SHORT_TIMEOUT)
    after = process(on("one"), "horaedb")
    assert (after.generation, after.pid != before.pid) == (before.generation, True)
    assert cluster.assert_whole() == view
    rows.assert_kept()


def test_changing_the_install_method_keeps_the_rows(
    operator: Operator, cluster: Cluster, rows: Rows, on: Callable[[str], Any], image: str, binaries: dict[str, Path]
) -> None:
    """Both installation methods use the same user, directories and ports, and no old container remains."""
    for name, sources in (("binary", binaries), ("podman", dict.fromkeys(binaries, image))):
        rows.write()
        view = cluster.assert_whole()
        operator.done(
            "site", **{**method_variables(name, ""), "horaemeta_binary": str(sources["horaemeta-server"]), "horaedb_binary": str(sources["horaedb-server"])}
        )
        assert [runs_in_podman(on("one"), daemon) for daemon in DAEMONS] == [name == "podman"] * 2
        assert sorted(on("one").check_output("podman ps --format '{{.Names}}'").split()) == (sorted(DAEMONS) if name == "podman" else [])
        assert cluster.assert_whole() == view
        rows.assert_kept()
