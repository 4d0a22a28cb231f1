"""Run the tests: install the requirements, run the stages, print a table and a summary line."""

from __future__ import annotations

import os
import shutil
import signal
import tempfile
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from types import FrameType
from typing import IO, Optional

from lab import binaries, engine, environment, hosts, priority, reports, stages, watched
from lab.console import LabError, announce
from lab.context import Context
from lab.paths import ROOT

REPORTS = ROOT / "build" / "reports"
BYTECODE = ROOT / "build" / "code" / "hosts"
# The time limit of one run. The variable can set an earlier end, in seconds since 1970, so that several runs share a limit.
MINUTES = 68
DEADLINE_VARIABLE = "LAB_DEADLINE"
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


def _fresh_folder(stage: stages.Stage) -> Path:
    folder = REPORTS / stage.name.replace(":", "-")
    if folder.exists():
        shutil.rmtree(folder)
    folder.mkdir(parents=True)
    return folder


def _run(stage: stages.Stage, bin_folder: Path, total_deadline: float, output: Optional[IO[str]] = None) -> reports.Outcome:
    started = time.monotonic()
    folder = _fresh_folder(stage)
    problem, real, unfinished = None, False, False
    try:
        with _BUILDING:
            binary_paths = binaries.ensure(str(bin_folder / "python")) if stage.binaries else {}
        real = bool(binary_paths)
        BYTECODE.mkdir(parents=True, exist_ok=True)
        variables = {**environment.variables(bin_folder), **binary_paths, **reports.variables(folder, real), engine.BYTECODE_VARIABLE: str(BYTECODE)}
        stage.run(Context(bin_folder, variables, folder, min(started + stage.deadline, total_deadline), output, background=stage.beside))
    except LabError as error:
        problem = str(error)
        # A stage that is still within its own limit isn't at fault if the time of the whole run ends.
        unfinished = isinstance(error, watched.OutOfTime) and stage.skippable and total_deadline < started + stage.deadline
    finally:
        if stage.lab is not None and stage.lab.folder.exists():
            hosts.down(stage.lab)
    counts = reports.count(folder.glob("*.xml")) if stage.tests else None
    if unfinished and not (counts and counts.failed) and not (folder / reports.FAILED).exists():
        return reports.Outcome(stage.name, time.monotonic() - started, None, unfinished=True)
    skipped = reports.skips(folder.glob("*.xml"))
    forbidden_skips = reports.left_out(skipped, real) if stage.forbids_skips else []
    return reports.judge(stage.name, time.monotonic() - started, counts, problem, skipped, forbidden_skips, reports.unsteady(folder))


def _run_buffered(stage: stages.Stage, bin_folder: Path, total_deadline: float) -> reports.Outcome:
    """Run a stage and print its output when it ends, because another stage runs beside it."""
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
        outcome = _run(stage, bin_folder, total_deadline, output)
        output.seek(0)
        text = output.read()
    announce(f"\n=== {stage.name}\n{text}=== {stage.name}: {outcome.verdict} ({outcome.seconds:.0f} s)")
    explained = not outcome.problem or outcome.unsteady or (outcome.counts and outcome.counts.failed)
    return outcome if explained else replace(outcome, last_words=reports.last_words(text))


def _run_unbuffered(stage: stages.Stage, bin_folder: Path, total_deadline: float) -> reports.Outcome:
    announce(f"\n=== {stage.name}")
    outcome = _run(stage, bin_folder, total_deadline)
    announce(f"=== {stage.name}: {outcome.verdict} ({outcome.seconds:.0f} s)")
    return outcome


class Queue:
    """Waiting stages, in the order in which they start. `deadline`: when all stages must have ended."""

    def __init__(self, waiting: Sequence[stages.Stage], deadline: float) -> None:
        self._waiting = list(waiting)
        self._deadline = deadline
        self._taking = threading.Lock()
        # Maps each stage that was left out to the reason.
        self.omitted: dict[str, str] = {}

    def take(self) -> Optional[stages.Stage]:
        """Return the next stage for which enough time is left, or None. Record the reason for each stage that is left out."""
        with self._taking:
            while self._waiting:
                stage = self._waiting.pop(0)
                seconds_left = self._deadline - time.monotonic()
                if not stage.min_seconds_left or stage.min_seconds_left <= seconds_left:
                    return stage
                self.omitted[stage.name] = (
                    f"{seconds_left / 60:.0f} min were left, and it needs {stage.min_seconds_left / 60:.0f}; run: python3 -m lab test {stage.name}"
                )
            return None


def _in_lanes(
    selection: Sequence[stages.Stage], run_one: Callable[[stages.Stage], reports.Outcome], keep_going: bool, deadline: float
) -> tuple[list[reports.Outcome], Mapping[str, str]]:
    """Run two stages at a time: a stage that measures, and another at low priority.
    Return the outcomes in the order in which the stages ended, and the stages left out with the reasons.
    Don't add a third: on a slow machine an idle cluster takes half a processor, and three clusters leave no time for the playbooks.
    After a failure no further stage starts, unless `keep_going` is set.
    """
    measuring = Queue([stage for stage in selection if not stage.beside], deadline)
    others = Queue(
        sorted((stage for stage in selection if stage.beside), key=lambda stage: (not stage.first, bool(stage.min_seconds_left), not stage.long)), deadline
    )
    outcomes: list[reports.Outcome] = []
    announce(f"running in parallel; the output of each stage follows when it ends: {', '.join(stage.name for stage in selection)}")

    def must_stop() -> bool:
        return watched.stopped.is_set() or not keep_going and any(outcome.problem for outcome in outcomes)

    def lane(*queues: Queue) -> None:
        while not must_stop() and (stage := next(filter(None, (queue.take() for queue in queues)), None)):
            outcomes.append(run_one(stage))

    with ThreadPoolExecutor(2) as pool:
        lanes = [pool.submit(lane, measuring, others), pool.submit(lane, others)]
        try:
            for future in lanes:
                future.result()
        except BaseException:
            watched.stopped.set()
            raise
    return outcomes, {**measuring.omitted, **others.omitted}


def run(stage_names: Sequence[str], keep_going: bool, minutes: Optional[int] = None, suite: Optional[str] = None) -> int:
    """Run the tests. `minutes`: the time limit for all stages together and for each of them, for longer runs than usual."""
    _handle_signals()
    shared_seconds = float(os.environ.get(DEADLINE_VARIABLE) or "inf") - time.time()
    deadline = time.monotonic() + min(60 * (minutes or MINUTES), shared_seconds)
    selection = stages.select(stages.every_stage(), stage_names, suite)
    if minutes:
        selection = [replace(stage, deadline=60 * minutes) for stage in selection]
    unable = {stage.name: stage.unable for stage in selection if stage.unable}
    selection = [stage for stage in selection if not stage.unable]
    if stage_names or minutes:
        selection = [replace(stage, min_seconds_left=0, skippable=False) for stage in selection]
    started = time.monotonic()
    bin_folder = environment.ensure("test", {part for stage in selection for part in stage.needs})
    outcomes = [reports.Outcome("setup", time.monotonic() - started, None)]
    omitted: Mapping[str, str] = {}
    if len(selection) > 1:
        with priority.niceness_counts():
            stage_outcomes, omitted = _in_lanes(selection, lambda stage: _run_buffered(stage, bin_folder, deadline), keep_going, deadline)
        outcomes += stage_outcomes
    else:
        outcomes += [_run_unbuffered(stage, bin_folder, deadline) for stage in selection]
    finished_stages = {outcome.stage for outcome in outcomes}
    not_started = {stage.name: omitted.get(stage.name, "") for stage in selection if stage.name not in finished_stages}
    announce("\n" + reports.table(outcomes, {**unable, **not_started}))
    announce(reports.closing_line(outcomes, len(omitted) + len(unable)))
    return 1 if any(outcome.problem for outcome in outcomes) else 0
