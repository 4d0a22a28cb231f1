"""The tests run what they claim to run: the current code, the named daemons, complete units and each supported ansible-core."""

from __future__ import annotations

import marshal
import pathlib
import re
import subprocess
import sys
import zipfile

import pytest
import yaml
from packaging.requirements import Requirement

from lab import artifact, binaries, cores, environment, host_bytecode, inventory, releases, venvs
from lab.console import LabError
from lab.context import Context
from lab.model import Host
from lab.paths import ROOT


def test_modules_in_an_archive_are_compiled_once(tmp_path: pathlib.Path) -> None:
    """A changed module must be compiled again, and an incomplete cache file must be ignored."""
    folder = tmp_path / "kept"
    folder.mkdir()
    code = "import sys; sys.path[:0] = sys.argv[1:3]; import host_bytecode; host_bytecode.keep(sys.argv[3]); import sent; print(sent.WORD)"

    def import_and_print(word: str) -> str:
        archive = tmp_path / "sent.zip"
        with zipfile.ZipFile(archive, "w") as stream:
            stream.writestr("sent.py", "WORD = %r\n" % word)
        command = [sys.executable, "-c", code, str(archive), str(pathlib.Path(host_bytecode.__file__).parent), str(folder)]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

    assert [import_and_print("one"), import_and_print("two")] == ["one", "two"]
    cache_files = sorted(folder.iterdir())
    assert len(cache_files) == 2
    cache_files[0].write_bytes(marshal.dumps(compile("WORD = 'kept'", "sent.py", "exec")))
    cache_files[1].write_bytes(b"")
    assert sorted([import_and_print("one"), import_and_print("two")]) in (["kept", "two"], ["kept", "one"])


def inventory_variables(private_users: bool = True) -> dict[str, object]:
    lab_hosts = [Host("meta1", ("horaemeta",)), Host("both1", ("horaemeta", "horaedb")), Host("other1", ())]
    addresses = {"meta1": "192.0.2.11", "both1": "192.0.2.12", "other1": "192.0.2.13"}
    folder = pathlib.Path("/a b/lab")
    return yaml.safe_load(inventory.render(lab_hosts, addresses, folder / "key", folder / "known_hosts", private_users))["all"]["vars"]


def test_private_users_is_disabled_only_without_user_namespaces() -> None:
    """Otherwise no daemon starts on such a machine, or all other machines test incomplete units."""
    assert "horaedb_private_users" not in inventory_variables(private_users=True)
    assert inventory_variables(private_users=False)["horaedb_private_users"] is False


def test_changed_requirements_get_another_environment(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    requirements = tmp_path / "requirements.txt"
    monkeypatch.setitem(environment.REQUIREMENTS, "demo", requirements)
    paths = []
    for content in ("a==1\n", "a==2\n", "a==1\n"):
        requirements.write_text(content)
        paths.append(environment.venv_path("demo"))
    assert paths[0] == paths[2] != paths[1]


def test_a_missing_binary_gets_a_clear_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HORAE_META_BIN", "/nonexistent/horaemeta-server")
    with pytest.raises(LabError, match="HORAE_META_BIN names /nonexistent/horaemeta-server, and there is no such file"):
        binaries.ensure(sys.executable)


@pytest.mark.parametrize(
    ("names", "wrong"),
    [
        ([*artifact.MUST_HAVE], []),
        ([*artifact.MUST_HAVE, "lab/hosts.py"], ["lab/ must not be in it"]),
        ([name for name in artifact.MUST_HAVE if name != "playbooks/site.yml"], ["playbooks/site.yml is missing"]),
    ],
)
def test_missing_and_forbidden_files_in_the_built_collection_are_reported(names: list[str], wrong: list[str]) -> None:
    assert artifact.wrong_contents(names) == wrong


def test_every_playbook_of_the_collection_is_loaded(tmp_path: pathlib.Path) -> None:
    folder = tmp_path / "ansible_collections" / "horaedb" / "cluster" / "playbooks"
    (folder / "steps").mkdir(parents=True)
    for name in ("site.yml", "status.yml", "steps/roll.yml"):
        (folder / name).touch()
    assert artifact.playbooks(tmp_path) == ["horaedb.cluster.site", "horaedb.cluster.status"]


def test_the_tests_run_with_versions_that_operators_get() -> None:
    pins = dict(re.findall(r"^([\w-]+)==(.+)$", (ROOT / "requirements-test.txt").read_text(), re.MULTILINE))
    requirements = [Requirement(line) for line in cores.REQUIREMENTS.read_text().splitlines() if not line.startswith("#")]
    assert [str(requirement) for requirement in requirements if not requirement.specifier.contains(pins[requirement.name])] == []


def test_the_tested_core_releases_are_exactly_the_allowed_ones() -> None:
    [allowed] = [Requirement(line) for line in cores.REQUIREMENTS.read_text().splitlines() if line.startswith("ansible-core")]
    [pinned] = re.findall(r"^ansible-core==(.+)$", (ROOT / "requirements-test.txt").read_text(), re.MULTILINE)
    tested = [pinned, *cores.VERSIONS]
    assert [version for version in tested if not allowed.specifier.contains(version)] == []
    releases = {f"2.{minor}" for minor in range(99) if allowed.specifier.contains(f"2.{minor}.99")}
    assert {version.rsplit(".", 1)[0] for version in tested} == releases
    assert allowed.specifier == re.findall(r'requires_ansible: "(.+)"', (ROOT / "meta" / "runtime.yml").read_text())[0]


def test_each_core_runs_from_its_own_environment_or_fails(monkeypatch, tmp_path):
    context = Context(tmp_path / "bin", {"PATH": f"{tmp_path}/bin:/usr/bin"}, tmp_path, 0)
    pins = {}
    monkeypatch.setattr(venvs, "ensure", lambda venv, _python, _requirements, pin, *_tools: pins.update({f"{venv}/bin:/usr/bin": pin}))
    monkeypatch.setattr(venvs, "find_python", lambda _oldest: sys.executable)
    assert [pins[other.variables["PATH"]] for other in cores.contexts(context)] == [f"ansible-core=={version}" for version in cores.VERSIONS]
    monkeypatch.setattr(venvs, "find_python", lambda _oldest: None)
    with pytest.raises(LabError, match="needs Python 3.12"):
        cores.contexts(context)


def test_a_shallow_clone_gets_the_earlier_releases_or_fails(monkeypatch, tmp_path):
    def git(*arguments):
        command = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false", *arguments]
        return subprocess.run(command, cwd=tmp_path, check=True, capture_output=True, text=True).stdout.strip()

    git("init", "origin")
    for message in ("release", "current"):
        git("-C", "origin", "commit", "--allow-empty", "--message", message)
    release = git("-C", "origin", "rev-parse", "HEAD~")
    git("clone", "--depth=1", f"file://{tmp_path}/origin", "clone")
    monkeypatch.setattr(releases, "ROOT", tmp_path / "clone")
    monkeypatch.setattr(releases, "COMMITS", {"old": release})
    releases.ensure()
    assert git("-C", "clone", "rev-parse", "HEAD~") == release
    monkeypatch.setattr(releases, "COMMITS", {"old": "1" * 40})
    with pytest.raises(LabError, match="full clone"):
        releases.ensure()
