"""A daemon is refused if its stop would lose data, or if something would start it again."""

import os
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures import examine_former, take_over
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover import processes, starters
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.former_daemon import FormerDaemon
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import Container, Process, TakeoverRefused

PID = 4000000
STATUS = "Name: %s\nState: S\nPPid: %d\nUid: 0\nGid: 0\nNSpid: %s\n"


class Host:
    """Has no container engine. properties: the properties of every unit."""

    def __init__(self, **properties):
        self._properties = properties

    def run(self, command, _limit=0):
        values = [self._properties.get(word.partition("--property=")[2], "") for word in command]
        return SimpleNamespace(rc=0, out="".join(values), output="")


@pytest.fixture
def process(monkeypatch, tmp_path):
    """Return a function that makes the daemon's process."""

    def make(parent="", cgroup="/system.slice/ssh.service", pids="7"):
        files = {
            "/proc/%d/status" % PID: STATUS % ("horaedb-server", PID + 1 if parent else 1, pids),
            "/proc/%d/status" % (PID + 1): STATUS % (parent, 1, "6"),
            "/proc/%d/cgroup" % PID: "0::" + cgroup,
        }
        monkeypatch.setattr(processes, "read_text", lambda path: files.get(path, ""))
        return Process(PID)

    monkeypatch.setattr(starters, "UNITS", str(tmp_path))
    monkeypatch.setattr(starters, "BOOT_FILES", ())
    return make


def test_the_unit_of_the_login_is_not_disabled(process):
    assert FormerDaemon.examine(Host(ExecStart="/usr/sbin/sshd"), "horaedb", process("bash"), None).describe_starters() == []


@pytest.mark.parametrize(
    ("origin", "properties", "starter"),
    [
        ({"parent": "supervisord"}, {}, "supervisord"),
        ({"cgroup": "/user.slice/user@1000.service/app.slice/db.service"}, {}, "db.service"),
        ({"cgroup": "/system.slice/quadlet.service"}, {"ExecStart": "horaedb-server", "UnitFileState": "generated"}, "quadlet.service"),
    ],
)
def test_a_starter_that_cannot_be_disabled(process, origin, properties, starter):
    with pytest.raises(TakeoverRefused, match="is started by " + starter):
        FormerDaemon.examine(Host(**properties), "horaedb", process(**origin), None)


def test_one_unit_for_both_daemons(process, monkeypatch):
    daemon = process(cgroup="/system.slice/both.service")
    monkeypatch.setattr(processes, "running", lambda _program: [daemon])
    with pytest.raises(TakeoverRefused, match="both.service runs both daemons"):
        FormerDaemon.examine(Host(ExecStart="horaedb-server", ActiveState="active"), "horaedb", daemon, None)


def test_dynamic_topology():
    with pytest.raises(TakeoverRefused, match="horaemeta_topology_type is dynamic"):
        take_over.check_takeover(SimpleNamespace(topology=SimpleNamespace(static=False)), {}, False, {})


def test_a_daemon_that_does_not_answer(monkeypatch):
    monkeypatch.setattr(take_over, "Repair", MagicMock())
    monkeypatch.setattr(take_over.checks, "member_problems", lambda *_arguments: [])
    monkeypatch.setattr(take_over.checks, "node_problems", lambda *_arguments: ["db1 doesn't answer"])
    with pytest.raises(TakeoverRefused, match="db1 doesn't answer. A takeover needs every daemon"):
        take_over.check_takeover(MagicMock(), {}, False, {})


def test_a_former_daemon_that_is_started_again(monkeypatch, tmp_path):
    context, record = MagicMock(), MagicMock(is_switching=False)
    monkeypatch.setattr(take_over.places, "LOCK", str(tmp_path / "lock"))
    monkeypatch.setattr(take_over.Record, "load", lambda *_arguments: record)
    monkeypatch.setattr(processes, "running", lambda _program: [Process])
    for name in ("Repair", "copy_the_rest", "move_leadership_away"):
        monkeypatch.setattr(take_over, name, MagicMock())
    monkeypatch.setattr(take_over, "is_managed", lambda *_arguments: False)
    context.topology.members = ["meta1", "meta2"]
    with pytest.raises(take_over.ProcedureFailed, match="an unknown program has started"):
        take_over.take_over_member(context, [], 60, False, [])
    context.horaemeta.start.assert_not_called()
    record.undo_switch.assert_called_once()


def test_a_container_of_an_unknown_engine(process):
    with pytest.raises(TakeoverRefused, match="neither docker nor podman"):
        processes.container_of(Host(), process(pids="7 1"))


def test_a_layer_without_the_data(tmp_path):
    (tmp_path / "1.sst").touch()
    container = Container("docker", {"Name": "/db", "GraphDriver": {"Data": {"UpperDir": str(tmp_path / "layer")}}})
    with pytest.raises(TakeoverRefused, match="can't be read from the host"):
        container.own_path(Host(), Process(os.getpid()), str(tmp_path))


@pytest.mark.parametrize(
    ("mount_type", "is_removed", "words"),
    [("volume", True, "may be removed when it stops"), ("bind", True, "doesn't exist"), ("volume", False, "doesn't exist")],
)
def test_data_that_is_removed_or_missing(process, monkeypatch, tmp_path, mount_type, is_removed, words):
    mounts = [{"Type": mount_type, "Destination": "/data", "Source": str(tmp_path / "missing")}]
    container, daemon = Container("docker", {"Id": "1", "Name": "/db", "HostConfig": {"AutoRemove": is_removed}, "Mounts": mounts}), process()
    monkeypatch.setattr(processes, "running", lambda program: [daemon] * (program == "horaedb-server"))
    monkeypatch.setattr(processes, "container_of", lambda *_arguments: container)
    with pytest.raises(TakeoverRefused, match=words):
        examine_former.examine_former(SimpleNamespace(machine=Host()), "horaedb", {"analytic.wal.data_dir": "/data"})


@pytest.mark.parametrize(
    ("command", "choices", "is_disabled"),
    [
        ("prometheus --config.file=%s", {}, False),
        ("prometheus --config.file=%s", {"include": ["other.service"]}, True),
        ("horaedb-server -c %s", {}, True),
        ("horaedb-server -c %s", {"exclude": ["other.service"]}, False),
    ],
)
def test_a_unit_without_the_process_is_never_stopped(process, tmp_path, command, choices, is_disabled):
    (tmp_path / "other.service").touch()
    (tmp_path / "config").write_text("- job_name: horaedb-server\n")
    host = Host(ExecStart="{ path=/bin/x ; argv[]=%s ; ignore_errors=no }" % (command % (tmp_path / "config")), ActiveState="active")
    former = FormerDaemon.examine(host, "horaedb", process(cgroup="/user.slice"), None, **choices)
    assert (former.active, former.units, former.suspects) == ([], ["other.service"] * is_disabled, ["other.service"] * (not is_disabled))


def test_the_unit_of_the_process_cannot_be_excluded(process):
    with pytest.raises(TakeoverRefused, match="horaedb_takeover_exclude"):
        FormerDaemon.examine(Host(MainPID=str(PID)), "horaedb", process(cgroup="/db.service"), None, exclude=["db.service"])


def test_one_compose_unit_for_both_daemons(process, monkeypatch, tmp_path):
    (tmp_path / "stack.service").touch()
    (tmp_path / "stack.yml").write_text("image: apache/horaemeta-server:2.1.0\nimage: apache/horaedb-server:2.1.0\n")
    daemon = process(cgroup="/docker-1.scope")
    container = Container("docker", {"Id": "1", "Name": "/db", "HostConfig": {}, "Config": {"Labels": {"com.docker.compose.project": "stack"}}})
    monkeypatch.setattr(processes, "running", lambda _program: [daemon])
    with pytest.raises(TakeoverRefused, match="stack.service runs both daemons"):
        FormerDaemon.examine(Host(ExecStart="docker compose -f %s/stack.yml up" % tmp_path, ActiveState="active"), "horaemeta", daemon, container)


def test_podman_behind_the_command_docker_is_podman(process):
    host = SimpleNamespace(run=lambda _command: SimpleNamespace(out='[{"State": {"Pid": %d}}]' % PID))
    assert processes.container_of(host, process()).engine == "podman"


def test_a_folder_of_another_daemon_in_the_data_directory(process, monkeypatch, tmp_path):
    (tmp_path / "etcd").mkdir()
    daemon = process()
    monkeypatch.setattr(processes, "running", lambda _program: [daemon])
    with pytest.raises(TakeoverRefused, match="etcd is in the data directory"):
        examine_former.examine_former(SimpleNamespace(machine=Host()), "horaedb", {"analytic.wal.data_dir": str(tmp_path)})


def test_a_data_directory_with_other_files(tmp_path):
    (tmp_path / "orders.db").touch()
    with pytest.raises(TakeoverRefused, match="on db1 also contains orders"):
        take_over.check_directories(SimpleNamespace(host="db1", data_dirs=[str(tmp_path)]), [], ["horaedb"])
