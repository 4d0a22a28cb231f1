"""Run packs of tests: install their requirements, run them, print a table and a summary line."""

from __future__ import annotations

import shutil
import signal
import tempfile
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from types import FrameType
from typing import IO, Optional

from lab import binaries, engine, environment, hosts, packs, reports, watched
from lab.console import LabError, announce
from lab.context import Context
from lab.paths import ROOT

REPORTS = ROOT / "build" / "reports"
BYTECODE = ROOT / "build" / "code" / "hosts"
# A pack that runs longer is taken to hang, and fails. The longest needs about 45 minutes on 2 cores.
HANG_MINUTES = 70
# A third pack would starve the others: on a slow machine an idle cluster takes half a processor.
PACKS_AT_ONCE = 2
_BUILDING = threading.Lock()


def _interrupt(number: int, _frame: Optional[FrameType]) -> None:
    # Like Ctrl-C: end the started processes and remove the labs. Ignore a second signal, which would interrupt this: when a terminal is lost, both the
    # shell and the kernel send one, and make forwards its own.
    signal.signal(number, signal.SIG_IGN)
    raise KeyboardInterrupt


def _handle_signals() -> None:
    signal.signal(signal.SIGTERM, _interrupt)
    # Sent when the terminal is lost. With nohup the signal is ignored, and the tests continue.
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:
        signal.signal(signal.SIGHUP, _interrupt)


def _run_pack(pack: packs.Pack, bin_folder: Path, minutes: float, output: Optional[IO[str]] = None) -> reports.Outcome:
    started = time.monotonic()
    folder = REPORTS / pack.name.replace(":", "-")
    if folder.exists():
        shutil.rmtree(folder)
    folder.mkdir(parents=True)
    BYTECODE.mkdir(parents=True, exist_ok=True)
    error, real_daemons = None, False
    try:
        with _BUILDING:
            binary_paths = binaries.ensure(str(bin_folder / "python")) if pack.uses_daemons else {}
        real_daemons = bool(binary_paths)
        cache = "" if pack.name in packs.MEASURED else str(BYTECODE)
        variables = {**environment.variables(bin_folder), **binary_paths, **reports.variables(folder), engine.BYTECODE_VARIABLE: cache}
        pack.run(Context(bin_folder, variables, folder, started + 60 * minutes, output))
    except LabError as failure:
        error = str(failure)
    finally:
        if (folder / reports.FAILURES).exists():
            print("\nFailures before the pack was ended:\n" + (folder / reports.FAILURES).read_text(encoding="utf-8"), file=output, flush=True)
        if pack.lab is not None and pack.lab.folder.exists():
            hosts.down(pack.lab)
    results = reports.read(folder, real_daemons) if pack.has_reports else None
    return reports.Outcome(pack.name, time.monotonic() - started, results, error)


def _run_buffered(pack: packs.Pack, bin_folder: Path, minutes: float) -> reports.Outcome:
    """Run a pack and print its output when it ends, because another pack may run beside it."""
    announce(f"=== {pack.name} starts; its output follows when it ends")
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
        outcome = _run_pack(pack, bin_folder, minutes, output)
        output.seek(0)
        text = output.read()
    announce(f"\n=== {pack.name}\n{text}=== {pack.name}: {outcome.verdict} ({outcome.seconds:.0f} s)")
    return replace(outcome, last_lines=reports.last_lines(text))


def _run_all(selection: Sequence[packs.Pack], bin_folder: Path, minutes: float, keep_going: bool) -> list[reports.Outcome]:
    """Run the packs that can share the machine, then the others one at a time. After a failure no further pack starts, unless `keep_going` is set."""
    outcomes: list[reports.Outcome] = []

    def run_unless_stopped(pack: packs.Pack) -> None:
        if not watched.stopped.is_set() and (keep_going or not any(outcome.problem for outcome in outcomes)):
            outcomes.append(_run_buffered(pack, bin_folder, minutes))

    with ThreadPoolExecutor(PACKS_AT_ONCE) as pool:
        try:
            list(pool.map(run_unless_stopped, [pack for pack in selection if not pack.alone]))
        except BaseException:
            watched.stopped.set()
            raise
    for pack in selection:
        if pack.alone:
            run_unless_stopped(pack)
    return outcomes


def run(names: Sequence[str], keep_going: bool, minutes: float = HANG_MINUTES) -> int:
    """Run the packs with these names and return the exit code. `minutes`: the time limit of each pack."""
    _handle_signals()
    selection = packs.select(packs.every_pack(), names)
    started = time.monotonic()
    bin_folder = environment.ensure("test", {part for pack in selection for part in pack.needs})
    outcomes = [reports.Outcome("setup", time.monotonic() - started)]
    outcomes += _run_all(selection, bin_folder, minutes, keep_going) if len(selection) > 1 else [_run_pack(selection[0], bin_folder, minutes)]
    finished = {outcome.pack for outcome in outcomes}
    announce("\n" + reports.table(outcomes, [pack.name for pack in selection if pack.name not in finished]))
    announce(reports.closing_line(outcomes))
    return 1 if any(outcome.problem for outcome in outcomes) else 0
