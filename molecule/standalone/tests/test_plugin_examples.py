"""The examples of the supported modules run as written."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

from tests.support import playbook
from tests.support.cluster import Cluster
from tests.unit.modules.plugin_docs import EXAMPLES

SNAPSHOTS = "/var/backups/horaemeta-manual"


def test_the_examples_of_the_supported_modules_run(inventory: Path, cluster: Cluster, on: Callable[[str], Any], tmp_path: Path) -> None:
    """`shard` needs dynamic topology, so tests/unit/modules/test_documentation.py runs its example."""
    examples = tmp_path / "examples.yml"
    examples.write_text("".join(text for name, text in EXAMPLES.items() if name != "shard"))
    try:
        run = playbook.run(str(examples), inventory)
        assert (run.rc, run.changed) == (0, 1), run.output
        assert [name.endswith(".snapshot") for name in on("one").file(SNAPSHOTS).listdir()] == [True]
    finally:
        on("one").check_output("rm -rf %s", SNAPSHOTS)
    # Ansible skips a play without hosts, and `debug` accepts an undefined variable.
    for text in ("The leader of defaultCluster is one.", "log.levle", "tested.storage.findings: []", "ready.assignment:", "leadership.leader: one"):
        assert text in run.output, run.output
    assert re.search(r"saved.key_count: [1-9]", run.output), run.output
    assert "undefined" not in run.output.lower(), run.output
    cluster.assert_whole()
