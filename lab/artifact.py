"""Test the built collection: check its contents, then install it and load its playbooks by name."""

from __future__ import annotations

import tarfile
import tempfile
from collections.abc import Sequence
from pathlib import Path

from lab.console import LabError
from lab.context import Context
from lab.paths import ROOT

# Needed only to develop the collection.
LEFT_OUT = ("lab/", "generators/", "tests/", "molecule/", "extensions/", "build/", ".collections/", "collections", "playbooks/collections", ".ci/", "inventories/lab/", "Makefile", "noxfile.py", "antsibull-nox.toml")
MUST_HAVE = ("README.md", "LICENSE", "LICENSES/", "MANIFEST.json", "playbooks/site.yml", "plugins/modules/", "roles/horaemeta/", "roles/horaedb/")


def wrong_contents(entries: Sequence[str]) -> list[str]:
    extra = [f"{name} must not be in it" for name in LEFT_OUT if any(entry.startswith(name) for entry in entries)]
    missing = [f"{name} is missing" for name in MUST_HAVE if not any(entry.startswith(name) for entry in entries)]
    return extra + missing


def _build(context: Context, folder: Path) -> Path:
    context.call("ansible-galaxy", "collection", "build", "--force", "--output-path", str(folder))
    [archive] = folder.glob("*.tar.gz")
    with tarfile.open(archive) as content:
        problems = wrong_contents(content.getnames())
    if problems:
        raise LabError(f"{archive.name}: {'; '.join(problems)}; see build_ignore in {ROOT / 'galaxy.yml'}")
    return archive


def playbooks(installed: Path) -> list[str]:
    return [f"horaedb.cluster.{path.stem}" for path in sorted((installed / "ansible_collections/horaedb/cluster/playbooks").glob("*.yml"))]


def _install_and_load(context: Context, archive: Path, folder: Path) -> None:
    installed = folder / "installed"
    # The checkout's ansible.cfg would make Ansible find the checkout instead. A separate ANSIBLE_HOME keeps the caches of the ansible-core versions apart.
    isolated_env = {"ANSIBLE_CONFIG": str(folder / "none.cfg"), "ANSIBLE_COLLECTIONS_PATH": str(installed), "ANSIBLE_HOME": str(folder / "home")}
    context.call("ansible", "--version", cwd=folder, extra=isolated_env)
    install = ("ansible-galaxy", "collection", "install", str(archive), "--offline", "--collections-path", str(installed))
    context.call(*install, cwd=folder, extra=isolated_env)
    context.call("ansible-doc", "--type", "module", "horaedb.cluster.topology_check", cwd=folder, extra=isolated_env, quiet=True)
    playbook = ("ansible-playbook", "--inventory", str(ROOT / "inventories" / "cluster"))
    # One command for all playbooks: three commands for each playbook take ten times as long.
    for options in (["--syntax-check"], ["--list-hosts", "--list-tasks", "--list-tags"]):
        context.log(f"{' '.join(options)} of {', '.join(playbooks(installed))}")
        context.call(*playbook, *options, *playbooks(installed), cwd=folder, extra=isolated_env, quiet=True)


def check(context: Context) -> None:
    with tempfile.TemporaryDirectory(prefix="artifact-") as name:
        _install_and_load(context, _build(context, Path(name)), Path(name))
