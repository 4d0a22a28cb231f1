"""The ssh keys of a lab: one for logging in, and a host key for each host, created before its first boot."""

from __future__ import annotations

import io
import tarfile
from collections.abc import Mapping
from pathlib import Path

from lab.console import run


def _public(path: Path) -> Path:
    return path.with_name(path.name + ".pub")


def exists(path: Path) -> bool:
    """Return True if the key pair is complete. ssh-keygen writes the public key last."""
    return _public(path).exists()


def ensure_key(path: Path, comment: str) -> str:
    """Return the public key. Create the pair if it doesn't exist."""
    public = _public(path)
    if not exists(path):
        path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        path.unlink(missing_ok=True)
        run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", str(path)])
    return public.read_text()


def known_hosts(addresses: Mapping[str, str], public_keys: Mapping[str, str]) -> str:
    return "".join(f"{addresses[host]} {' '.join(public_keys[host].split()[:2])}\n" for host in sorted(addresses))


def identity_archive(host_key: Path, authorized: str) -> bytes:
    """Return a tar archive with the files that a host gets before its first boot. They belong to root, even if another user runs the lab."""
    files = {
        "etc/ssh/ssh_host_ed25519_key": (host_key.read_bytes(), 0o600),
        "etc/ssh/ssh_host_ed25519_key.pub": (_public(host_key).read_bytes(), 0o644),
        "etc/ssh/lab_authorized_keys": (authorized.encode(), 0o644),
    }
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, (content, mode) in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(content), mode
            archive.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()
