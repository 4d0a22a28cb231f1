"""The shell script that inspects a host: its output on this machine, and how the output is parsed and checked."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

import pytest
import tomli_w
from ansible_collections.horaedb.cluster.plugins.module_utils.health import write_read_test
from ansible_collections.horaedb.cluster.plugins.module_utils.records import assignment
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.member_data import UNFINISHED
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_rules import problems, unreachable
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_script import script
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import (
    HostState,
    by_host,
    parse,
    runs_of,
    same_machine,
    with_former_places,
)

from tests.unit.helpers.model_inventory import check, good
from tests.unit.plugin_utils.preflight.host_cases import ACCEPTED, CASES, HostCase
from tests.unit.plugin_utils.preflight.live_cluster import RUNNING_CONFIGS, state

PYTHON = "/usr/bin/python3"


def run_script(text: str, environment: Mapping[str, str] | None = None) -> HostState:
    """Run the script on this machine. It must print no error and no secret."""
    shell = subprocess.run(["/bin/sh"], input=text, env=environment, capture_output=True, text=True, check=True, timeout=30)
    assert shell.stderr == "" and "canary" not in shell.stdout
    return parse("db1", shell.stdout)


def inspect_host(member_paths: Sequence[pathlib.Path], node_paths: Sequence[pathlib.Path], python: str = sys.executable) -> HostState:
    return run_script(script(python, [str(path) for path in member_paths], [str(path) for path in node_paths]))


def daemon_settings(unit: pathlib.Path, environment: Mapping[str, str] | None = None) -> Mapping[str, Mapping[str, str]]:
    """Return HostState.runs for a host on which every service has this unit."""
    return run_script(script(sys.executable, [], []).replace("/etc/systemd/system/$1.service", str(unit)), environment).runs


def write(path: pathlib.Path, text: str) -> pathlib.Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


@pytest.mark.parametrize("case", CASES, ids=str)
def test_an_unsuitable_host_gets_the_expected_findings(case: HostCase) -> None:
    check(problems(case.state(), PYTHON), case.found, case.words)


@pytest.mark.parametrize("values", ACCEPTED, ids=str)
def test_a_suitable_host_has_no_findings(values: Mapping[str, Any]) -> None:
    assert problems(state("db1", **values), PYTHON) == []


def test_the_script_reports_correct_facts_about_this_machine(tmp_path: pathlib.Path) -> None:
    host_state = inspect_host([], [tmp_path])
    assert host_state.python == sys.version_info[:2]
    assert host_state.uid == int(subprocess.run(["id", "-u"], capture_output=True, text=True, check=True).stdout)
    assert host_state.architecture == os.uname().machine
    assert "glibc %s" % ".".join(map(str, host_state.glibc)) == os.confstr("CS_GNU_LIBC_VERSION")
    assert host_state.boot == pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    assert (host_state.member_holds, host_state.node_holds) == (False, False)


def test_the_shell_script_detects_a_missing_python(tmp_path: pathlib.Path) -> None:
    host_state = inspect_host([], [], python=str(tmp_path / "no python here"))
    assert [finding.rule for finding in problems(host_state, PYTHON) if finding.rule == "host.python"] == ["host.python"]


@pytest.mark.parametrize(
    ("file", "holds"), [("etcd/member/snap/db", (True, False)), ("second dir/store/1/2.sst", (False, True)), ("cache/wal/segment", (False, True))]
)
def test_data_counts_for_the_daemon_whose_directory_has_it(tmp_path: pathlib.Path, file: str, holds: tuple[bool, bool]) -> None:
    write(tmp_path / file, "data")
    host_state = inspect_host([tmp_path / "etcd"], [tmp_path / name for name in ("none", "second dir", "cache")])
    assert (host_state.member_holds, host_state.node_holds) == holds


def test_data_behind_a_symlink_is_detected(tmp_path: pathlib.Path) -> None:
    """If a data directory that links to another disk counted as empty, members without data would start a new cluster over it."""
    write(tmp_path / "a disk" / "store" / "1" / "2.sst", "rows")
    (tmp_path / "horaedb").symlink_to(tmp_path / "a disk")
    assert inspect_host([], [tmp_path / "horaedb"]).node_holds


def test_the_script_reports_owner_emptiness_and_target_of_each_directory(tmp_path: pathlib.Path) -> None:
    write(tmp_path / "a disk" / "rows", "rows")
    (tmp_path / "link").symlink_to(tmp_path / "a disk")
    (tmp_path / "empty").mkdir()
    folders = [str(tmp_path / name) for name in ("link", "empty", "none")]
    places = run_script(script(sys.executable, [], [], folders)).places
    owner = tmp_path.owner()
    assert places == {folders[0]: (owner, True, str(tmp_path / "a disk")), folders[1]: (owner, False, folders[1])}


def test_a_dead_proxy_is_the_reason_for_a_missing_package(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    messages = "W: Failed to fetch http://a.example/InRelease  Could not connect to 127.0.0.1:9\nE: Unable to locate package haproxy"
    write(tmp_path / "apt-get", "#!/bin/sh\necho '%s' >&2\nexit 100\n" % messages)
    (tmp_path / "apt-get").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    state = run_script(script(sys.executable, [], [], packages=[("haproxy", str(tmp_path / "missing"))]))
    assert state.packages == {"haproxy": "Could not connect to 127.0.0.1:9"}


def test_the_script_reports_links_and_missing_targets(tmp_path: pathlib.Path) -> None:
    (tmp_path / "a disk").mkdir()
    (tmp_path / "link").symlink_to("a disk")
    (tmp_path / "broken").symlink_to("unmounted/data")
    folders = [str(tmp_path / name) for name in ("link", "broken", "a disk", "none")]
    links = run_script(script(sys.executable, [], [], links=folders)).links
    assert links == {folders[0]: (True, str(tmp_path / "a disk")), folders[1]: (False, str(tmp_path / "unmounted/data"))}


RECORD = assignment.key("defaultCluster")
TABLE = "/horaedb/v1/cluster/%020d/schema/%020d/table/%020d"


@pytest.mark.parametrize(
    ("contents", "used"),
    [
        ([], False),
        ([TABLE % (0, 0, 0), write_read_test.TABLES[0]], False),
        ([TABLE % (0, 0, 0), "t1"], True),
        ([TABLE % (0, 0, 0), write_read_test.TABLES[0], TABLE % (0, 0, 1)], True),
        ([RECORD], True),
    ],
)
@pytest.mark.parametrize("file_name", ["etcd/member/snap/db", "wal/0000000000000000-0000000000000000.wal", "etcd/member/wal/0.wal"])
def test_user_tables_or_a_record_mark_a_member_as_used(file_name: str, contents: list[str], used: bool, tmp_path: pathlib.Path) -> None:
    """The metadata of a cluster that has tables, or was verified, must never be recreated."""
    write(tmp_path / "etcd" / "member" / "snap" / "other", "x")
    write(tmp_path / file_name, "\0".join(["\x12\x04head", *contents, "\x00" * 100]))
    assert inspect_host([tmp_path / "etcd"], []).member_used is used


def test_an_interrupted_restore_is_detected(tmp_path: pathlib.Path) -> None:
    """If site.yml ignored it, new tables would get the ids and rows of lost tables."""
    assert not inspect_host([tmp_path / "etcd"], []).restored
    (tmp_path / UNFINISHED).touch()
    assert inspect_host([tmp_path / "none" / "etcd", tmp_path / "etcd"], []).restored


def test_caches_traces_replaced_data_and_empty_files_are_not_data(tmp_path: pathlib.Path) -> None:
    for name in ("cache/sst_cache/a", "sst_cache/b", "tracing/c", "replaced-20261223T080000Z/wal/1"):
        write(tmp_path / name, "not data")
    write(tmp_path / "wal" / "empty", "")
    assert not inspect_host([], [tmp_path]).node_holds


def test_a_path_is_never_executed_as_a_command(tmp_path: pathlib.Path) -> None:
    trap = tmp_path / "trap"
    inspect_host([tmp_path / ("'; touch %s; echo '" % trap)], [tmp_path / ("$(touch %s)" % trap)])
    assert not trap.exists()


@pytest.mark.parametrize("output", ["", "sudo: a password is required\n", "uid=0\n", "uid=root\nnode_holds=no\n"])
def test_unexpected_output_raises_a_value_error(output: str) -> None:
    with pytest.raises(ValueError):
        parse("db1", output)


def test_a_login_banner_around_the_output_is_ignored() -> None:
    host_state = parse("db1", "Welcome to db1!\nuid=0\npython=3.9\nsystemd=\nmember_holds=no\nnode_holds=yes\nBye\n")
    assert (host_state.uid, host_state.python, host_state.systemd, host_state.node_holds) == (0, (3, 9), 0, True)


def test_by_host_restores_states_and_skips_hosts_without_one() -> None:
    """Hosts outside of --limit have no state."""
    assert by_host({"db1": state("db1").to_dict(), "db2": None, "db3": {}}) == {"db1": state("db1")}


def test_same_machine_needs_both_ids() -> None:
    assert same_machine([state("a", machine="m", boot="b"), state("b", machine="m", boot="b"), state("c", machine="m")]) == [("a", "b")]


def test_the_script_reports_the_running_configuration_without_secrets(tmp_path: pathlib.Path) -> None:
    """The script must read the running generation, not the staged one. Only the requested keys may leave the host."""
    generations = tmp_path / "generations"
    for name, port in (("running", 5440), ("staged", 5441)):
        write(
            generations / name / "horaedb.toml",
            '[server]\nhttp_port = %d\nname = "x"\n\n[analytic.storage.object_store]\ntype = "Local"\ndata_dir = "/srv/a = b"\nkey_secret = "canary"\n\n' % port
            + tomli_w.dumps({"cluster_deployment": {"etcd_client": {"server_addrs": ["192.0.2.11:2379", "192.0.2.12:2379"], "root_path": "/horaedb"}}}),
        )
    unit = write(
        tmp_path / "horaedb.service",
        "[Service]\nEnvironmentFile=%s/staged/environment\nReadWritePaths=/srv/keeper\nEnvironmentFile=/etc/theirs\n" % generations,
    )
    members = "".join(
        "    server meta%d 192.0.2.1%d:2379 check port 8080 on-marked-up x\n    server etcd-meta%d 192.0.2.1%d:2379 backup\n" % (n, n, n, n) for n in (1, 2)
    )
    haproxy = [
        sys.executable,
        "-c",
        "import time; time.sleep(60)",
        "-f",
        str(write(tmp_path / "haproxy.cfg", "frontend horaemeta\n    bind 127.0.0.1:12379\n" + members)),
    ]
    with subprocess.Popen(["sleep", "60"], env={"HORAE_GENERATION": "running"}) as process, subprocess.Popen(haproxy) as proxy:
        # systemd prints the properties in an order of its own choosing.
        systemctl_output = "MainPID=0\nId=horaemeta.service\nActiveState=inactive\n\nMainPID=%d\nId=horaedb.service\nActiveState=active\n" % process.pid
        systemctl_output += (
            "\nMainPID=7\nId=horaedb-shard-keeper.service\nActiveState=active\n\nMainPID=%d\nId=horaedb-meta-proxy.service\nActiveState=active\n" % proxy.pid
        )
        systemctl = write(tmp_path / "bin" / "systemctl", "#!/bin/sh\n[ $1 = show ] && cat <<END\n%sEND\n" % systemctl_output)
        systemctl.chmod(0o755)
        environment = {**os.environ, "PATH": "%s:%s" % (systemctl.parent, os.environ["PATH"])}
        runs = daemon_settings(unit, environment)
        process.kill()
        proxy.kill()
    assert runs == {
        "horaedb": {
            "user": tmp_path.group(),
            "install_dir": str(tmp_path),
            "server.http_port": "5440",
            "analytic.storage.object_store.type": "Local",
            "analytic.storage.object_store.data_dir": "/srv/a = b",
            "cluster_deployment.etcd_client.server_addrs": '["192.0.2.11:2379","192.0.2.12:2379",]',
            "cluster_deployment.etcd_client.root_path": "/horaedb",
        },
        "horaedb-shard-keeper": {"active": "yes", "install_dir": str(tmp_path), "state_dir": "/srv/keeper"},
        "horaedb-meta-proxy": {
            **{"active": "yes", "install_dir": str(tmp_path), "state_dir": "/srv/keeper"},
            "asks": '192.0.2.11:2379","192.0.2.12:2379",',
        },
    }


def test_a_stopped_daemons_configuration_counts_if_it_has_data(tmp_path: pathlib.Path) -> None:
    """A stopped cluster must not start with another name or directory, but a failed first deployment must be correctable."""
    unit = write(tmp_path / "horaedb.service", "[Service]\nEnvironmentFile=%s/environment\n" % (tmp_path / "generations" / "last"))
    write(tmp_path / "generations" / "last" / "horaedb.toml", '[analytic.wal]\ntype = "Local"\ndata_dir = "%s"\n' % (tmp_path / "da ta"))
    write(tmp_path / "generations" / "last" / "environment", 'HORAEDB_SERVER_ADDR="db1.example.com"\nTOKEN="canary"\n')
    assert daemon_settings(unit) == {}
    write(tmp_path / "da ta" / "0" / "1.sst", "rows")
    settings = daemon_settings(unit)["horaedb"]
    assert (settings["node.addr"], settings["analytic.wal.data_dir"]) == ("db1.example.com", str(tmp_path / "da ta"))


def test_a_members_configuration_does_not_inherit_the_units_last_section(tmp_path: pathlib.Path) -> None:
    """The unit has sections, and the member's file has none. With an inherited section, none of the member's settings would be found."""
    generation = tmp_path / "generations" / "last"
    unit = write(tmp_path / "horaemeta.service", "[Service]\nEnvironmentFile=%s/environment\n" % generation)
    write(generation / "horaemeta.service", "[Unit]\n[Service]\nStandardOutput=append:/srv/logs/horaemeta.log\n\n[Install]\nWantedBy=multi-user.target\n")
    write(generation / "horaemeta.toml", 'data-dir = "%s"\nhttp-port = 8080\n' % (tmp_path / "data"))
    write(tmp_path / "data" / "etcd" / "member", "metadata")
    settings = daemon_settings(unit)["horaemeta"]
    assert (settings["log_dir"], settings["data-dir"], settings["http-port"]) == ("/srv/logs", str(tmp_path / "data"), "8080")


def test_a_stopped_daemon_without_local_data_counts_once_it_was_ready(tmp_path: pathlib.Path) -> None:
    """A data node on remote storage that was stopped for a move must not be mistaken for a new node."""
    unit = write(tmp_path / "horaedb.service", "[Service]\nEnvironmentFile=%s/environment\n" % (tmp_path / "generations" / "last"))
    write(tmp_path / "generations" / "last" / "horaedb.toml", '[analytic.wal]\ntype = "Kafka"\n')
    # HoraeMeta has the same unit here, so the script reads its file too.
    write(tmp_path / "generations" / "last" / "horaemeta.toml", "")
    assert "horaedb" not in daemon_settings(unit)
    (tmp_path / "current").symlink_to("generations/last")
    assert "horaedb" in daemon_settings(unit)


def test_an_unreachable_host_finding_explains_when_limit_can_be_used() -> None:
    """The advice must not lead to another refusal: a new cluster needs all hosts, and a static cluster needs all data nodes."""
    [finding] = unreachable("meta3", "timed out")
    assert "--limit '!meta3'" in finding.change
    assert "first deployment" in finding.change


def test_a_node_keeps_its_former_port_until_it_is_restarted() -> None:
    runs = {"horaedb": {"server.http_port": "5439"}}
    nodes = with_former_places(good(), {"db1": RUNNING_CONFIGS["db1"], "db2": runs, "db3": {}}).nodes
    assert [(node.former_http_port, node.http.former) for node in nodes] == [(0, ""), (5439, "http://192.0.2.22:5439"), (0, "")]


NEW_PORTS = {"http-port": "8080", "client-urls": "http://0.0.0.0:2379,http://0.0.0.0:2389", "advertise-client-urls": "http://192.0.2.12:2379"}
FORMER_PORTS = {"http-port": "8079", "client-urls": "http://0.0.0.0:2389", "advertise-client-urls": "http://192.0.2.12:2389"}
USES_FORMER_PORT = {"cluster_deployment.etcd_client.server_addrs": '["192.0.2.11:2379", "192.0.2.12:2389"]'}
USES_NEW_PORT = {"cluster_deployment.etcd_client.server_addrs": '["192.0.2.11:2379", "192.0.2.12:2379", "192.0.2.12:23891"]'}
# The proxy's own port happens to equal the member's former port.
PROXIED = {"cluster_deployment.etcd_client.server_addrs": '["127.0.0.2:2389",]', "asks": '192.0.2.11:2379","192.0.2.12:2389",'}
PROXIED_NEW = {**PROXIED, "asks": '192.0.2.11:2379","192.0.2.12:2379",'}


@pytest.mark.parametrize(
    ("member", "nodes", "former"),
    [
        pytest.param({}, {"db1": USES_FORMER_PORT}, (0, ""), id="the member is stopped"),
        pytest.param(FORMER_PORTS, {"db1": USES_FORMER_PORT}, (8079, "http://192.0.2.12:2389"), id="the member runs with the former ports"),
        pytest.param(
            NEW_PORTS,
            {"db1": USES_FORMER_PORT, "db2": USES_NEW_PORT, "db3": USES_NEW_PORT},
            (0, "http://192.0.2.12:2389"),
            id="a data node has only the former port",
        ),
        pytest.param(NEW_PORTS, {"db1": USES_NEW_PORT, "db2": USES_NEW_PORT, "db3": {}}, (0, ""), id="no data node uses the former port"),
        pytest.param(NEW_PORTS, {"db1": USES_NEW_PORT, "db2": USES_NEW_PORT}, (0, "http://192.0.2.12:2389"), id="a data node is outside the run"),
        pytest.param(
            NEW_PORTS, {"db1": USES_NEW_PORT, "db2": PROXIED, "db3": USES_NEW_PORT}, (0, "http://192.0.2.12:2389"), id="a proxy has only the former port"
        ),
        pytest.param(NEW_PORTS, {"db1": PROXIED_NEW, "db2": PROXIED_NEW, "db3": USES_NEW_PORT}, (0, ""), id="no proxy uses the former port"),
    ],
)
def test_a_member_keeps_its_former_ports_while_they_may_be_used(member: dict[str, str], nodes: dict[str, dict[str, str]], former: tuple[int, str]) -> None:
    """Changing a member's port must not cut data nodes off from etcd, and the former port must be closed eventually."""
    runs = {host: {"horaedb": settings, "horaedb-meta-proxy": settings} for host, settings in nodes.items()}
    updated_member = with_former_places(good(), {**runs, "meta2": {"horaemeta": member}}).members[1]
    assert (updated_member.former_http_port, updated_member.former_client_url) == former


def test_the_member_id_is_read_from_the_head_of_etcds_wal(tmp_path: pathlib.Path) -> None:
    """The bytes are as etcd 3.4 wrote them. An unreadable log gives the id 0."""
    head = "0400000000000084 08041000 00000000 2000000000000000 080110ca99f5830d 1a16 08e98b92ddfefaa3effc01 1082d2c2f6f7cfa7dcd101"
    log = tmp_path / "wal" / "0000000000000000-0000000000000000.wal"
    log.parent.mkdir()
    log.write_bytes(bytes.fromhex(head.replace(" ", "")) + bytes(200))
    assert inspect_host([tmp_path / "etcd"], []).member_id == 0xFCDE8FD7EBA485E9
    log.write_bytes(b"\xff" * 200)
    assert inspect_host([tmp_path / "etcd"], []).member_id == 0
    log.write_bytes(b"")
    assert inspect_host([tmp_path / "etcd"], []).member_id == 0


def test_directories_of_running_daemons_are_normalised() -> None:
    """Otherwise a daemon that was started with a trailing slash in its directory seems to have moved."""
    lines = ['runs horaemeta data-dir="/var/lib//horaemeta/"', "runs horaemeta log_dir=/var/log/./horaemeta", 'runs horaemeta storage-root-path="/a/"']
    assert runs_of("\n".join(lines)) == {"horaemeta": {"data-dir": "/var/lib/horaemeta", "log_dir": "/var/log/horaemeta", "storage-root-path": "/a/"}}


@pytest.mark.parametrize("deployed", ["db1", "192.0.2.21"])
def test_a_node_with_ansible_ssh_host_keeps_its_deployed_address(deployed):
    topology = replace(good(), nodes=(replace(good().nodes[0], has_ssh_address=True),))
    assert with_former_places(topology, {"db1": {"horaedb": {"node.addr": deployed}}}).nodes[0].address == deployed
