"""The lab's folders. The lab writes only to the cache folder and to the inventory file named by the user."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
# Marks what a checkout creates in the engine, so that two checkouts on one machine don't touch each other's hosts.
CHECKOUT_TAG = hashlib.sha256(str(ROOT).encode()).hexdigest()[:4]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "horaedb.cluster"
LABS = CACHE / "labs"
TOOLS = CACHE / "tools"
TOOLS_BIN = TOOLS / "usr" / "bin"


@contextlib.contextmanager
def locked(name: str) -> Iterator[None]:
    """Hold a lock between processes, so that two of them never create the same thing at once."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / f".{name}.lock").open("w") as handle:
        fcntl.flock(handle, fcntl.LOCK_EX)
        yield


def write_atomically(path: Path, text: str) -> None:
    """Replace a file in one step, so that readers never see a partial file."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    temporary.touch(0o644)
    temporary.write_text(text)
    temporary.replace(path)
