"""Each scenario runs a cluster through a sequence of events, and tests check its results.
Scenarios mostly wait, so all scenarios that the selected tests need run in parallel.
"""

from __future__ import annotations

import contextlib
import datetime
import os
import pathlib
import re
import shutil
import traceback
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, Callable, Dict, Iterator, List, Optional

import pytest
from harness.cluster import Binaries, Cluster, Settings, find_etcd
from harness.network import NetworkUnavailable, enter
from harness.records import FOLDER, Records, TrackedResults, daemon_versions, version_output
from harness.storage import Bucket, Store, kafka

from tests.simulator.build import build

# Clusters running at the same time. With eight on two cores, simulated or real, locks and heartbeats were sometimes too late.
PARALLEL_SIMULATED, PARALLEL_REAL = 5, 4
# The environment variable that overrides this number.
PARALLEL_VARIABLE = "HORAE_CONTRACT_JOBS"
# The environment variable that makes a run with real daemons update the records.
RECORD_VARIABLE = "HORAE_RECORD"

Scenario = Callable[["ScenarioContext"], Any]
RECORDS = pytest.StashKey[Records]()
# About every fiftieth election of real daemons deadlocks the new leader (docs/troubleshooting.md), and the tests can't resolve it. The results of such a
# scenario are useless, so it is repeated, with at most this number of attempts, and listed in the summary. Simulators hang only on request.
MAX_ATTEMPTS = 3
RETRIES = pytest.StashKey[List[str]]()
Runs = Dict[Scenario, Future[Any]]


class ScenarioContext:
    """The environment of a scenario: its clusters are stopped when it ends."""

    def __init__(self, root: pathlib.Path, binaries: Binaries, store: Store) -> None:
        self.root = root
        self.binaries = binaries
        self._store = store
        self._clusters: List[Cluster] = []
        self._cleanup = contextlib.ExitStack()
        self._bucket: Optional[Bucket] = None

    def cluster(self, **settings: Any) -> Cluster:
        cluster = Cluster(self.root / ("c%d" % len(self._clusters)), self.binaries, Settings(**settings))
        self._clusters.append(cluster)
        self._cleanup.callback(cluster.stop)
        return cluster

    def bucket(self) -> Bucket:
        self._bucket = self._bucket or self._store.bucket(re.sub("[^a-z0-9]", "-", self.root.name))
        return self._bucket

    def shared_storage(self) -> Dict[str, Any]:
        """Return the settings of a cluster with S3 and Kafka."""
        broker = self._cleanup.enter_context(kafka(self.root / "kafka", self.binaries.real))
        return {"store": self.bucket().settings(), "wal": {"type": "Kafka", "kafka": {"client": {"boost_brokers": [broker]}}}}

    def hung_members(self) -> List[str]:
        return [name for cluster in self._clusters for name in cluster.hung_members()]

    def describe(self) -> str:
        return "\n".join(cluster.describe() for cluster in self._clusters)

    def close(self) -> None:
        self._cleanup.close()


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "scenario(function): the scenario whose results the test checks")
    config.addinivalue_line("markers", "unrecorded(reason): don't compare the test's results with the records of the real daemons")
    config.stash[RECORDS] = Records()
    config.stash[RETRIES] = []


@pytest.fixture(scope="session")
def binaries(tmp_path_factory: pytest.TempPathFactory) -> Binaries:
    """Return the daemons to test: by default the simulators of this checkout, or those named by HORAE_META_BIN and HORAE_DB_BIN, usually real ones."""
    find_etcd()
    meta, db = os.environ.get("HORAE_META_BIN"), os.environ.get("HORAE_DB_BIN")
    if meta and db:
        daemons = Binaries(meta, db, real="simulator" not in version_output(meta, "--version"))
    elif meta or db:
        raise AssertionError("set both HORAE_META_BIN and HORAE_DB_BIN, or neither")
    else:
        paths = build(tmp_path_factory.mktemp("bin"))
        daemons = Binaries(str(paths["horaemeta-server"]), str(paths["horaedb-server"]), real=False)
    if os.environ.get(RECORD_VARIABLE) and not daemons.real:
        raise AssertionError("%s requires real daemons: set HORAE_META_BIN and HORAE_DB_BIN to their binaries" % RECORD_VARIABLE)
    return daemons


@pytest.fixture(scope="session")
def store() -> Iterator[Store]:
    try:
        enter()
    except NetworkUnavailable as error:
        pytest.exit(str(error), returncode=pytest.ExitCode.USAGE_ERROR)
    store = Store()
    yield store
    store.close()


def run_scenario(scenario: Scenario, root: pathlib.Path, binaries: Binaries, store: Store, retries: List[str]) -> Any:
    for attempt in range(1, MAX_ATTEMPTS + 1):
        attempt_dir = root / ("%s-%d" % (root.name, attempt))
        attempt_dir.mkdir()
        context = ScenarioContext(attempt_dir, binaries, store)
        try:
            return scenario(context)
        except Exception as error:
            hung_members = context.hung_members() if binaries.real else []
            if not hung_members or attempt == MAX_ATTEMPTS:
                error.add_note(context.describe())
                raise
            retries.append("%s, because %s hung after an election (%s)" % (scenario.__name__, ", ".join(hung_members), error))
        finally:
            context.close()
            # Up to 730 MB per scenario, most of it from etcd. Keep the logs next to it, for finding out why a scenario failed.
            for data_dir in attempt_dir.glob("c*/*/data/*/"):
                shutil.rmtree(data_dir, ignore_errors=True)
    raise AssertionError("unreachable: the last attempt returns or raises")


@pytest.fixture(scope="session")
def scenario_runs(request: pytest.FixtureRequest, binaries: Binaries, store: Store, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Runs]:
    """Start each scenario that a selected test needs, the longest first."""
    needed_scenarios: Dict[Scenario, None] = {}
    for item in request.session.items:
        for marker in item.iter_markers("scenario"):
            needed_scenarios[marker.args[0]] = None
    max_workers = int(os.environ.get(PARALLEL_VARIABLE, PARALLEL_REAL if binaries.real else PARALLEL_SIMULATED))
    with ThreadPoolExecutor(max_workers) as pool:

        def submit(scenario: Scenario) -> Future[Any]:
            return pool.submit(run_scenario, scenario, tmp_path_factory.mktemp(scenario.__name__), binaries, store, request.config.stash[RETRIES])

        runs = {scenario: submit(scenario) for scenario in sorted(needed_scenarios, key=lambda scenario: -getattr(scenario, "seconds", 0))}
        yield runs
    if os.environ.get(RECORD_VARIABLE):
        successful = {scenario.__name__: run.result() for scenario, run in runs.items() if run.exception() is None}
        for name, scenario_results in successful.items():
            request.config.stash[RECORDS].write(name, scenario_results, daemon_versions(binaries), datetime.date.today().isoformat())


@pytest.fixture
def results(request: pytest.FixtureRequest, scenario_runs: Runs, binaries: Binaries) -> Any:
    """The results of the scenario in the test's marker. If the scenario failed, each of its tests fails."""
    scenario = scenario_of(request.node)
    run = scenario_runs[scenario]
    failure = run.exception()
    if failure is not None:
        frames = [frame for frame in traceback.extract_tb(failure.__traceback__) if "/contract/" in frame.filename]
        notes = "\n".join(getattr(failure, "__notes__", ()))
        pytest.fail("scenario %s failed: %s\n%s\n%s" % (scenario.__name__, failure, notes, "".join(traceback.format_list(frames))), pytrace=False)
    return TrackedResults(run.result(), binaries.real)


def scenario_of(item: pytest.Item) -> Scenario:
    marker = item.get_closest_marker("scenario")
    assert marker is not None, "the test has no scenario"
    return marker.args[0]  # type: ignore[no-any-return]


@pytest.hookimpl(wrapper=True)
def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> Iterator[Any]:
    """After a successful test, compare its results with the record. With real daemons, differences are only listed."""
    result = yield
    scenario_results = pyfuncitem.funcargs.get("results")
    if isinstance(scenario_results, TrackedResults) and not list(pyfuncitem.iter_markers("unrecorded")):
        differences = pyfuncitem.config.stash[RECORDS].compare(pyfuncitem.name, scenario_of(pyfuncitem).__name__, scenario_results)
        if differences and not scenario_results.real:
            pytest.fail("the results differ from the record of the real daemons:\n" + "\n".join(differences), pytrace=False)
    return result


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    for line in config.stash[RETRIES]:
        terminalreporter.write_line("retried: " + line)
    summary = config.stash[RECORDS].summary
    if not summary.cases:
        return
    for line in summary.differences:
        terminalreporter.write_line("differs from the record: " + line)
    for case in summary.unrecorded:
        terminalreporter.write_line("without a record: " + case)
    if os.environ.get(RECORD_VARIABLE):
        terminalreporter.write_line("the results were recorded in %s" % FOLDER)
    terminalreporter.write_line(summary.line())
