"""After a failed switch, a daemon without a unit is started again under its own name."""

import os
import shutil
from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover import former_daemon, processes
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.former_daemon import FormerDaemon

from tests.support.cluster import until


@pytest.mark.parametrize("kind", ["file", "link", "link in PATH", "script"])
def test_a_restarted_daemon_is_recognised(kind, tmp_path, monkeypatch):
    monkeypatch.setattr(FormerDaemon, "_change_user", lambda _self: None)
    log, pipe = tmp_path / "log", tmp_path / "pipe"
    log.touch()
    os.mkfifo(pipe)
    former = FormerDaemon(str(os.getpid()), executable="/bin/sh", output=str(log), environment=["PATH=%s" % tmp_path])
    program, script = tmp_path / former.program, "read line <>%s" % pipe
    if kind == "script":
        program.write_text("#!/bin/sh\n" + script)
        program.chmod(0o755)
        former.command = ["/bin/sh", str(program)]
    elif kind == "file":
        former.executable, former.command = str(shutil.copy("/bin/sh", program)), ["./moved/" + program.name, "-c", script]
    else:
        program.symlink_to("/bin/sh")
        former.command = [str(program) if kind == "link" else program.name, "-c", script]
    writer = os.open(pipe, os.O_RDWR)
    try:
        former.start(SimpleNamespace(sleep=lambda _seconds: until(lambda: None if processes.running(former.program) else "no such process", 5)))
        assert len(processes.running(former.program)) == 1
    finally:
        os.write(writer, b"end\n")
        until(lambda: "it runs" if processes.running(former.program) else None, 5)
        os.close(writer)


def test_a_command_without_the_daemons_name_ends_with_a_remedy(tmp_path, monkeypatch):
    monkeypatch.setattr(FormerDaemon, "_change_user", lambda _self: None)
    monkeypatch.setattr(former_daemon, "START_TIMEOUT", 0)
    (tmp_path / "log").touch()
    former = FormerDaemon(str(os.getpid()), command=["renamed"], executable="/bin/true", output=str(tmp_path / "log"))
    with pytest.raises(processes.TakeoverRefused, match="Start it by hand"):
        former.start(SimpleNamespace(sleep=lambda _seconds: None))
