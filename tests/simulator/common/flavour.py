"""Faults of the broken builds, for tests of rollbacks, and the version text of both simulators."""

from __future__ import annotations

import sys
import threading
from typing import Any, Dict

from common import log
from common.buildinfo import FLAVOUR, VERSION

# A real build prints its branch here.
BRANCH = "v%s (simulator)" % VERSION


def identity(daemon: str) -> Dict[str, Any]:
    """Return the answer to GET /debug/simulator."""
    return {"simulator": True, "daemon": daemon, "version": VERSION}


def die_like_an_old_glibc(program: str) -> None:
    if FLAVOUR == "badglibc":
        sys.stderr.write("%s: /lib/x86_64-linux-gnu/libc.so.6: version `GLIBC_2.35' not found (required by %s)\n" % (program, program))
        sys.exit(1)


def misbehave_at_start() -> None:
    """Simulate a broken build. crash: panic and exit. mute: keep running, but never listen on a port."""
    if FLAVOUR == "crash":
        log.error("thread 'main' panicked 'simulated crash of this build' at \"src/main.rs:42\"")
        sys.exit(1)
    if FLAVOUR == "mute":
        log.info("Server is starting")
        threading.Event().wait()
