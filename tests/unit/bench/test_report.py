"""The tables of docs/measurements.md, built from figures that are easy to check by hand."""

from __future__ import annotations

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
    """Return the other cells of the row whose first cell is `first`."""
    (line,) = (line for line in table.splitlines() if line.startswith("| %s |" % first))
    return [cell.strip() for cell in line.strip("| ").split("|")][1:]


def test_the_comparison_has_medians_of_the_smallest_cluster() -> None:
    """The ratio must not compare a best run with a median, or mix clusters of different sizes."""
    table = report.comparison(RECORDS, "first")
    assert cells(table, SITE) == ["20.0 / 22.0 s", "2.00", "11.0 s", "1.50 MB", "31"]
    assert cells(table, FLOOR) == ["10.0 / 11.0 s", "1.00", "5.5 s", "1.50 MB", "-"]


def test_growth_is_the_time_per_additional_host() -> None:
    table = report.growth(RECORDS)
    assert cells(table, "site.yml, nothing to change") == ["4.0 s", "6.0 s", "0.20 s"]
    assert cells(table, "ssh scripts, bare hosts to a proven cluster")[-1] == "0.50 s"
