"""Records of the real daemons' behaviour, one file per scenario, and their comparison with this run."""

from __future__ import annotations

import json
import pathlib
import re
import subprocess
from dataclasses import dataclass, field
from typing import Any, Dict, List, Set

from harness.cluster import Binaries
from harness.normal import merge_record, normalize, record_differences

FOLDER = pathlib.Path(__file__).resolve().parents[1] / "recorded"
# The existing records contain this text.
UNKNOWN_VERSION = "not said by the binary"


class TrackedResults(Dict[str, Any]):
    """The results of a scenario. It remembers which ones a test has read."""

    def __init__(self, results: Dict[str, Any], real: bool = False) -> None:
        super().__init__(results)
        self.real = real
        self.read_keys: Set[str] = set()

    def __getitem__(self, key: str) -> Any:
        self.read_keys.add(key)
        return super().__getitem__(key)


@dataclass
class Summary:
    """Counts the cases. A case is a test of a scenario's results."""

    cases: int = 0
    compared: int = 0
    unrecorded: List[str] = field(default_factory=list)
    differences: List[str] = field(default_factory=list)
    record_versions: Set[str] = field(default_factory=set)

    def line(self) -> str:
        source = " of %s" % ", ".join(sorted(self.record_versions)) if self.record_versions else ""
        unrecorded_note = ", %d without a record" % len(self.unrecorded) if self.unrecorded else ""
        return "contract: %d cases, %d compared with records%s%s" % (self.cases, self.compared, source, unrecorded_note)


class Records:
    def __init__(self, folder: pathlib.Path = FOLDER) -> None:
        self._folder = folder
        self._loaded: Dict[str, Any] = {}
        self.summary = Summary()
        # The results of each scenario that any test has read.
        self._read_keys: Dict[str, Set[str]] = {}

    def compare(self, case: str, scenario: str, results: TrackedResults) -> List[str]:
        """Return the differences between this run and the record of the case. Cases without a record are counted."""
        self._read_keys.setdefault(scenario, set()).update(results.read_keys)
        record = self._load(scenario)
        self.summary.cases += 1
        if not results.read_keys or not results.read_keys <= set(record["seen"]):
            self.summary.unrecorded.append(case)
            return []
        self.summary.compared += 1
        self.summary.record_versions.add("%s (%s)" % (record["horaedb"], record["date"]))
        differences = [
            difference
            for key in sorted(results.read_keys)
            for difference in record_differences(record["seen"][key], normalize(dict.__getitem__(results, key), key), key)
        ]
        self.summary.differences += ["%s: %s" % (case, difference) for difference in differences]
        return differences

    def write(self, scenario: str, results: Dict[str, Any], versions: Dict[str, str], date: str) -> None:
        """Save the results that tests have read, in this run or an earlier one."""
        old_values = self._load(scenario)["seen"]
        keys = [key for key in results if key in self._read_keys.get(scenario, ()) or key in old_values]
        values = {key: normalize(results[key], key) for key in keys}
        values = {key: merge_record(old_values[key], value) if key in old_values else value for key, value in values.items()}
        if values:
            self._folder.mkdir(exist_ok=True)
            text = json.dumps({"date": date, **versions, "seen": values}, indent=1, ensure_ascii=False)
            (self._folder / (scenario + ".json")).write_text(text + "\n", encoding="utf-8")

    def _load(self, scenario: str) -> Any:
        if scenario not in self._loaded:
            path = self._folder / (scenario + ".json")
            self._loaded[scenario] = json.loads(path.read_text(encoding="utf-8")) if path.exists() else {"seen": {}}
        return self._loaded[scenario]


def daemon_versions(binaries: Binaries) -> Dict[str, str]:
    """Return the versions that the binaries report. A plain build of HoraeMeta reports none."""
    return {"horaemeta": _version(binaries.meta, "--version"), "horaedb": _version(binaries.db, "-V")}


def version_output(binary: str, flag: str) -> str:
    """Return the version output. HoraeMeta prints it to stderr."""
    result = subprocess.run([binary, flag], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=20, check=True)
    return result.stdout


def _version(binary: str, flag: str) -> str:
    match = re.search(r"\d+\.\d+\.\d+\S*", version_output(binary, flag))
    return match.group() if match else UNKNOWN_VERSION
