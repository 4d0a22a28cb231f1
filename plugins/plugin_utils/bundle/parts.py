# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The parts of a bundle that come from this controller: the installed collection and its Python packages."""

from __future__ import annotations

import importlib.metadata
import importlib.util
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
from collections.abc import Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.bundle.archive import Item, repacked

# Seconds. About 15 wheels with 10 MB in total.
PIP_LIMIT = 900
BUILD_LIMIT = 120
# The parts of a checkout that an operator needs. Other files, such as an inventory with secrets, must not get into the bundle.
PARTS = (
    "CHANGELOG.rst",
    "CODE_OF_CONDUCT.md",
    "CONTRIBUTING.md",
    "LICENSE",
    "README.md",
    "REUSE.toml",
    "SECURITY.md",
    "ansible.cfg",
    "bindep.txt",
    "galaxy.yml",
    "requirements.txt",
    "site.yml",
)
FOLDERS = ("LICENSES", "changelogs", "docs", "meta", "playbooks", "plugins", "roles")
INVENTORIES = ("standalone", "cluster", "dynamic")


def collection(root: pathlib.Path, scratch: pathlib.Path) -> Item:
    """Return the archive for ansible-galaxy, built from a checkout or from the installed collection."""
    if (root / "MANIFEST.json").exists():
        return repacked(_pack_installed(root, scratch))
    source = scratch / "source"
    for name in FOLDERS:
        # playbooks/collections is a link to the checkout.
        shutil.copytree(root / name, source / name, ignore=shutil.ignore_patterns("__pycache__", "collections"))
    for name in INVENTORIES:
        shutil.copytree(root / "inventories" / name, source / "inventories" / name)
    for name in PARTS:
        shutil.copy2(root / name, source / name)
    _run([sys.executable, "-m", "ansible.cli.galaxy", "collection", "build", str(source), "--output-path", str(scratch)], BUILD_LIMIT)
    [archive] = scratch.glob("*.tar.gz")
    return repacked(archive)


def _pack_installed(root: pathlib.Path, scratch: pathlib.Path) -> pathlib.Path:
    """Pack the files that FILES.json lists."""
    info = json.loads((root / "MANIFEST.json").read_text(encoding="utf-8"))["collection_info"]
    entries = json.loads((root / "FILES.json").read_text(encoding="utf-8"))["files"]
    path = scratch / ("%(namespace)s-%(name)s-%(version)s.tar.gz" % info)
    names = ["MANIFEST.json", "FILES.json", *(entry["name"] for entry in entries if entry["name"] != ".")]
    missing = [name for name in names if not (root / name).exists()]
    if missing:
        raise Refused("the installed collection in %s lacks %s: install it again." % (root, ", ".join(missing[:3])))
    with tarfile.open(path, "w:gz") as archive:
        for name in names:
            archive.add(root / name, name, recursive=False)
    return path


def wheels(requirements: pathlib.Path, python: str, scratch: pathlib.Path) -> list[pathlib.Path]:
    """Download the wheels of Ansible and pip in the versions of this controller, for the given Python version."""
    if importlib.util.find_spec("pip") is None:
        raise Refused("pip fetches Ansible's wheels, and %s has none: install it (apt-get install python3-pip)." % sys.executable)
    folder, pins = scratch / "wheels", scratch / "constraints.txt"
    # requirements.txt limits cryptography, and the controller may have a newer version.
    pins.write_text("".join("%s==%s\n" % pair for pair in sorted(_versions().items()) if pair[0] != "cryptography"), encoding="utf-8")
    command = [sys.executable, "-m", "pip", "--disable-pip-version-check", "--quiet", "download", "--dest", str(folder)]
    command += ["--only-binary=:all:", "--python-version", python, "--constraint", str(pins), "--requirement", str(requirements), "pip"]
    _run(command, PIP_LIMIT)
    return sorted(folder.glob("*.whl"))


def _versions() -> dict[str, str]:
    # Broken installations may have no metadata and no name.
    packages = [package for package in importlib.metadata.distributions() if "Name" in (package.metadata or ())]
    return {re.sub(r"[-_.]+", "-", package.metadata["Name"]).lower(): package.version for package in packages}


def _run(command: Sequence[str], limit: int) -> None:
    # The first words identify the command: a module and its action.
    label = " ".join(word for word in command[1:6] if not word.startswith("-"))
    try:
        process = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=limit, check=False)
    except subprocess.TimeoutExpired:
        raise Refused("%s didn't end within %d s." % (label, limit)) from None
    if process.returncode != 0:
        last_lines = [line.strip() for line in (process.stdout + process.stderr).splitlines() if line.strip()][-3:]
        raise Refused("%s: %s" % (label, " ".join(last_lines) or "it printed nothing, exit status %d" % process.returncode))
