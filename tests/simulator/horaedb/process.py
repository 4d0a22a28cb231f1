"""Panics and shutdown of a horaedb-server process."""

from __future__ import annotations

import os
import random
import signal
import socket
import sys
from typing import Mapping, NoReturn, Optional

from common import log

CONFIG_FAILURE = 101
# Measured on the real daemon: this share of SIGTERM stops ends with exit code 1, without losing an acknowledged row.
SHUTDOWN_RACE = 0.08
RACE_WORDS = (
    "Cannot drop a runtime in a context where blocking is not allowed. "
    "This happens when a runtime is dropped from within an asynchronous context."
)


PANIC_HOOK = "src/components/panic_ext/src/lib.rs:57"
# The real binary has no debug information, so its backtrace only hides the lines before it.
FRAMES = 30


def panic(message: str, where: str = "src/server/src/server.rs:229", thread: str = "main") -> NoReturn:
    """Log a panic with a backtrace and exit with 1. A panic in any thread ends the process."""
    frames = "".join("%4d: <unknown>\n" % number for number in range(FRAMES))
    log.error("thread '%s' panicked '%s' at \"%s\"\n%s" % (thread, message, where, frames), PANIC_HOOK)
    sys.stdout.flush()
    os._exit(1)


def panic_early(message: str, where: str) -> NoReturn:
    """Print a panic to standard error, like Rust before the logger has started, and exit with 101."""
    sys.stderr.write(
        "thread 'main' panicked at %s:\n%s\nnote: run with `RUST_BACKTRACE=1` environment variable to display a backtrace\n"
        % (where, message)
    )
    sys.stderr.flush()
    os._exit(CONFIG_FAILURE)


def wait_for_signals() -> NoReturn:
    """Wait until a signal handler ends the process. pause() isn't enough: handlers run in the main thread, but any thread may receive the signal.
    On busy processors, 60 of 150 processes with many short-lived threads never ended.
    """
    reader, writer = socket.socketpair()
    writer.setblocking(False)
    signal.set_wakeup_fd(writer.fileno(), warn_on_full_buffer=False)
    while True:
        reader.recv(1)


def races_at_shutdown(seed: Optional[str]) -> bool:
    return random.Random(seed).random() < SHUTDOWN_RACE


def stop(environment: Mapping[str, str] = os.environ) -> NoReturn:
    """End the process after SIGTERM, without flushing tables, closing shards or releasing locks."""
    if races_at_shutdown(environment.get("HORAE_SIM_SEED")):
        panic(RACE_WORDS, "/usr/local/cargo/registry/src/tokio-1.29.1/src/runtime/blocking/shutdown.rs:51")
    sys.stdout.flush()
    os._exit(0)
