"""A real Kafka broker for the tests, on machines that can run one. Maven downloads its jars once."""

from __future__ import annotations

import re
import shutil
import tempfile
from pathlib import Path

from lab.console import LabError, announce, run
from lab.paths import CACHE, locked

VERSION = "4.3.1"
OLDEST_JAVA = 17
JARS = CACHE / f"kafka-{VERSION}"
FETCH_TIMEOUT = 600
POM = f"""\
<project><modelVersion>4.0.0</modelVersion><groupId>lab</groupId><artifactId>lab</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>{VERSION}</version></dependency>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>{VERSION}</version></dependency>
<dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.36</version></dependency>
</dependencies></project>
"""


def _has_java() -> bool:
    if shutil.which("java") is None:
        return False
    match = re.search(r'version "(\d+)', run(["java", "-version"], check=False, timeout=60).stderr)
    return match is not None and int(match.group(1)) >= OLDEST_JAVA


def can_run() -> bool:
    return JARS.is_dir() and _has_java()


def ensure() -> None:
    """Download Kafka's jars if Java and Maven are installed. Otherwise the tests use a simulated Kafka and report it."""
    if can_run():
        return
    if not _has_java() or shutil.which("mvn") is None:
        announce(f"no real Kafka on this machine, which needs java ({OLDEST_JAVA} or newer) and mvn: the tests use a fake broker")
        return
    with locked("kafka"):
        if not JARS.is_dir():
            try:
                _fetch(JARS)
            except LabError as error:
                announce(f"no real Kafka, because its jars can't be fetched; the tests use a fake broker. {error}")


def _fetch(target: Path) -> None:
    announce(f"fetching Kafka {VERSION} into {target}, for the tests of storage")
    with tempfile.TemporaryDirectory(prefix="kafka-", dir=CACHE) as folder:
        (Path(folder) / "pom.xml").write_text(POM)
        command = ["mvn", "--quiet", "--batch-mode", "dependency:copy-dependencies", f"-DoutputDirectory={folder}/jars"]
        run(command, cwd=Path(folder), timeout=FETCH_TIMEOUT)
        (Path(folder) / "jars").rename(target)
