"""Stories: each story runs one cluster through a sequence of events, and tests check what it recorded.
Stories mostly wait, so all stories that the selected tests need run in parallel.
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
from harness.cluster import Binaries, Cluster, Settings, build_simulator, find_etcd
from harness.network import NoNetwork, enter
from harness.records import FOLDER, Records, Told, said_of_version, versions
from harness.storage import Bucket, Store, kafka

# Clusters running at the same time. With eight on two cores, simulated or real, locks and heartbeats were sometimes too late.
AT_ONCE, REAL_AT_ONCE = 5, 4
# The environment variable that overrides this number.
STORIES = "HORAE_STORIES"
# The environment variable that makes a run with real daemons update the records.
RECORD = "HORAE_RECORD"

Story = Callable[["Stage"], Any]
RECORDS = pytest.StashKey[Records]()
# About every fiftieth election of real daemons deadlocks the new leader (docs/troubleshooting.md), and the tests can't resolve it. The results of such a story
# are useless, so it is repeated, with at most this number of attempts, and listed in the summary. Simulators hang only on request.
TELLINGS = 3
RETOLD = pytest.StashKey[List[str]]()


class Stage:
    """The environment of a story: its clusters are stopped when it ends."""

    def __init__(self, root: pathlib.Path, binaries: Binaries, store: Store) -> None:
        self.root = root
        self.binaries = binaries
        self._store = store
        self._clusters: List[Cluster] = []
        self._open = contextlib.ExitStack()
        self._bucket: Optional[Bucket] = None

    def cluster(self, **settings: Any) -> Cluster:
        cluster = Cluster(self.root / ("c%d" % len(self._clusters)), self.binaries, Settings(**settings))
        self._clusters.append(cluster)
        self._open.callback(cluster.stop)
        return cluster

    def bucket(self) -> Bucket:
        self._bucket = self._bucket or self._store.bucket(re.sub("[^a-z0-9]", "-", self.root.name))
        return self._bucket

    def shared_storage(self) -> Dict[str, Any]:
        """Return the settings of a cluster with S3 and Kafka."""
        broker = self._open.enter_context(kafka(self.root / "kafka", self.binaries.real))
        return {"store": self.bucket().settings(), "wal": {"type": "Kafka", "kafka": {"client": {"boost_brokers": [broker]}}}}

    def hung(self) -> List[str]:
        return [name for cluster in self._clusters for name in cluster.hung()]

    def said(self) -> str:
        return "\n".join(cluster.said() for cluster in self._clusters)

    def close(self) -> None:
        self._open.close()


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "story(function): the story whose outcome the test judges")
    config.addinivalue_line("markers", "unrecorded(why): no case to be held against the real daemons")
    config.stash[RECORDS] = Records()
    config.stash[RETOLD] = []


@pytest.fixture(scope="session")
def binaries(tmp_path_factory: pytest.TempPathFactory) -> Binaries:
    """Return the daemons to test: by default the simulators of this checkout, or those named by HORAE_META_BIN and HORAE_DB_BIN, usually real ones."""
    find_etcd()
    meta, db = os.environ.get("HORAE_META_BIN"), os.environ.get("HORAE_DB_BIN")
    if meta and db:
        daemons = Binaries(meta, db, real="simulator" not in said_of_version(meta, "--version"))
    elif meta or db:
        raise AssertionError("set both HORAE_META_BIN and HORAE_DB_BIN, or none of them")
    else:
        daemons = build_simulator(tmp_path_factory.mktemp("bin"))
    if os.environ.get(RECORD) and not daemons.real:
        raise AssertionError("%s writes what real daemons do: set HORAE_META_BIN and HORAE_DB_BIN to them" % RECORD)
    return daemons


@pytest.fixture(scope="session")
def store() -> Iterator[Store]:
    try:
        enter()
    except NoNetwork as error:
        pytest.exit(str(error), returncode=pytest.ExitCode.USAGE_ERROR)
    store = Store()
    yield store
    store.close()


def tell(story: Story, root: pathlib.Path, binaries: Binaries, store: Store, retold: List[str]) -> Any:
    for attempt in range(1, TELLINGS + 1):
        home = root / ("%s-%d" % (root.name, attempt))
        home.mkdir()
        stage = Stage(home, binaries, store)
        try:
            return story(stage)
        except Exception as error:
            hung = stage.hung() if binaries.real else []
            if not hung or attempt == TELLINGS:
                error.add_note(stage.said())
                raise
            retold.append("%s, because %s hung after an election (%s)" % (story.__name__, ", ".join(hung), error))
        finally:
            stage.close()
            # Up to 730 MB per story, most of it from etcd. Keep the logs next to it, for finding out why a story failed.
            for data in home.glob("c*/*/data/*/"):
                shutil.rmtree(data, ignore_errors=True)
    raise AssertionError("unreachable: the last telling returns or raises")


class Stories:
    """Runs each story once, and again if one of its tests is repeated: by then nearly all other stories have ended, and the machine is less busy."""

    def __init__(self, begin: Callable[[Story], Future[Any]]) -> None:
        self._begin = begin
        self._tellings: Dict[Story, List[Future[Any]]] = {}

    def told(self, story: Story, telling: int = 1) -> Future[Any]:
        runs = self._tellings.setdefault(story, [])
        while len(runs) < telling:
            runs.append(self._begin(story))
        return runs[telling - 1]


@pytest.fixture(scope="session")
def stories(request: pytest.FixtureRequest, binaries: Binaries, store: Store, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stories]:
    needed_stories: Dict[Story, None] = {}
    for item in request.session.items:
        for marker in item.iter_markers("story"):
            needed_stories[marker.args[0]] = None
    at_once = int(os.environ.get(STORIES, REAL_AT_ONCE if binaries.real else AT_ONCE))
    with ThreadPoolExecutor(at_once) as pool:

        def begin(story: Story) -> Future[Any]:
            return pool.submit(tell, story, tmp_path_factory.mktemp(story.__name__), binaries, store, request.config.stash[RETOLD])

        runner = Stories(begin)
        for story in sorted(needed_stories, key=lambda story: -getattr(story, "seconds", 0)):
            runner.told(story)
        yield runner
    if os.environ.get(RECORD):
        runs = {story.__name__: runner.told(story) for story in needed_stories}
        successful = {name: run.result() for name, run in runs.items() if run.exception() is None}
        for name, results in successful.items():
            request.config.stash[RECORDS].write(name, results, versions(binaries), datetime.date.today().isoformat())


@pytest.fixture
def told(request: pytest.FixtureRequest, stories: Stories, binaries: Binaries) -> Any:
    """The results of the story in the test's marker. If the story failed, each of its tests fails."""
    story = story_of(request.node)
    # Set by pytest-rerunfailures, which may not be installed.
    run = stories.told(story, getattr(request.node, "execution_count", 1))
    failure = run.exception()
    if failure is not None:
        frames = [frame for frame in traceback.extract_tb(failure.__traceback__) if "/contract/" in frame.filename]
        notes = "\n".join(getattr(failure, "__notes__", ()))
        pytest.fail("%s broke off: %s\n%s\n%s" % (story.__name__, failure, notes, "".join(traceback.format_list(frames))), pytrace=False)
    return Told(run.result(), binaries.real)


def story_of(item: pytest.Item) -> Story:
    marker = item.get_closest_marker("story")
    assert marker is not None, "the test has no story"
    return marker.args[0]  # type: ignore[no-any-return]


@pytest.hookimpl(wrapper=True)
def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> Iterator[Any]:
    """After a successful test, compare its results with the record. With real daemons, differences are only listed."""
    result = yield
    results = pyfuncitem.funcargs.get("told")
    if isinstance(results, Told) and not list(pyfuncitem.iter_markers("unrecorded")):
        differences = pyfuncitem.config.stash[RECORDS].hold(pyfuncitem.name, story_of(pyfuncitem).__name__, results)
        if differences and not results.real:
            pytest.fail("not as recorded from the real daemons:\n" + "\n".join(differences), pytrace=False)
    return result


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    for line in config.stash[RETOLD]:
        terminalreporter.write_line("told again: " + line)
    tally = config.stash[RECORDS].tally
    if not tally.cases:
        return
    for line in tally.differing:
        terminalreporter.write_line("not as recorded: " + line)
    for case in tally.without:
        terminalreporter.write_line("without a record: " + case)
    if os.environ.get(RECORD):
        terminalreporter.write_line("what was seen is written into %s" % FOLDER)
    terminalreporter.write_line(tally.line())
