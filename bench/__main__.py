"""`make bench`: every tool deploys the same cluster on the same hosts, in turn. The results go into docs/measurements.md and its figure.
With BENCH_PROMETHEUS, a folder of collections with prometheus.prometheus, its role node_exporter is compared too.
"""

from __future__ import annotations

import hashlib
import json
import os
import tempfile
from collections.abc import Iterator
from dataclasses import asdict
from itertools import chain
from pathlib import Path

from bench import report
from bench.contenders import Ansible, Contender, Floor, FormerRelease, Installed, Prometheus, Pyinfra, Replay, Site, SiteWithFirewall
from bench.field import FOLDER, Field
from bench.report import Record
from lab import binaries, environment, venvs
from lab.console import announce, run
from lab.paths import CACHE, ROOT
from tests.support.meters import measured

HERE = Path(__file__).parent
ROUNDS = 3
# These sizes only measure the cost of each additional host. A run with 48 hosts would take a third of the 15 minutes.
MORE = (12, 24)
PROMETHEUS = "BENCH_PROMETHEUS"


def programs() -> Path:
    """Return the bin folder of an environment with the other tools and matplotlib."""
    requirements = HERE / "requirements.txt"
    venv = CACHE / f"venv-bench-{hashlib.sha256(requirements.read_bytes()).hexdigest()[:10]}"
    python = venvs.find_python(environment.OLDEST_PYTHON)
    assert python is not None, "the tests' own environment was made with one"
    venvs.ensure(venv, python, requirements)
    return venv / "bin"


def costs(field: Field, contender: Contender, run_kind: str) -> Record:
    if run_kind == "first":
        field.make_bare()
    cost = measured(getattr(contender, run_kind), field.bridge)
    announce(f"{field.size:3} hosts  {contender.name:24} {run_kind:6} {cost.seconds:6.1f} s")
    return {"hosts": field.size, "who": contender.name, "what": run_kind, **asdict(cost)}


def executions(field: Field, contender: Ansible) -> Iterator[Record]:
    for run_kind in ("first", "again"):
        if run_kind == "first":
            field.make_bare()
        yield {"hosts": field.size, "who": contender.name, "what": run_kind, "executions": contender.executions()}


def compare(size: int, tools: Path) -> Iterator[Record]:
    """Run all tools in turn in each round, so that other load on the machine affects them equally."""
    field = Field(size)
    site = Site(field)
    yield from executions(field, site)
    replay = Replay(field)
    with tempfile.TemporaryDirectory(prefix="bench-") as folder:
        contenders: list[Contender] = [Floor(field, replay), site, SiteWithFirewall(field), FormerRelease(field, Path(folder, "former"))]
        # Further rounds of the last two would take four more minutes.
        for contender in [*contenders * ROUNDS, Installed(field, Path(folder)), Pyinfra(field, replay, tools)]:
            # The second run without changes uses open connections.
            yield from (costs(field, contender, run_kind) for run_kind in ("first", "again", "again"))
    if collections := os.environ.get(PROMETHEUS):
        prometheus = Prometheus(field, Path(collections))
        yield from executions(field, prometheus)
        yield from (costs(field, prometheus, run_kind) for run_kind in ("first", "again"))


def grow(size: int) -> Iterator[Record]:
    field = Field(size)
    site = Site(field)
    yield from (costs(field, site, run_kind) for run_kind in ("first", "again", "again"))
    floor = Floor(field, Replay(field))
    yield from (costs(field, floor, run_kind) for run_kind in ("again", "again", "first"))


def main() -> None:
    FOLDER.mkdir(parents=True, exist_ok=True)
    environment.ensure("test", (environment.ENGINE, environment.HISTORY))
    # Use the simulators, even if the tests use other daemons.
    for name in binaries.VARIABLES:
        os.environ.pop(name, None)
    tools = programs()
    binaries.ensure(str(tools / "python"))
    records: list[Record] = []
    results = FOLDER / "results.json"
    try:
        for record in chain(compare(6, tools), *map(grow, MORE)):
            records.append(record)
            results.write_text(json.dumps(records, indent=1))
    finally:
        Field.close()
    run([str(tools / "python"), str(HERE / "plot.py"), str(results), str(ROOT / "docs" / "performance.svg")])
    report.write(records, ROOT / "docs" / "measurements.md")


if __name__ == "__main__":
    main()
