"""`make clean`: remove everything that the other commands created."""

from __future__ import annotations

import shutil
from collections.abc import Iterable
from pathlib import Path

from lab import dockerd, engine, hosts, recipe
from lab.console import announce
from lab.paths import CACHE, ROOT

MADE_IN_CHECKOUT = ("build", ".mypy_cache", ".ruff_cache", ".pytest_cache", ".hypothesis", ".ansible", "tests/output", "lab/__pycache__")
# Remove only these names: the collection also keeps the binaries that it downloads for real clusters in this folder.
MADE_IN_CACHE = (
    *("labs", "venv-demo-*", "venv-test-*", "venv-core-*", "venv-bench-*", "uv", "code", "tools", "ansible-test"),
    *("sanity-*", "image-*", "tools-*", "wheels-*", "kafka-*", ".*.lock"),
)
NOT_REMOVED = "left: Debian packages that were installed, and the kernel's limit on inotify instances if it was raised"


def _remove(paths: Iterable[Path]) -> None:
    for path in paths:
        if path.is_dir():
            shutil.rmtree(path)
            announce(f"removed {path}")
        else:
            path.unlink(missing_ok=True)


def _remove_images() -> None:
    images = engine.docker("image", "ls", "--format", "{{.Repository}}:{{.Tag}}", recipe.REPOSITORY).split()
    if images:
        engine.docker("image", "rm", *images)
        announce(f"{len(images)} images removed")


def _clean_engine() -> list[str]:
    """Remove this checkout's labs. Return the other checkouts that still have labs."""
    for lab in hosts.labs_here():
        hosts.down(lab)
    others = sorted({container.checkout for container in hosts.containers()})
    if not others:
        _remove_images()
    announce(dockerd.stop_if_started_here())
    return others


def run() -> None:
    reason = engine.why_unusable()
    if reason is None:
        others = _clean_engine()
    else:
        announce(f"no engine answers ({reason}), so no hosts or images were looked for")
        others = []
    _remove(ROOT / name for name in MADE_IN_CHECKOUT)
    if others:
        announce(f"images, environments and tools stay, because labs of {', '.join(others)} use them")
    else:
        _remove(path for pattern in MADE_IN_CACHE for path in CACHE.glob(pattern))
    announce(NOT_REMOVED)
