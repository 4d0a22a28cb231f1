"""Install everything that a demo or a test needs. Returns quickly if it is already there."""

from __future__ import annotations

import hashlib
import os
import shutil
import sys
import tempfile
from collections.abc import Collection, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any

from lab import dockerd, image, kafka, packages, recipe, releases, venvs
from lab.console import LabError, announce, run
from lab.paths import CACHE, ROOT, TOOLS, TOOLS_BIN, locked

REQUIREMENTS = {"demo": ROOT / "requirements.txt", "test": ROOT / "requirements-test.txt"}
OLDEST_PYTHON = (3, 11)
# The parts that a caller can request. A linter needs no hosts and shouldn't wait for a container engine.
VENV, ENGINE, TOOL, REGISTRY, WHEELS = "venv", "engine", "tools", "registry", "wheels"
EVERYTHING = (VENV, ENGINE, TOOL)
# Packages that are unpacked, not installed, so that their services don't start: the purpose, and the programs that must exist afterwards.
TOOL_PACKAGES = {
    TOOL: ("for the simulator", {"etcd-server": "etcd", "etcd-client": "etcdctl"}),
    REGISTRY: ("for the tests of images", {"docker-registry": "docker-registry"}),
}
# The Python version of a lab host, which is the controller in the tests without a network.
PYTHONS = {"bookworm": "3.11", "bullseye": "3.9", "trixie": "3.13"}
KAFKA = "kafka"
DISKS = "disks"
BROWSER = "browser"
HISTORY = "history"


def _suitable_python() -> str:
    python = venvs.find_python(OLDEST_PYTHON)
    if python:
        return python
    version = ".".join(map(str, OLDEST_PYTHON))
    raise LabError(f"ansible-core needs Python {version} or newer on this machine; {sys.executable} is {sys.version.split()[0]}: install python{version}")


def venv_path(purpose: str) -> Path:
    """Return the path of the environment. Its name contains a hash of its requirements, so changed requirements create a new environment."""
    content = REQUIREMENTS[purpose].read_bytes() + _suitable_python().encode() + sys.version.encode()
    return CACHE / f"venv-{purpose}-{hashlib.sha256(content).hexdigest()[:10]}"


def wheels_path(distro: str) -> Path:
    """Return the folder with Ansible's wheels for a lab host. They are downloaded beforehand, because the tests download nothing."""
    content = b"".join(path.read_bytes() for path in REQUIREMENTS.values())
    return CACHE / f"wheels-{distro}-{hashlib.sha256(content).hexdigest()[:10]}"


def _make_wheels(distro: str) -> None:
    target = wheels_path(distro)
    announce(f"fetching Ansible's wheels for Python {PYTHONS[distro]} into {target}, for a host without a network")
    pip = venvs.pip(venv_path("test"))
    with tempfile.TemporaryDirectory(prefix="wheels-", dir=CACHE) as folder:
        pins = Path(folder) / "constraints"
        pins.write_text(run([*pip, "list", "--format=freeze"], timeout=60).stdout)
        wheels = Path(folder) / "wheels"
        options = ["--only-binary=:all:", "--python-version", PYTHONS[distro], "--constraint", str(pins)]
        run([*pip, "download", "--dest", str(wheels), *options, "--requirement", str(REQUIREMENTS["demo"]), "pip"], timeout=venvs.PIP_TIMEOUT)
        wheels.rename(target)


def _has_tool(tool: str) -> bool:
    return all((TOOLS_BIN / name).exists() or shutil.which(name) for name in TOOL_PACKAGES[tool][1].values())


def _fetch_tools(tool: str) -> None:
    reason, programs = TOOL_PACKAGES[tool]
    if shutil.which("apt-get") is None or shutil.which("dpkg") is None:
        raise LabError(f"the tests need {' and '.join(programs.values())}: put them on PATH")
    announce(f"unpacking {' and '.join(programs)} into {TOOLS}, {reason}; no package is installed")
    with tempfile.TemporaryDirectory(prefix="tools-", dir=CACHE) as folder:
        download = ["apt-get", "download", "--quiet", *programs]
        # apt downloads as an unprivileged user, who can't write to a private folder.
        Path(folder).chmod(0o755)
        if run(download, cwd=Path(folder), check=False, timeout=300).returncode != 0:
            if os.geteuid() != 0:
                raise LabError("no package lists on this machine; type: sudo apt-get update")
            packages.refresh()
            run(download, cwd=Path(folder), timeout=300)
        for package in Path(folder).glob("*.deb"):
            run(["dpkg", "-x", str(package), str(TOOLS)])


def _missing_packages(purpose: str, parts: Collection[str], distro: str) -> dict[str, str]:
    missing = {}
    if VENV in parts and not venvs.is_complete(venv_path(purpose)) and not venvs.can_make(_suitable_python()):
        missing["python3-venv"] = "Ansible goes into an environment of its own"
    if ENGINE in parts:
        if shutil.which("ssh-keygen") is None:
            missing["openssh-client"] = "Ansible reaches the hosts by ssh"
        if shutil.which("mmdebstrap") is None and not image.exists(distro):
            missing["mmdebstrap"] = "makes the image of the hosts from Debian packages"
        if purpose == "test" and shutil.which("ps") is None:
            missing["procps"] = "the tests find Ansible's child processes with ps"
    if TOOL in parts and shutil.which("ip") is None:
        missing["iproute2"] = "the contract tests make a network of their own"
    if TOOL in parts and purpose == "test" and shutil.which("zstd") is None:
        missing["zstd"] = "the unit tests compress copies of data with it"
    if BROWSER in parts and shutil.which("chromium") is None:
        missing["chromium"] = "tests the page that report.yml writes"
    for package, program in (("e2fsprogs", "mkfs.ext4"), ("xfsprogs", "mkfs.xfs")) if DISKS in parts else ():
        if shutil.which(program) is None:
            missing[package] = "makes the disks for power cuts"
    if REGISTRY in parts and shutil.which("skopeo") is None:
        missing["skopeo"] = "the collection pulls images with it"
    return missing


def _ensure_environments(purpose: str, parts: Collection[str], distro: str) -> None:
    if VENV in parts:
        venvs.ensure(venv_path(purpose), _suitable_python(), REQUIREMENTS[purpose])
    if WHEELS in parts and not wheels_path(distro).exists():
        with locked("wheels"):
            if not wheels_path(distro).exists():
                _make_wheels(distro)
    if HISTORY in parts:
        releases.ensure()


def _ensure_tools(parts: Collection[str]) -> None:
    for tool in [tool for tool in TOOL_PACKAGES if tool in parts and not _has_tool(tool)]:
        with locked("tools"):
            if not _has_tool(tool):
                _fetch_tools(tool)
    if KAFKA in parts:
        kafka.ensure()


def ensure(purpose: str, parts: Collection[str] = EVERYTHING) -> Path:
    """Install the missing `parts`, announcing each first. Return the environment's bin folder."""
    distro = recipe.default_distro()
    # Call this first: it rejects machines without a suitable Python.
    venv = venv_path(purpose)
    CACHE.mkdir(parents=True, exist_ok=True)
    if ENGINE in parts:
        dockerd.ensure()
    packages.install(_missing_packages(purpose, parts, distro))
    # These mostly wait for downloads, so run them in parallel.
    with ThreadPoolExecutor() as pool:
        futures: list[Future[Any]] = [pool.submit(_ensure_environments, purpose, parts, distro), pool.submit(_ensure_tools, parts)]
        if ENGINE in parts:
            futures.append(pool.submit(image.ensure, distro))
    for future in futures:
        future.result()
    return venv / "bin"


def variables(bin_folder: Path) -> Mapping[str, str]:
    """Return the environment variables with which the tools of an environment find each other, the collection and etcd."""
    path = os.pathsep.join((str(bin_folder), os.environ.get("PATH", os.defpath), str(TOOLS_BIN)))
    return {
        **os.environ,
        "PATH": path,
        "VIRTUAL_ENV": str(bin_folder.parent),
        # Ansible doesn't start with a locale that isn't UTF-8 or isn't installed, and ssh forwards the user's locale.
        "LC_ALL": "C.UTF-8",
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        # Tests kill a run when a task begins, and only this callback prints each task at that moment.
        "ANSIBLE_STDOUT_CALLBACK": "default",
        "MOLECULE_GLOB": "molecule/*/molecule.yml",
        "MOLECULE_COMMAND_BORDERS": "false",
        # uv installs no bytecode, and compiling at each start doubles Ansible's start time. The cache folder keeps bytecode out of the checkout.
        "PYTHONDONTWRITEBYTECODE": "",
        "PYTHONPYCACHEPREFIX": str(CACHE / "code"),
    }
