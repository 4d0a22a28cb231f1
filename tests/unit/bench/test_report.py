"""The tables of docs/measurements.md, out of figures that are easy to add up."""

from __future__ import annotations

from pathlib import Path

import pytest

from bench import report
from bench.report import FLOOR, SITE


def run(hosts: int, who: str, what: str, seconds: float) -> dict[str, object]:
    return {"hosts": hosts, "who": who, "what": what, "seconds": seconds, "cpu": seconds / 2, "moved": 1_500_000}


RECORDS = [
    {"hosts": 6, "who": SITE, "what": "first", "executions": 31},
    *(run(6, SITE, "first", seconds) for seconds in (30.0, 20.0, 22.0)),
    *(run(6, FLOOR, "first", seconds) for seconds in (11.0, 10.0, 12.0)),
    run(6, SITE, "again", 4.0),
    run(6, FLOOR, "again", 2.0),
    run(16, SITE, "first", 25.0),
    run(16, FLOOR, "first", 15.0),
    run(16, SITE, "again", 6.0),
    run(16, FLOOR, "again", 3.0),
]


def cells(table: str, first: str) -> list[str]:
    """Of the row that begins so."""
    (line,) = (line for line in table.splitlines() if line.startswith("| %s |" % first))
    return [cell.strip() for cell in line.strip("| ").split("|")][1:]


def test_the_comparison_has_medians_of_the_smallest_cluster() -> None:
    """Breaks when the best run of one is compared with the usual run of another, or when clusters of several sizes are mixed."""
    table = report.comparison(RECORDS, "first")
    assert cells(table, SITE) == ["20.0 / 22.0 s", "-", "11.0 s", "1.50 MB", "31"]
    assert cells(table, FLOOR) == ["10.0 / 11.0 s", "2.00", "5.5 s", "1.50 MB", "-"]


def test_growth_is_the_price_of_a_further_host() -> None:
    """Breaks when the hosts are counted and not those that were added."""
    table = report.growth(RECORDS)
    assert cells(table, "site.yml, nothing to change") == ["4.0 s", "6.0 s", "0.20 s"]
    assert cells(table, "ssh scripts, bare hosts to a proven cluster")[-1] == "0.50 s"


def test_the_model_goes_on_as_the_figures_do() -> None:
    """Breaks when the model for many hosts forgets what a run costs before its first host."""
    # (3 - 2) s more for ten hosts more, and 494 hosts more.
    assert "nothing to change: 0.10 s for each host, 51 s for 500 hosts" in report.model(RECORDS)


def test_only_what_the_bench_has_written_is_written_again(tmp_path: Path) -> None:
    """Breaks when a second bench adds its tables to the first one's, or takes the words around them along."""
    path = tmp_path / "measurements.md"
    path.write_text("before\n%s\nold\n%s\nafter\n" % (report.BEGIN, report.END))
    report.write(RECORDS, path)
    once = path.read_text()
    report.write(RECORDS, path)
    assert path.read_text() == once
    assert once.startswith("before\n") and once.endswith("after\n") and "old" not in once


def test_without_a_run_there_is_no_figure() -> None:
    """Breaks when a contender that never ran gets a row."""
    with pytest.raises(ValueError):
        report.growth([one for one in RECORDS if one["who"] != FLOOR])
