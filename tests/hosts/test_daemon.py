"""The module `daemon` on a real host: systemd, ssh, full disks, kills. It manages a tiny daemon whose behaviour depends on its configuration."""

from __future__ import annotations

import hashlib
import itertools
import json
import pathlib
import re
import time
from dataclasses import dataclass
from typing import Any

import pytest
from conftest import Host

from tests.support import playbook
from tests.support.kills import MODULES

HERE = pathlib.Path(__file__).resolve().parent / "daemon"
NUMBERS = itertools.count(1)


@dataclass
class Daemon:
    """A separate daemon for each test, so that no test has to clean up for the next one."""

    host: Host
    name: str
    port: int
    output: str = ""
    executions: int = 0

    @property
    def root(self) -> str:
        return "/opt/" + self.name

    def module_options(self, mode: str, **more: Any) -> dict[str, Any]:
        config = {"mode": mode, "port": self.port, "delay": more.pop("delay", 0), "password": more.pop("password", "not shown")}
        defaults: dict[str, Any] = {
            "name": self.name,
            "root": self.root,
            "user": "tinyd",
            "group": "tinyd",
            "binary": {"name": "tinyd", "src": str(HERE / "tinyd"), "version_command": ["--version"]},
            "configs": [{"name": "tinyd.toml", "content": "".join("%s = %s\n" % (k, json.dumps(v)) for k, v in config.items())}],
            "environment": {"GREETING": 'say "hi" to $HOME \\o/'},
            "unit": (HERE / "tinyd.service").read_text().replace("@name@", self.name),
            "files": [
                {"path": "/etc/tmpfiles.d/%s.conf" % self.name, "content": "d /var/log/tinyd 0750 root tinyd\n", "apply": "tmpfiles"},
                {"path": "/etc/sysusers.d/%s.conf" % self.name, "content": "u tinyd -\n", "apply": "sysusers"},
            ],
            "ready": {"kind": "tcp", "host": "127.0.0.1", "port": self.port},
            "ready_timeout": 8,
            "ports": [self.port],
            "space": 1 << 20,
            "log": "/var/log/tinyd/%s.log" % self.name,
        }
        return dict(defaults, **more)

    def run(self, mode: str = "ok", *arguments: str, variables: dict[str, Any] | None = None, kill_at: Any = None, **more: Any) -> Any:
        """Run the module and return its result, or None if it failed or was killed. `output` has the reason."""
        run = playbook.run(
            str(HERE / "converge.yml"),
            self.host.inventory,
            *arguments,
            variables=dict({"tiny": self.module_options(mode, **more)}, **(variables or {})),
            kill_at=kill_at,
            environment={"ANSIBLE_CALLBACK_RESULT_FORMAT": "json"},
            timeout=200,
        )
        self.output = run.output
        self.executions = sum(n for (_host, module), n in run.executions.items() if "daemon" in module)
        match = re.search(r'"msg": (".*RESULT .*")', run.output)
        return json.loads(json.loads(match.group(1)).split("RESULT ", 1)[1]) if match else None

    def fail(self, mode: str = "ok", *arguments: str, **more: Any) -> str:
        """Run the module, which must fail. Return the message on one line."""
        assert self.run(mode, *arguments, **more) is None, self.output
        return " ".join(self.output.replace("\\n", " ").split())

    def show(self, name: str) -> str:
        return self.host.shell("systemctl show --value --property=%s %s" % (name, self.name))

    @property
    def pid(self) -> str:
        return self.show("MainPID")

    @property
    def generations(self) -> list[str]:
        return self.host.shell("ls -A %s/generations" % self.root, check=False).split()


@pytest.fixture
def tiny(host: Host) -> Daemon:
    number = next(NUMBERS)
    return Daemon(host, "tiny%d" % number, 7000 + number)


def host_state(host: Host) -> str:
    return host.shell(
        "find /opt /etc /var/lib /run/systemd/system -xdev | sort | sha256sum; systemctl list-units --no-legend --plain --type=service"
    )


def test_a_fresh_host_is_deployed_and_a_second_run_changes_nothing(tiny: Daemon) -> None:
    before = host_state(tiny.host)
    predicted = tiny.run("ok", "--check", "--diff")
    assert predicted["changed"] and host_state(tiny.host) == before

    first = tiny.run()
    assert (first["started"], first["version"], first["steps"]) == (True, "tinyd 1.0", predicted["steps"])
    assert tiny.executions == 1
    assert first["running"] == first["current"] == first["generation"]
    environment = tiny.host.shell("tr '\\0' '\\n' < /proc/%s/environ" % tiny.pid)
    assert 'GREETING=say "hi" to $HOME \\o/' in environment, "systemd must read the value unchanged"
    assert tiny.host.shell("stat -c '%%a %%U %%G' %s %s/current/tinyd.toml" % (tiny.root, tiny.root)) == "751 root root\n640 root tinyd"
    assert tiny.show("UnitFileState") == "enabled"

    pid = tiny.pid
    again = tiny.run()
    assert (again["changed"], tiny.executions, tiny.pid) == (False, 0, pid)


DRIFTS = [
    "echo >> %(root)s/current/tinyd.toml",
    "chmod 666 %(root)s/current/tinyd.toml",
    "chown 1 %(root)s/current/environment",
    "chmod 755 %(root)s/generations",
    "touch %(root)s/current/tinyd",
    "echo '#' >> %(root)s/current/tinyd",
    "rm %(root)s/current/manifest.json",
    "rm %(root)s/current/environment",
    "rm %(root)s/outside.json",
    "rm %(root)s/current",
    "touch %(root)s/generations/.new-left-over",
    "echo >> /etc/systemd/system/%(name)s.service",
    "rm /etc/tmpfiles.d/%(name)s.conf",
    "chmod 600 /etc/sysusers.d/%(name)s.conf",
    "rm /etc/%(name)s.link",
    "systemctl disable %(name)s",
    "systemctl stop %(name)s",
]


def test_manual_changes_are_found_and_reverted(tiny: Daemon) -> None:
    """A shell command decides whether the module has to run. It must detect every change, and skip the module if nothing has changed."""
    options = {"state": "restarted", "links": [{"path": "/etc/%s.link" % tiny.name, "target": "@current@/tinyd.toml"}]}
    first = tiny.run(**options)
    for drift in DRIFTS:
        tiny.host.shell(drift % {"root": tiny.root, "name": tiny.name})
        repaired = tiny.run(**options)
        assert repaired and repaired["changed"] and tiny.executions, drift
    again = tiny.run(**options)
    assert tiny.executions == 0
    assert again == dict(first, changed=False, started=False, steps=[], before=first["after"]), "the result must be the same as the module's"


def test_a_change_in_progress_is_not_reported_as_complete(tiny: Daemon) -> None:
    """A module whose controller has died may still hold the lock, so the shell command that skips the module must check the lock."""
    tiny.run()
    holder = "holds-%s" % tiny.name
    # Hold the lock until a module is running, and a moment longer.
    held = "until pgrep %s; do sleep 0.1; done; sleep 1" % MODULES
    tiny.host.shell("systemd-run --quiet --collect --unit=%s flock %s/.lock sh -c '%s'" % (holder, tiny.root, held))
    wait_until(lambda: tiny.host.shell("flock --nonblock %s/.lock true || echo held" % tiny.root, check=False) == "held")
    assert tiny.run()["changed"] is False and tiny.executions == 1
    assert tiny.host.shell("systemctl is-active %s" % holder, check=False) == "inactive", "the module must wait for the lock"


def test_a_change_is_staged_and_takes_effect_with_state_restarted(tiny: Daemon) -> None:
    first = tiny.run()
    pid = tiny.pid
    staged = tiny.run(delay=0.2)
    assert (staged["changed"], staged["stale"], staged["running"], tiny.pid) == (True, True, first["generation"], pid)
    tiny.host.shell("kill -9 %s" % pid)
    wait_until(lambda: tiny.pid not in ("0", pid))
    assert tiny.run(delay=0.2)["running"] == first["generation"], "a crash must not start the staged generation"

    rolled = tiny.run(delay=0.2, state="restarted", min_age=4)
    assert (rolled["restarted"], rolled["stale"], rolled["previous"]) == (True, False, first["generation"])
    assert rolled["running"] == staged["generation"]
    again = tiny.run(delay=0.2, state="restarted")
    assert (again["changed"], tiny.executions) == (False, 0)
    started = float(tiny.show("ExecMainStartTimestampMonotonic")) / 1e6
    tiny.run(delay=0.2, state="restarted", force=True, min_age=4)
    assert float(tiny.show("ExecMainStartTimestampMonotonic")) / 1e6 >= started + 4


@pytest.mark.parametrize(("mode", "words", "ready_timeout"), [("crash", r"the process died ([3-9]|\d\d) times", 60), ("never", "connection refused", 4)])
def test_a_failed_restart_is_rolled_back_without_leaking_secrets(tiny: Daemon, mode: str, words: str, ready_timeout: int) -> None:
    first = tiny.run(password="canary-one")
    message = tiny.fail(mode, "-vvv", "--diff", state="restarted", password="canary-two", ready_timeout=ready_timeout)
    assert "canary" not in tiny.output
    assert re.search(words, message) and "is in place again and ready" in message and '"rolled_back": true' in message
    assert ("boom: this can't work" in message) is (mode == "crash")
    assert "exit status 3" in message or mode == "never"
    assert tiny.host.shell("readlink %s/current" % tiny.root).endswith(first["generation"])
    assert len(tiny.generations) == 2, "the failed generation must be kept"
    assert tiny.run(password="canary-one")["changed"] is False

    assert "canary" not in tiny.output and "canary" not in message
    assert "canary" in tiny.host.shell("cat /var/log/tinyd/%s.log" % tiny.name), "the daemon must have logged the secret"
    assert "canary" not in tiny.host.shell("journalctl --no-pager --all")


def test_a_first_start_that_fails_leaves_nothing_running(tiny: Daemon) -> None:
    message = tiny.fail("crash")
    assert "stopped and disabled" in message
    assert (tiny.show("ActiveState"), tiny.show("UnitFileState")) == ("inactive", "disabled")
    assert tiny.run()["started"]


def test_the_next_run_waits_for_the_module_of_a_killed_controller(tiny: Daemon) -> None:
    def while_it_waits_for_the_daemon(line: str) -> bool:
        if "TASK [Apply the desired state" in line:
            wait_until(lambda: tiny.pid != "0")
        return "TASK [Apply the desired state" in line

    assert tiny.run(delay=15, ready_timeout=40, kill_at=while_it_waits_for_the_daemon) is None
    assert "PLAY RECAP" not in tiny.output
    at_work = "kill -0 $(cut -d' ' -f2 %s/.lock) && echo yes" % tiny.root
    assert tiny.host.shell(at_work, check=False) == "yes", "the module must continue without its controller"
    after = tiny.run(delay=15, ready_timeout=40)
    assert (after["changed"], after["running"], after["current"]) == (False, after["generation"], after["generation"])


@pytest.mark.parametrize(
    "moment", ["/opt/%s/.lock", "/opt/%s/generations/.new-*", "/opt/%s/generations/[0-9a-f]*", "/etc/systemd/system/%s.service"]
)
def test_a_killed_module_is_completed_by_the_next_run(tiny: Daemon, moment: str) -> None:
    tiny.host.shell(
        """cat > /run/killer <<'END'
until ls -d %s; do :; done
until [ -n "$pid" ]; do pid=$(cut -d' ' -f2 %s/.lock); done
kill -9 $pid
END
systemd-run --quiet --property=RuntimeMaxSec=60 --unit=killer-%s sh /run/killer"""
        % (moment % tiny.name, tiny.root, tiny.name)
    )
    assert tiny.run() is None, "the module wasn't killed"
    result = tiny.run()
    assert result["running"] == result["current"] == result["generation"]
    assert tiny.run()["changed"] is False
    assert tiny.generations == [result["generation"]]


def test_edited_files_are_restored_without_restarting_the_daemon(tiny: Daemon) -> None:
    first = tiny.run()
    tiny.host.shell("echo 'mode = \"never\"' >> %s/current/tinyd.toml; rm /etc/sysusers.d/%s.conf" % (tiny.root, tiny.name))
    tiny.host.shell("sed -i s/RestartSec=1s/RestartSec=9s/ /etc/systemd/system/%s.service" % tiny.name)
    pid = tiny.pid
    repaired = tiny.run()
    assert (repaired["changed"], repaired["stale"], repaired["generation"], tiny.pid) == (True, True, first["generation"], pid)
    assert "never" not in tiny.host.shell("cat %s/current/tinyd.toml" % tiny.root)
    assert (tiny.show("RestartUSec"), tiny.show("NeedDaemonReload")) == ("1s", "no")
    assert tiny.run()["changed"] is False
    assert tiny.run(state="restarted")["stale"] is False


def test_a_full_disk_fails_the_run_and_leaves_no_partial_generation(tiny: Daemon, tmp_path: pathlib.Path) -> None:
    big = tmp_path / "tinyd"
    big.write_text((HERE / "tinyd").read_text() + "#" * (6 << 20))
    tiny.host.shell("mkdir %s && mount -t tmpfs -o size=4m tmpfs %s" % (tiny.root, tiny.root))
    first = tiny.run()
    binary = {"name": "tinyd", "src": str(big)}
    assert "/opt/%s has 4.0 MiB free, but 7.0 MiB are needed" % tiny.name in tiny.fail(binary=binary)
    tiny.host.shell("fallocate -l 3500k %s/filler" % tiny.root)
    half = tmp_path / "half"
    half.write_text((HERE / "tinyd").read_text() + "#" * (1 << 20))
    assert "No space left on device" in tiny.fail(binary={"name": "tinyd", "src": str(half)}, space=-(2 << 20))
    assert tiny.generations == [first["generation"]]
    tiny.host.shell("rm %s/filler" % tiny.root)
    assert tiny.run()["changed"] is False


def test_a_program_larger_than_the_home_of_the_ssh_user_is_installed(tiny: Daemon, tmp_path: pathlib.Path) -> None:
    big = tmp_path / "tinyd"
    big.write_text((HERE / "tinyd").read_text() + "#" * (2 << 20))
    tiny.host.shell("mount -t tmpfs -o size=1m,uid=ops home /home/ops")
    try:
        assert tiny.run(binary={"name": "tinyd", "src": str(big)}, variables={"ansible_user": "ops", "ansible_become": True})["started"]
    finally:
        tiny.host.shell("umount --lazy /home/ops")
    assert ".upload" not in tiny.host.shell("ls -A %s" % tiny.root)


def test_a_port_in_use_is_reported_with_its_process(tiny: Daemon) -> None:
    tiny.host.shell("systemd-run --quiet --unit=taker-%s python3 -m http.server %d" % (tiny.name, tiny.port))
    wait_until(lambda: tiny.host.shell("ss -Hltn sport = :%d" % tiny.port) != "")
    assert re.search(r"port %d is held by pid \d+ \(python3\): stop that process" % tiny.port, tiny.fail())
    assert tiny.host.shell("ls %s/generations" % tiny.root, check=False) == ""
    tiny.host.shell("systemctl stop taker-%s" % tiny.name)
    assert tiny.run()["started"]


NEWER_LIBC = '#!/bin/sh\necho "$0: libc.so.6: version \\`GLIBC_2.99\' not found" >&2\nexit 1\n'
NO_PROGRAM = "<html>404</html>\n"


def test_a_binary_that_cannot_run_is_refused_before_the_restart(tiny: Daemon, tmp_path: pathlib.Path) -> None:
    first = tiny.run()
    pid = tiny.pid
    for content, words in (
        (NEWER_LIBC, "built for a newer system (GLIBC_2.99)"),
        (NO_PROGRAM, "another architecture"),
    ):
        (tmp_path / "tinyd").write_text(content)
        message = tiny.fail(binary={"name": "tinyd", "src": str(tmp_path / "tinyd"), "version_command": ["--version"]}, state="restarted")
        assert words in message, message
        assert (tiny.generations, tiny.pid) == ([first["generation"]], pid)


def test_an_install_directory_mounted_noexec_gets_a_clear_error(tiny: Daemon) -> None:
    tiny.host.shell("mkdir %s && mount -t tmpfs -o size=4m,noexec tmpfs %s" % (tiny.root, tiny.root))
    assert "is mounted noexec" in tiny.fail()


def test_a_wrong_checksum_fails_before_the_module_runs(tiny: Daemon) -> None:
    before = host_state(tiny.host)
    message = tiny.fail(binary={"name": "tinyd", "src": str(HERE / "tinyd"), "checksum": "sha256:" + "0" * 64})
    assert "binary.checksum is sha256:000" in message and hashlib.sha256((HERE / "tinyd").read_bytes()).hexdigest() in message
    assert tiny.executions == 0 and host_state(tiny.host) == before


def test_a_binary_url_is_fetched_only_if_the_host_lacks_it(tiny: Daemon) -> None:
    sha256 = hashlib.sha256((HERE / "tinyd").read_bytes()).hexdigest()
    binary = {"name": "tinyd", "src": (HERE / "tinyd").as_uri(), "checksum": "sha256:" + sha256}
    assert tiny.run(binary=binary)["started"] and tiny.executions == 1
    assert tiny.run(binary=dict(binary, src="http://127.0.0.1:1/gone"))["changed"] is False, "an installed binary must not be fetched again"


def test_a_sudo_user_needs_become_and_the_correct_password(tiny: Daemon) -> None:
    before = host_state(tiny.host)
    sudo_variables = {"ansible_user": "ops-password", "ansible_become": True}
    assert "password" in tiny.fail(variables=dict(sudo_variables, ansible_become_password="wrong")).lower().replace("ops-password", "")
    assert host_state(tiny.host) == before
    assert "set become to true" in tiny.fail(variables={"ansible_user": "ops-password"})
    result = tiny.run(variables=dict(sudo_variables, ansible_become_password="lab-password"))
    assert result["started"] and tiny.executions == 1
    assert tiny.host.shell("ls -A ~ops-password/.ansible/tmp") == "", "uploaded files must be removed"


def test_a_packaged_program_is_deployed_and_its_configuration_is_checked(tiny: Daemon) -> None:
    def haproxy_options(config: str, **more: Any) -> dict[str, Any]:
        unit = "[Service]\nType=notify\nEnvironment=HORAE_GENERATION=@generation@\nExecStart=/usr/sbin/haproxy -Ws -f @dir@/haproxy.cfg\n"
        return dict(
            binary=None,
            executable="/usr/sbin/haproxy",
            packages=[{"name": "haproxy", "provides": "/usr/sbin/haproxy"}],
            unit=unit + "Restart=always\n[Install]\nWantedBy=multi-user.target\n",
            configs=[{"name": "haproxy.cfg", "content": config}],
            checks=[["/usr/sbin/haproxy", "-c", "-f", "@dir@/haproxy.cfg"]],
            log=None,
            **more,
        )

    config = "defaults\n timeout client 1s\n timeout server 1s\n timeout connect 1s\nlisten x\n mode tcp\n bind 127.0.0.1:%d\n" % tiny.port
    first = tiny.run(**haproxy_options(config))
    assert first and first["started"] and tiny.executions == 1, tiny.output
    assert "unknown keyword 'nonsense'" in tiny.fail(**haproxy_options(config + " nonsense\n"))
    assert tiny.run(**haproxy_options(config))["changed"] is False
    assert tiny.run(**haproxy_options(config + " maxconn 100\n", state="restarted"))["restarted"]


def test_stopping_and_removing_are_idempotent_and_removal_cleans_up(tiny: Daemon) -> None:
    before = tiny.host.shell("find /opt /etc -xdev | grep -v systemd | sort")
    tiny.run(links=[{"path": "/etc/%s/tinyd.toml" % tiny.name, "target": "@current@/tinyd.toml"}])
    assert "mode" in tiny.host.shell("cat /etc/%s/tinyd.toml" % tiny.name)
    assert tiny.run(state="stopped")["changed"] and tiny.show("ActiveState") == "inactive"
    assert tiny.run(state="stopped")["changed"] is False
    assert tiny.run("ok", "--check", state="absent")["changed"]
    assert tiny.run(state="absent", files=[])["changed"]
    assert (tiny.run(state="absent")["changed"], tiny.executions) == (False, 1)
    assert tiny.host.shell("find /opt /etc -xdev | grep -v systemd | sort") == before
    assert tiny.show("LoadState") == "not-found"


def wait_until(condition: Any, seconds: float = 15) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)
