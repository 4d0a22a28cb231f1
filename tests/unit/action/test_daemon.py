"""The daemon action plugin and module, which wrap the transaction: transfers, number of executions and secrets in results."""

from __future__ import annotations

import gzip
import hashlib
import json
import os
import pathlib
import select
import subprocess
import sys
from types import SimpleNamespace
from typing import Any, Dict, List

import pytest
from ansible.errors import AnsibleError
from ansible.module_utils.testing import patch_module_args
from ansible_collections.horaedb.cluster.plugins.action.daemon import ActionModule
from ansible_collections.horaedb.cluster.plugins.module_utils.service import run as service_run
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.modules import daemon
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts import compression
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.upload import Upload
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output

from tests.support.oci import docker_archive

UNCHANGED = {"changed": False, "steps": [], "invocation": {"module_args": {"configs": "canary"}}}
NEEDS_BINARY = {"needs": ["binary"], "packages": []}
NEEDS_PACKAGE = {"needs": ["packages"], "packages": ["x"]}
PACKAGED = {"executable": "/usr/sbin/x", "packages": [{"name": "x", "provides": "/usr/sbin/x"}]}


class FakeConnection:
    _shell = SimpleNamespace(tmpdir=None, join_path=os.path.join)
    ssh_args = None

    def get_option(self, name):
        if self.ssh_args is None:
            raise KeyError(name)
        return self.ssh_args


class FakeTask:
    action = "horaedb.cluster.daemon"
    async_val = 0
    check_mode = False
    diff = False

    def __init__(self, args: Dict[str, Any]) -> None:
        self.args = args

    def copy(self) -> FakeTask:
        return FakeTask(dict(self.args))


class FakeHostAction(ActionModule):
    """The action plugin with a fake host that returns `module_results` in order."""

    inspection = ""
    # Device, free blocks and block size of Ansible's temporary folder and of the install directory.
    free_space = "1 1000000 4096\n1 1000000 4096"

    def __init__(self, args: Dict[str, Any], module_results: List[Dict[str, Any]], packages: Any = None) -> None:
        self._task = FakeTask({"root": "/opt/tiny", **args})
        self._connection = FakeConnection()
        self._play_context = self._loader = None
        self._templar = SimpleNamespace(template=lambda value: value)
        self._shared_loader_obj = packages
        self.module_results = module_results
        self.executed: List[Dict[str, Any]] = []
        self.task_vars: List[Dict[str, Any]] = []
        self.transfers: List[str] = []
        self.commands: List[str] = []

    def _remote_file_exists(self, path: str) -> bool:
        return path in self._shared_loader_obj.provided

    def _low_level_execute_command(self, command: str, **_options: Any) -> Dict[str, Any]:
        self.commands.append(command)
        return {"stdout": "%s\n%s\n%s\n" % (output.BEGIN, self.free_space if "dirname" in command else self.inspection, output.END)}

    def _execute_module(self, module_args: Dict[str, Any], task_vars: Dict[str, Any], **_options: Any) -> Dict[str, Any]:
        self.executed.append(dict(module_args))
        self.task_vars.append(task_vars)
        return dict(self.module_results[len(self.executed) - 1])

    def _find_needle(self, _folder: str, name: str) -> str:
        return name

    def _make_tmp_path(self) -> str:
        return "/tmp/ansible"

    def _transfer_file(self, local: str, remote: str) -> None:
        self.transfers.append("%s -> %s" % (local, remote))

    def _fixup_perms2(self, _paths: Any) -> None:
        pass


class FakeInstaller:
    """A fake of Ansible's loader and ansible.builtin.package. The first `failures` attempts fail. `provides`: package -> its path."""

    changed = True

    def __init__(self, failures: int, **provides: str) -> None:
        self.action_loader = self
        self.failures = failures
        self.provides = provides
        self.provided: List[str] = []
        self.requests: List[Dict[str, Any]] = []

    def get(self, name: str, task: FakeTask, **_options: Any) -> FakeInstaller:
        assert name == "ansible.builtin.package"
        self.requests.append(task.args)
        self.provided.append(self.provides.get(task.args["name"], ""))
        return self

    def run(self, **_options: Any) -> Dict[str, Any]:
        return {"failed": len(self.requests) <= self.failures, "changed": self.changed, "msg": "No package matching"}


@pytest.fixture(autouse=True)
def isolated_cache(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))


@pytest.fixture
def program(tmp_path):
    path = tmp_path / "tinyd"
    path.write_text("program")
    return path


def test_a_run_without_changes_executes_the_module_once(program):
    action = FakeHostAction({"binary": {"name": "tinyd", "src": str(program)}}, [UNCHANGED])
    assert action.run(task_vars={}) == {"changed": False, "steps": []}
    assert len(action.executed) == 1 and action.transfers == []
    sha256 = hashlib.sha256(b"program").hexdigest()
    assert action.executed[0]["binary"] == {"name": "tinyd", "src": str(program), "checksum": "sha256:" + sha256, "size": 7}


def test_a_binary_is_sent_only_when_the_host_needs_it(program):
    action = FakeHostAction({"binary": {"name": "tinyd", "src": str(program)}}, [NEEDS_BINARY, dict(UNCHANGED, changed=True)])
    assert action.run(task_vars={})["changed"] is True
    assert action.transfers == ["%s -> /tmp/ansible/binary" % program]
    assert [call["binary"].get("path") for call in action.executed] == [None, "/tmp/ansible/binary"]


@pytest.mark.parametrize(
    ("ssh_args", "name"),
    [("-C -o ControlMaster=auto", "binary.gz"), ("-o compression=yes", "binary.gz"), ("-o ControlPath=/tmp/x-C", "binary"), ("", "binary")],
)
def test_a_binary_is_compressed_only_if_ssh_would_compress_it(monkeypatch, program, ssh_args, name):
    monkeypatch.setattr(FakeConnection, "ssh_args", ssh_args)
    action = FakeHostAction({"binary": {"name": "tinyd", "src": str(program)}}, [NEEDS_BINARY, UNCHANGED])
    action.run(task_vars={})
    local, remote = action.transfers[0].split(" -> ")
    content = pathlib.Path(local).read_bytes()
    assert (gzip.decompress(content) if name.endswith(".gz") else content) == b"program"
    assert (remote, action.executed[1]["binary"]["path"], action.executed[1]["binary"]["size"]) == ("/tmp/ansible/" + name, remote, 7)


def test_a_binary_of_several_parts_is_compressed_once(monkeypatch, program, tmp_path):
    monkeypatch.setattr(compression, "_PART", 2)
    monkeypatch.setattr(compression.constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    archive = compression.compress_once(program, "digest")
    program.unlink()
    assert compression.compress_once(program, "digest") == archive
    assert gzip.decompress(archive.read_bytes()) == b"program"


def new_host(program: pathlib.Path, free_space: str, module_results: List[Dict[str, Any]]) -> FakeHostAction:
    """Return the action for a new host. The program has 7 bytes, and 10 bytes must stay free."""
    options = {"name": "tiny", "user": "t", "group": "t", "unit": "Environment=HORAE_GENERATION=@generation@\n", "space": 10}
    action = FakeHostAction({**options, "binary": {"name": "tinyd", "src": str(program)}}, module_results)
    action.inspection, action.free_space = "room 100 1\nover", free_space
    return action


@pytest.mark.parametrize(
    ("check_mode", "free_space", "is_sent"),
    [
        (False, "1 24 1\n1 24 1", True),
        (False, "1 17 1\n2 17 1", True),
        (False, "1 23 1\n1 23 1", False),
        (False, "1 16 1\n2 99 1", False),
        (False, "1 99 1\n2 16 1", False),
        (True, "1 24 1\n1 24 1", False),
    ],
)
def test_a_new_host_with_enough_space_gets_the_program_in_advance(program, check_mode, free_space, is_sent):
    """This saves a second module execution per host in a first deployment. It must not fill a disk or happen in check mode."""
    action = new_host(program, free_space, [UNCHANGED])
    action._task.check_mode = check_mode
    assert not action.run(task_vars={}).get("failed")
    assert len(action.executed) == 1
    assert action.transfers == (["%s -> /tmp/ansible/binary" % program] if is_sent else [])


@pytest.mark.parametrize("result", [UNCHANGED, dict(UNCHANGED, failed=True)])
def test_a_program_bypasses_a_small_home(program, result):
    action = new_host(program, "1 16 1\n2 24 1", [NEEDS_BINARY, result])
    action.run(task_vars={})
    assert action.transfers == ["%s -> /opt/tiny/.upload/binary" % program]
    assert action.executed[1]["binary"]["path"] == "/opt/tiny/.upload/binary"
    assert action.commands[-1] == output.framed("rm -rf /opt/tiny/.upload")


@pytest.mark.parametrize("free_space", ["1 16 1\n2 23 1", "1 23 1\n1 23 1"])
def test_a_program_without_space_for_its_upload_is_not_sent(program, free_space):
    action = new_host(program, free_space, [NEEDS_BINARY])
    result = action.run(task_vars={})
    assert result["failed"] and result["msg"].startswith("/opt/tiny has 0.0 MiB free") and action.transfers == []


def test_a_failed_upload_names_the_variable_for_another_folder(monkeypatch, program):
    def fail(*_paths):
        raise AnsibleError("Disk quota exceeded")

    action = new_host(program, FakeHostAction.free_space, [])
    monkeypatch.setattr(action, "_transfer_file", fail)
    assert "Set ansible_remote_tmp" in action.run(task_vars={})["msg"]


def test_the_upload_scripts_run_in_a_shell(tmp_path):
    def shell(script):
        return subprocess.run(["/bin/sh", "-c", script], capture_output=True, text=True, check=True).stdout

    upload = Upload(str(tmp_path), str(tmp_path / "o p t" / "tiny"), 1)
    assert upload.folder(shell(upload.measure_script()), 1, 1) == str(tmp_path)
    folder = pathlib.Path(upload.fallback)
    (folder / "from a killed run").mkdir(parents=True)
    shell(upload.create_script())
    assert list(folder.iterdir()) == [] and [path.stat().st_mode & 0o777 for path in (folder, folder.parent)] == [0o700, 0o751]
    shell(upload.remove_script())
    assert not folder.exists()


PINNED_IMAGE = "registry.example.com/tiny@sha256:" + "a" * 64


def image_option(**overrides: Any) -> Dict[str, Any]:
    return {"engine": "podman", "src": "docker://" + PINNED_IMAGE, "program": "/usr/bin/tinyd", "hint": "Set tiny_binary.", **overrides}


def test_an_image_is_named_by_its_digest_and_its_engine_is_a_package():
    action = FakeHostAction({"image": image_option()}, [UNCHANGED])
    assert action.run(task_vars={}) == {"changed": False, "steps": []}
    (module_args,) = action.executed
    assert module_args["image"]["reference"] == PINNED_IMAGE and not module_args["image"].get("archive")
    assert {"name": "podman", "provides": "/usr/bin/podman"} in module_args["packages"]


def test_an_image_archive_is_sent_only_when_the_host_needs_it(tmp_path):
    path, (identity,) = docker_archive(tmp_path, "v1")
    option = image_option(src="docker-archive:%s" % path)
    action = FakeHostAction({"image": option}, [UNCHANGED])
    action.run(task_vars={})
    assert action.transfers == [] and action.executed[0]["image"]["reference"] == identity
    action = FakeHostAction({"image": option}, [{"needs": ["image"], "packages": []}, dict(UNCHANGED, changed=True)])
    assert action.run(task_vars={})["changed"] is True
    assert action.transfers == ["%s -> /tmp/ansible/binary" % path]
    assert [call["image"].get("path") for call in action.executed] == [None, "/tmp/ansible/binary"]


@pytest.mark.parametrize("archived", [False, True])
def test_the_registry_login_is_passed_only_for_registry_images(tmp_path, archived):
    option = image_option(src="docker-archive:%s" % docker_archive(tmp_path, "v1")[0]) if archived else image_option()
    action = FakeHostAction({"image": option}, [UNCHANGED])
    action.run(
        task_vars={"horaedb_cluster_registry_username": "me", "horaedb_cluster_registry_password": "canary", "horaedb_cluster_registry_tls_verify": False}
    )
    image_args = action.executed[0]["image"]
    assert ("canary" in json.dumps(image_args)) is not archived
    assert image_args.get("tls_verify") is (None if archived else False)


def test_an_invalid_image_fails_on_the_controller_and_names_its_variable():
    action = FakeHostAction({"image": image_option(src="docker://registry.example.com/tiny:latest")}, [])
    result = action.run(task_vars={})
    assert result["failed"] and "has no digest" in result["msg"] and result["msg"].endswith("Set tiny_binary.")


def test_module_options_appear_in_neither_syslog_nor_the_result(program):
    action = FakeHostAction({"binary": {"name": "tinyd", "src": str(program)}}, [dict(UNCHANGED, failed=True, msg="no")])
    result = action.run(task_vars={"a": 1})
    assert "canary" not in json.dumps(result) and "invocation" not in result
    assert action.task_vars == [{"a": 1, "ansible_no_target_syslog": True}]


@pytest.mark.parametrize("failures", [0, 1])
def test_the_package_cache_is_updated_only_after_a_failed_installation(failures):
    installer = FakeInstaller(failures)
    action = FakeHostAction(PACKAGED, [NEEDS_PACKAGE, UNCHANGED], installer)
    result = action.run(task_vars={})
    assert (result["changed"], result["steps"]) == (True, ["install package x"])
    install_args: Dict[str, Any] = {"name": "x", "state": "present"}
    assert installer.requests == [install_args, dict(install_args, update_cache=True)][: failures + 1]


@pytest.mark.parametrize(("provider", "installed"), [("docker", ["docker"]), ("docker_cli", ["docker", "docker_cli"])])
def test_a_package_is_skipped_if_another_package_provided_its_path(provider, installed):
    """Debian 13 needs a separate package for the docker client, and Debian 12 doesn't have that package."""
    packages = [{"name": name, "provides": "/usr/bin/docker"} for name in ("docker", "docker_cli")]
    installer = FakeInstaller(0, **{provider: "/usr/bin/docker"})
    action = FakeHostAction({"executable": "/usr/sbin/x", "packages": packages}, [{"needs": ["packages"], "packages": ["docker"]}, UNCHANGED], installer)
    action.run(task_vars={})
    assert [task["name"] for task in installer.requests] == installed


@pytest.mark.parametrize("is_new_package", [True, False])
def test_an_unused_service_is_disabled_only_if_its_package_is_new(is_new_package):
    args = {"executable": "/opt/x", "packages": [{"name": "x", "provides": "/opt/x", "unused_service": "x.service"}]}
    installer = FakeInstaller(0)
    installer.changed = is_new_package
    action = FakeHostAction(args, [NEEDS_PACKAGE, UNCHANGED], installer)
    action.run(task_vars={})
    assert ("systemctl disable --now x.service" in action.commands) is is_new_package


def test_a_failed_installation_or_a_still_missing_path_is_an_error():
    result = FakeHostAction(PACKAGED, [NEEDS_PACKAGE, NEEDS_PACKAGE], FakeInstaller(2)).run(task_vars={})
    assert result["failed"] and "x can't be installed: No package matching" in result["msg"]
    result = FakeHostAction(PACKAGED, [NEEDS_PACKAGE, NEEDS_PACKAGE], FakeInstaller(0)).run(task_vars={})
    assert result["failed"] and "x (for /usr/sbin/x)" in result["msg"]


@pytest.mark.parametrize(
    ("binary", "message"),
    [
        ({"src": "{program}", "checksum": "sha256:" + "0" * 64}, "Correct the checksum or the path."),
        ({"src": "http://127.0.0.1:1/tinyd"}, "binary.checksum is missing"),
        ({"src": "{program}.missing"}, "No such file"),
        ({}, "a list"),
        ({"src": []}, "a list"),
        ({"src": ["{program}", 7]}, "a list"),
        ({"src": "docker://example.com/tinyd"}, "tag nor a digest"),
    ],
)
def test_an_invalid_binary_option_fails_and_names_its_variable(binary, message, program):
    binary_option = {key: value.format(program=program) if isinstance(value, str) else value for key, value in binary.items()}
    action = FakeHostAction({"binary": {"name": "tinyd", "hint": "It is set by tiny_binary.", **binary_option}}, [])
    result = action.run(task_vars={})
    assert result["failed"] and message in result["msg"] and "tiny_binary" in result["msg"] and action.executed == []


def test_the_binary_source_may_be_a_url(program):
    """The same role variable takes a path or a URL."""
    sha256 = "sha256:" + hashlib.sha256(b"program").hexdigest()
    args = {"binary": {"name": "tinyd", "src": program.as_uri(), "checksum": sha256}}
    action = FakeHostAction(args, [NEEDS_BINARY, UNCHANGED])
    assert not action.run(task_vars={}).get("failed")
    assert [line.endswith(" -> /tmp/ansible/binary") for line in action.transfers] == [True]


@pytest.mark.parametrize("state", ["stopped", "absent"])
def test_the_binary_is_not_needed_to_stop_or_remove_a_daemon(state):
    action = FakeHostAction({"state": state, "binary": {"name": "tinyd", "src": "/no/such/file"}}, [UNCHANGED])
    assert not action.run(task_vars={}).get("failed")


OPTIONS = {
    "name": "tiny",
    "root": "/opt/tiny",
    "user": "tiny",
    "group": "tiny",
    "executable": "/bin/true",
    "unit": "Environment=HORAE_GENERATION=@generation@ # canary",
    "configs": [{"name": "tiny.toml", "content": "canary"}],
    "environment": {"A": "canary"},
}


@pytest.mark.parametrize("root", [False, True])
@pytest.mark.parametrize(
    "outcome", [{"changed": False}, {"failed": True, "msg": "x"}, Refused("refused"), OSError(28, "No space left", "/opt")]
)
def test_the_module_result_never_contains_the_options(monkeypatch, capsys, tmp_path, outcome, root):
    def run(*_arguments: Any) -> Dict[str, Any]:
        if isinstance(outcome, Exception):
            raise outcome
        return dict(outcome)

    monkeypatch.setattr(service_run, "run", run)
    monkeypatch.setattr(os, "geteuid", lambda: 0 if root else 1000)
    with patch_module_args(dict(OPTIONS, root=str(tmp_path / "tiny"), _ansible_no_log=True)), pytest.raises(SystemExit):
        daemon.main()
    stdout = capsys.readouterr().out
    assert "canary" not in stdout
    result = json.loads(stdout)
    if not root:
        assert "set become to true" in result["msg"]
    elif isinstance(outcome, OSError):
        assert result["msg"].startswith("/opt: No space left") and "previous version" in result["msg"]
    elif isinstance(outcome, Refused):
        assert result["msg"] == "refused"
    else:
        assert {"invocation": {}, **result} == dict(outcome, invocation={})


# The parent simulates ansible-playbook. The child simulates its worker and shares its stdout.
PARENT_AND_WORKER_SCRIPT = """
import os, sys, time
sys.path[:0] = %r
from ansible_collections.horaedb.cluster.plugins.action.daemon import end_with_the_run
if os.fork() == 0:
    end_with_the_run()
    print("ready", flush=True)
time.sleep(60)
"""


def test_a_worker_exits_when_its_run_is_killed():
    """Otherwise a run whose terminal was closed could still stop a daemon while the next run is active."""
    with subprocess.Popen([sys.executable, "-c", PARENT_AND_WORKER_SCRIPT % sys.path], stdout=subprocess.PIPE) as process:
        assert process.stdout and process.stdout.readline() == b"ready\n"
        process.kill()
        assert select.select([process.stdout], [], [], 10)[0] and process.stdout.read() == b""
