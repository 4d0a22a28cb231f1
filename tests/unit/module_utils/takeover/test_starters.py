"""Only commands that start the daemon are disabled, and they can be restored."""

import subprocess
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover import starters
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.commands import Command
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import Container, TakeoverRefused

PROGRAM = "horaedb-server"


def starting_lines():
    return [(line.file, line.text) for line in starters.boot_lines() if line.command.starts(PROGRAM)]


@pytest.mark.parametrize(
    ("command", "starts"),
    [
        ("nohup /usr/bin/horaedb-server --config x &", True),
        ("docker start db", True),
        ("docker run \\\n --name db image", True),
        ("systemctl restart my-horaedb", True),
        ("su - horae -c 'cd /srv; A=1 exec ./horaedb-server'", True),
        ('BIN=/srv/horaedb-server; "$BIN" -c x', True),
        ("pgrep horaedb-server || flock -n /run/lock/x horaedb-server", True),
        ("docker run -d apache/horaedb-server:2.1.0", True),
        ("pgrep horaedb-server && backup", False),
        ("sudo -u horae grep horaedb-server /proc/1/comm", False),
        ("horaedb-server -V", False),
        ("docker start db2", False),
        ("docker exec db backup", False),
        ("find /var/log/horaedb-server.log -delete", False),
        ("tar cf /backup.tar /opt/horaedb-server/data", False),
        ("# horaedb-server", False),
    ],
)
def test_commands(command, starts):
    assert Command(command).starts(PROGRAM, ["db", "my-horaedb.service"]) == starts


@pytest.mark.parametrize(
    ("command", "starts"),
    [*((text, True) for text in ("~/start.sh", "$HOME/start.sh", "./start.sh", "cd /; sh ${HOME}/start.sh")), ("cp ~/start.sh /backup", False)],
)
@pytest.mark.parametrize(("file", "prefix"), [("spool/ann", "@reboot"), ("cron.d/db", "*/5 * * * * ann")])
def test_cron_runs_a_script_in_the_home_of_its_user(tmp_path, monkeypatch, command, starts, file, prefix):
    (tmp_path / "start.sh").write_text("while true; do ./horaedb-server; done\n")
    (tmp_path / "start.sh").chmod(0o755)
    (tmp_path / file).parent.mkdir()
    (tmp_path / file).write_text("MAILTO=ann\n%s %s\n" % (prefix, command))
    monkeypatch.setattr(starters, "BOOT_FILES", [str(tmp_path / file)])
    monkeypatch.setattr("pwd.getpwnam", lambda user: SimpleNamespace(pw_dir=str(tmp_path) if user == "ann" else "/"))
    assert bool(starting_lines()) == starts


def test_rc_local_stays_valid_and_is_restored(tmp_path, monkeypatch):
    file = tmp_path / "rc.local"
    text = "#!/bin/sh\nif true; then\n  horaedb-server \\\n    --config x\nfi\necho other\n"
    file.write_text(text)
    file.chmod(0o755)
    monkeypatch.setattr(starters, "BOOT_FILES", [str(file)])
    [(path, line)] = starting_lines()
    starters.switch_line(path, line, "horaedb", is_on=False)
    result = subprocess.run([file], capture_output=True, text=True, check=True)
    assert (result.stdout, result.stderr, starting_lines()) == ("other\n", "", [])
    starters.switch_line(path, line, "horaemeta", is_on=True)
    assert file.read_text() != text
    starters.switch_line(path, line, "horaedb", is_on=True)
    assert file.read_text() == text


def test_the_deepest_mount_has_the_data():
    container = Container("docker", {"Mounts": [{"Destination": "/data", "Source": "/a"}, {"Destination": "/data/db", "Source": "/b"}]})
    assert [container.mounted_path(path) for path in ("/data/db/wal", "/data/db2", "/database")] == ["/b/wal", "/a/db2", ""]


def test_a_port_under_another_number_is_refused():
    container = Container("docker", {"Name": "/db", "HostConfig": {"PortBindings": {"8831/tcp": [{"HostPort": "8831"}], "5440/tcp": [{"HostPort": "80"}]}}})
    with pytest.raises(TakeoverRefused, match="db publishes port 5440/tcp as 80"):
        container.refuse_other_ports()
