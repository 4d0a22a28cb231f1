"""Only commands that start the daemon are disabled, and they can be restored."""

import subprocess

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover import starters
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import Container, TakeoverRefused

PATTERN = starters.start_pattern("horaedb-server", ["db", "my-horaedb.service"])


@pytest.mark.parametrize(
    ("command", "starts"),
    [
        ("@reboot root nohup /usr/bin/horaedb-server --config x &", True),
        ("docker start db", True),
        ("docker run \\\n --name db image", True),
        ("systemctl restart my-horaedb", True),
        ("docker start db2", False),
        ("docker exec db backup", False),
        ("find /var/log/horaedb-server.log -delete", False),
        ("tar cf /backup.tar /opt/horaedb-server/data", False),
        ("# horaedb-server", False),
    ],
)
def test_commands(command, starts):
    assert starters.starts(command, PATTERN) == starts


def test_a_script_is_read(tmp_path):
    (tmp_path / "start.sh").write_text("while true; do ./horaedb-server; done\n")
    (tmp_path / "nohup.out").write_text("horaedb-server has started\n")
    assert starters.starts("cd %s && ./start.sh" % tmp_path, PATTERN)
    assert not starters.starts("gzip %s/nohup.out" % tmp_path, PATTERN)


def test_rc_local_stays_valid_and_is_restored(tmp_path, monkeypatch):
    file = tmp_path / "rc.local"
    text = "#!/bin/sh\nif true; then\n  horaedb-server \\\n    --config x\nfi\necho other\n"
    file.write_text(text)
    file.chmod(0o755)
    monkeypatch.setattr(starters, "BOOT_FILES", [str(file)])
    [(path, line)] = starters.find_lines(PATTERN)
    starters.switch_line(path, line, "horaedb", is_on=False)
    result = subprocess.run([file], capture_output=True, text=True, check=True)
    assert (result.stdout, result.stderr, starters.find_lines(PATTERN)) == ("other\n", "", [])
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
