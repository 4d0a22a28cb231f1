"""Write the results as tables into docs/measurements.md."""

from __future__ import annotations

import os
import platform
import re
import statistics
from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from pathlib import Path
from typing import Any

from tests.figures import put

BEGIN, END = "<!-- measured: begin, written by make bench -->", "<!-- measured: end -->"
SITE, FLOOR = "site.yml", "ssh scripts"
WHAT = {"first": "bare hosts to a proven cluster", "again": "nothing to change"}
PICTURE = "![Seconds of a run by the number of hosts](performance.svg)"
# The number of hosts in the estimate beyond the capacity of one machine.
MANY = 500

# {"hosts", "who", "what", "seconds", "cpu", "moved"} of one run, or {"hosts", "who", "what", "executions"}.
Record = Mapping[str, Any]


def _of(records: Iterable[Record], key: str, **wanted: object) -> list[float]:
    return [float(one[key]) for one in records if key in one and all(one[name] == value for name, value in wanted.items())]


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "\n".join("| %s |" % " | ".join(row) for row in (head, ["---"] * len(head), *rows))


def _ratio(records: Sequence[Record], hosts: int, what: str, who: str) -> str:
    """Return how many times as long site.yml takes."""
    ours, others = (statistics.median(_of(records, "seconds", hosts=hosts, what=what, who=name)) for name in (SITE, who))
    return "-" if who == SITE else "%.2f" % (ours / others)


def comparison(records: Sequence[Record], what: str) -> str:
    hosts = min(record["hosts"] for record in records)
    rows = []
    for who in dict.fromkeys(record["who"] for record in records if record["hosts"] == hosts):
        seconds, cpu, moved = (_of(records, key, hosts=hosts, what=what, who=who) for key in ("seconds", "cpu", "moved"))
        modules = _of(records, "executions", hosts=hosts, what=what, who=who)
        rows.append(
            (
                who,
                "%.1f / %.1f s" % (min(seconds), statistics.median(seconds)),
                _ratio(records, hosts, what, who),
                "%.1f s" % statistics.median(cpu),
                "%.2f MB" % (statistics.median(moved) / 1e6),
                "%d" % modules[0] if modules else "-",
            )
        )
    head = (WHAT[what], "min / median", "site.yml takes, times as long", "processor time of the controller", "moved", "module executions")
    return _table(head, rows)


def growth(records: Sequence[Record]) -> str:
    sizes = sorted({record["hosts"] for record in records})
    rows = []
    for who, what in ((SITE, "first"), (FLOOR, "first"), (SITE, "again"), (FLOOR, "again")):
        found = [min(_of(records, "seconds", hosts=size, what=what, who=who)) for size in sizes]
        more = (found[-1] - found[0]) / (sizes[-1] - sizes[0])
        rows.append(("%s, %s" % (who, WHAT[what]), *("%.1f s" % seconds for seconds in found), "%.2f s" % more))
    return _table(("", *("%d hosts" % size for size in sizes), "for each more"), rows)


def model(records: Sequence[Record]) -> str:
    """Estimate the controller's processor time for many hosts, if the controller does nothing else."""
    sizes = sorted({record["hosts"] for record in records})
    sentences = []
    for what in ("first", "again"):
        least, most = (min(_of(records, "cpu", hosts=size, what=what, who=SITE)) for size in (sizes[0], sizes[-1]))
        each = (most - least) / (sizes[-1] - sizes[0])
        whole = least + each * (MANY - sizes[0])
        sentences.append("%s: %.2f s for each host, %.0f s for %d hosts" % (WHAT[what], each, whole, MANY))
    return "Processor time of the controller, by these figures: %s. Divide it by the controller's processors." % "; ".join(sentences)


def machine() -> str:
    processor = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    return "%s, %d cores (%s), %.0f GiB, Linux %s, Python %s; controller and hosts share them" % (
        date.today().isoformat(),
        os.cpu_count() or 0,
        processor.group(1) if processor else platform.machine(),
        memory,
        platform.release().split("-")[0],
        platform.python_version(),
    )


def write(records: Sequence[Record], path: Path) -> None:
    parts = (machine(), comparison(records, "first"), comparison(records, "again"), growth(records), PICTURE, model(records))
    path.write_text(put(path.read_text(encoding="utf-8"), BEGIN, END, "\n\n".join(parts)), encoding="utf-8")
