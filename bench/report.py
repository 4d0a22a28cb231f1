"""Write the results as tables into docs/measurements.md."""

from __future__ import annotations

import os
import platform
import re
import statistics
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

BEGIN, END = "<!-- measured: begin, written by make bench -->", "<!-- measured: end -->"
SITE, FLOOR = "site.yml", "ssh scripts"
WHAT = {"first": "bare hosts to a proven cluster", "again": "nothing to change"}
PICTURE = "![Seconds of a run by the number of hosts](performance.svg)"

# {"hosts", "who", "what", "seconds", "cpu", "moved"} of one run, or {"hosts", "who", "what", "executions"}.
Record = Mapping[str, Any]


def _of(records: Iterable[Record], key: str, **criteria: object) -> list[float]:
    return [float(record[key]) for record in records if key in record and all(record[name] == value for name, value in criteria.items())]


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "\n".join("| %s |" % " | ".join(row) for row in (head, ["---"] * len(head), *rows))


def _ratio(records: Sequence[Record], hosts: int, run_kind: str, tool: str) -> str:
    seconds, floor = (statistics.median(_of(records, "seconds", hosts=hosts, what=run_kind, who=name)) for name in (tool, FLOOR))
    return "%.2f" % (seconds / floor)


def comparison(records: Sequence[Record], run_kind: str) -> str:
    hosts = min(record["hosts"] for record in records)
    rows = []
    for tool in dict.fromkeys(record["who"] for record in records if record["hosts"] == hosts):
        seconds, cpu, moved = (_of(records, key, hosts=hosts, what=run_kind, who=tool) for key in ("seconds", "cpu", "moved"))
        modules = _of(records, "executions", hosts=hosts, what=run_kind, who=tool)
        rows.append(
            (
                tool,
                "%.1f / %.1f s" % (min(seconds), statistics.median(seconds)),
                _ratio(records, hosts, run_kind, tool),
                "%.1f s" % statistics.median(cpu),
                "%.2f MB" % (statistics.median(moved) / 1e6),
                "%d" % modules[0] if modules else "-",
            )
        )
    head = (WHAT[run_kind], "min / median", "ratio to the ssh scripts", "processor time of the controller", "traffic", "module executions")
    return _table(head, rows)


def growth(records: Sequence[Record]) -> str:
    sizes = sorted({record["hosts"] for record in records})
    rows = []
    for tool, run_kind in ((SITE, "first"), (FLOOR, "first"), (SITE, "again"), (FLOOR, "again")):
        durations = [min(_of(records, "seconds", hosts=size, what=run_kind, who=tool)) for size in sizes]
        per_host = (durations[-1] - durations[0]) / (sizes[-1] - sizes[0])
        rows.append(("%s, %s" % (tool, WHAT[run_kind]), *("%.1f s" % seconds for seconds in durations), "%.2f s" % per_host))
    return _table(("", *("%d hosts" % size for size in sizes), "each further host"), rows)


def machine() -> str:
    processor = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    return "%d cores (%s), %.0f GiB, Linux %s, Python %s; controller and hosts share them" % (
        os.cpu_count() or 0,
        processor.group(1) if processor else platform.machine(),
        memory,
        platform.release().split("-")[0],
        platform.python_version(),
    )


def write(records: Sequence[Record], path: Path) -> None:
    parts = (machine(), comparison(records, "first"), comparison(records, "again"), growth(records), PICTURE)
    text = path.read_text(encoding="utf-8")
    path.write_text("\n".join([text[: text.index(BEGIN)] + BEGIN, "\n\n".join(parts), text[text.index(END) :]]), encoding="utf-8")
