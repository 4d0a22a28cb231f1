"""The bundle for offline sites: it is reproducible and contains only the intended files."""

from __future__ import annotations

import fnmatch
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import zipfile
from collections.abc import Mapping
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible_collections.horaedb.cluster.plugins.action.bundle import ActionModule
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.bundle import archive as bundle_archive
from ansible_collections.horaedb.cluster.plugins.plugin_utils.bundle import parts
from ansible_collections.horaedb.cluster.plugins.plugin_utils.bundle.archive import Item

ROOT = pathlib.Path(__file__).resolve().parents[4]


def sample_items(folder: pathlib.Path, wheel: bytes = b"wheel", version: str = "1") -> list[Item]:
    """Create sample bundle items: programs, wheels and a collection."""
    folder.mkdir(exist_ok=True)
    pip = "pip-%s-py3-none-any.whl" % version
    for name, content in (("db", b"program"), ("meta", b"other"), ("a-1-py3-none-any.whl", wheel), (pip, b"pip")):
        (folder / name).write_bytes(content)
    programs = {"horaemeta": folder / "meta", "horaedb": folder / "db"}
    wheels = [folder / "a-1-py3-none-any.whl", folder / pip]
    return bundle_archive.items_of(programs, wheels, Item("collection/c-%s.tar.gz" % version, b"c"), b"ansible-core\n", "3.11")


def test_the_package_list_has_every_package_that_the_roles_install() -> None:
    defaults = [yaml.safe_load(path.read_text()) for path in ROOT.glob("roles/*/defaults/main.yml")]
    packages = {value for variables in defaults for name, value in variables.items() if name.endswith("_package")}
    others = {"nftables", "rsync", "socat", "podman", "prometheus", "prometheus-alertmanager", "prometheus-node-exporter"}
    assert packages | others <= set(bundle_archive.installed_packages().replace(",", "").split())


def unpack_bundle(items: list[Item], parent: pathlib.Path) -> pathlib.Path:
    """Write the bundle, unpack it, and return its folder."""
    bundle_archive.write(items, parent / "bundle.tar", check=False)
    shutil.unpack_archive(parent / "bundle.tar", parent)
    return parent / bundle_archive.FOLDER


def test_the_same_contents_give_a_byte_identical_archive(tmp_path: pathlib.Path) -> None:
    """Local timestamps, owners and file order must not affect the archive, and a second run must not rewrite it."""
    dest, other = tmp_path / "one.tar", tmp_path / "other.tar"
    assert bundle_archive.write(sample_items(tmp_path / "here"), dest, check=False)
    assert bundle_archive.write(sample_items(tmp_path / "there")[::-1], other, check=False)
    assert dest.read_bytes() == other.read_bytes()
    assert not bundle_archive.write(sample_items(tmp_path / "here"), dest, check=False)
    changed = sample_items(tmp_path / "here", b"newer")
    before = dest.read_bytes()
    assert bundle_archive.write(changed, dest, check=True) and dest.read_bytes() == before
    assert bundle_archive.write(changed, dest, check=False) and dest.read_bytes() != before
    assert {path.name for path in tmp_path.iterdir() if path.is_file()} == {"one.tar", "other.tar"}


def test_the_checksums_cover_every_file(tmp_path: pathlib.Path) -> None:
    """install.sh must detect a file that was damaged in transit."""
    folder = unpack_bundle(sample_items(tmp_path / "here"), tmp_path)
    check = ["sha256sum", "--check", "--quiet", "--strict", "SHA256SUMS"]
    assert subprocess.run(check, cwd=folder, check=False).returncode == 0
    listed = {line.split("  ")[1] for line in (folder / "SHA256SUMS").read_text().splitlines()}
    assert listed == {path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.is_file()} - {"SHA256SUMS"}
    variables = yaml.safe_load((folder / "artifacts.yml").read_text())
    assert variables["horaedb_binary"] == "artifacts/horaedb-server" and (folder / variables["horaedb_binary"]).read_bytes() == b"program"
    assert variables["horaedb_checksum"] == "sha256:" + Item("", b"program").sha256()
    (folder / "artifacts" / "horaedb-server").write_bytes(b"damaged")
    result = subprocess.run([folder / "install.sh"], capture_output=True, text=True, check=False)
    assert result.returncode != 0 and "artifacts/horaedb-server: FAILED" in result.stdout and not (folder / "venv").exists()


def test_install_refuses_another_python_version(tmp_path: pathlib.Path) -> None:
    (tmp_path / "pip-1.whl").write_bytes(b"")
    bundle_items = bundle_archive.items_of({}, [tmp_path / "pip-1.whl"], Item("collection/c.tar.gz", b"c"), b"", "3.7")
    result = subprocess.run([unpack_bundle(bundle_items, tmp_path) / "install.sh"], capture_output=True, text=True, check=False)
    assert result.returncode != 0 and "wheels in this bundle are for Python 3.7" in result.stderr


# A fake Python. It creates a virtual environment whose programs record their arguments.
FAKE_PYTHON = """\
#!/bin/sh
mkdir -p venv/bin
for name in python ansible-galaxy; do
  printf '#!/bin/sh\\nprintf "%%s\\\\n" "$@" >>arguments\\n' >venv/bin/$name
  chmod +x venv/bin/$name
done
"""


def test_a_newer_bundle_is_installed_over_an_older_one(tmp_path: pathlib.Path) -> None:
    """install.sh must ignore the files that the older bundle left behind."""
    (tmp_path / "python").write_text(FAKE_PYTHON)
    (tmp_path / "python").chmod(0o755)
    for version in ("1", "2"):
        folder = unpack_bundle(sample_items(tmp_path / "here", version=version), tmp_path)
    assert len(list(folder.glob("collection/*"))) == 2
    subprocess.run([folder / "install.sh"], env={**os.environ, "PYTHON": str(tmp_path / "python")}, check=True)
    arguments = (folder / "arguments").read_text().splitlines()
    assert [word for word in arguments if word.startswith(("wheels/", "collection/"))] == ["wheels/pip-2-py3-none-any.whl/pip", "collection/c-2.tar.gz"]


def test_the_bundle_lists_every_top_level_path_of_the_collection() -> None:
    """A new folder is published with the collection automatically, but could be forgotten in the bundle."""
    ignored_patterns = yaml.safe_load((ROOT / "galaxy.yml").read_text())["build_ignore"]
    top_level_names = {path.name for path in ROOT.iterdir() if not any(fnmatch.fnmatch(path.name, pattern) for pattern in ignored_patterns)}
    assert top_level_names == {*parts.PARTS, *parts.FOLDERS, "inventories"}
    assert {path.name for path in (ROOT / "inventories").iterdir()} >= set(parts.INVENTORIES)


def test_the_bundled_collection_omits_stray_files_and_can_be_rebundled(tmp_path: pathlib.Path) -> None:
    """An operator's inventory may hold secrets and must stay out of the archive. An installed bundle must be able to build another bundle."""
    checkout = tmp_path / "checkout"
    for name in (*parts.FOLDERS, "inventories"):
        shutil.copytree(ROOT / name, checkout / name, symlinks=True)
    for name in parts.PARTS:
        shutil.copy2(ROOT / name, checkout / name)
    (checkout / "inventories" / "mine").mkdir()
    (checkout / "inventories" / "mine" / "hosts.yml").write_text("canary")
    (checkout / "vault-password").write_text("canary")
    for name in ("one", "two"):
        (tmp_path / name).mkdir()
    built = parts.collection(checkout, tmp_path / "one")
    assert isinstance(built.content, bytes)
    (tmp_path / "built.tar.gz").write_bytes(built.content)
    with tarfile.open(tmp_path / "built.tar.gz") as archive:
        names = archive.getnames()
        archive.extractall(tmp_path / "installed")
    assert "playbooks/site.yml" in names and not [name for name in names if "/mine" in name or "vault" in name or "__pycache__" in name]
    (tmp_path / "installed" / "left-behind").write_text("canary")
    rebuilt = parts.collection(tmp_path / "installed", tmp_path / "two")
    assert (rebuilt.name, rebuilt.content) == (built.name, built.content)
    (tmp_path / "installed" / "site.yml").unlink()
    with pytest.raises(Refused, match=r"lacks site.yml: install it again"):
        parts.collection(tmp_path / "installed", tmp_path / "two")


def wheel(folder: pathlib.Path, name: str, version: str) -> None:
    folder.mkdir(exist_ok=True)
    info = "%s-%s.dist-info" % (name, version)
    with zipfile.ZipFile(folder / ("%s-%s-py3-none-any.whl" % (name, version)), "w") as archive:
        archive.writestr(info + "/METADATA", "Metadata-Version: 2.1\nName: %s\nVersion: %s\n" % (name, version))
        archive.writestr(info + "/WHEEL", "Wheel-Version: 1.0\nGenerator: x\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        archive.writestr(info + "/RECORD", "")


def test_the_wheels_match_the_versions_installed_on_the_controller(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The newest versions are untested. The test downloads nothing, because pip uses a local folder of wheels."""
    monkeypatch.setenv("PIP_NO_INDEX", "1")
    monkeypatch.setenv("PIP_FIND_LINKS", str(tmp_path / "index"))
    monkeypatch.setattr(parts, "_versions", lambda: {"tiny": "1.5", "pip": "9"})
    for name, version in (("tiny", "1.5"), ("tiny", "2.0"), ("pip", "9"), ("other", "1")):
        wheel(tmp_path / "index", name, version)
    (tmp_path / "requirements.txt").write_text("tiny>=1\n")
    wheel_paths = parts.wheels(tmp_path / "requirements.txt", "3.9", tmp_path)
    assert [path.name for path in wheel_paths] == ["pip-9-py3-none-any.whl", "tiny-1.5-py3-none-any.whl"]
    (tmp_path / "requirements.txt").write_text("nowhere\n")
    with pytest.raises(Refused, match="pip download: .*nowhere"):
        parts.wheels(tmp_path / "requirements.txt", "3.9", tmp_path)


def test_installed_versions_are_read_despite_a_broken_package(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A broken installation can leave a folder without METADATA, which must not cause a traceback."""
    (tmp_path / "broken-1.dist-info").mkdir()
    monkeypatch.syspath_prepend(str(tmp_path))
    assert parts._versions()["ansible-core"].startswith("2.")


class FakeVariables:
    """A fake of Variables, with fixed values for each host of the groups."""

    def __init__(self, groups: Mapping[str, Mapping[str, Any]]) -> None:
        self._groups = groups

    def hosts(self, role: str, _group: object) -> list[str]:
        return list(self._groups[role])

    def of(self, host: str, defaults: Mapping[str, Any]) -> dict[str, Any]:
        host_vars = {name: value for values in self._groups.values() for name, value in values.get(host, {}).items()}
        return {name: host_vars.get(name, default) for name, default in defaults.items()}


class BundleAction(ActionModule):
    def __init__(self) -> None:
        self._task = SimpleNamespace(check_mode=False)  # type: ignore[assignment]

    def _find_needle(self, _folder: str, name: str) -> str:
        return name


META = {"m1": {"horaemeta_binary": sys.executable}}


def with_data_node(**variables: str) -> dict[str, Any]:
    return {"horaemeta": META, "horaedb": {"d1": variables}}


@pytest.mark.parametrize(
    ("overrides", "groups", "words"),
    [
        ({"dest": "/nonexistent/b.tar"}, {}, "choose a name in a folder that exists"),
        ({"dest": "/tmp"}, {}, "choose a name in a folder that exists"),
        ({"python_version": "2.7"}, {}, "not the version of a Python"),
        ({}, {"horaemeta": {}}, "horaemeta_binary.*no host"),
        ({}, {"horaemeta": META, "horaedb": {"d1": {"horaedb_binary": "/a"}, "d2": {"horaedb_binary": "/b"}}}, "/a on d1; /b on d2"),
        (
            {},
            {"horaemeta": {"m1": {"horaemeta_binary": ["https://me:canary@example.com/a", "/a"]}, "m2": {"horaemeta_binary": "/b"}}},
            "there are: https://example.com/a, /a on m1; /b on m2",
        ),
        ({}, with_data_node(horaedb_binary="docker://a", horaedb_install_method="podman"), "horaedb_install_method.*d1"),
        ({}, with_data_node(horaedb_binary="docker://a"), "digest.*horaedb_binary"),
        ({}, with_data_node(horaedb_binary="/nonexistent/db"), "/nonexistent/db on the controller: No such file"),
    ],
)
def test_invalid_bundle_options_are_refused_and_nothing_is_written(
    tmp_path: pathlib.Path, overrides: Mapping[str, str], groups: Mapping[str, Any], words: str
) -> None:
    args = {"dest": str(tmp_path / "b.tar"), "python_version": None, **overrides}
    with pytest.raises(Refused, match=words):
        BundleAction()._build(args, FakeVariables(groups))  # type: ignore[arg-type]
    assert list(tmp_path.iterdir()) == []
