"""The commands in the docs that an operator runs on a host or sends to a daemon."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support import manual
from tests.support.cluster import Cluster

ON_HOSTS = [block for block in manual.blocks("sh") if re.match(r"curl (?!.*https)|export ETCDCTL", block.text)]


@pytest.mark.parametrize("block", ON_HOSTS, ids=str)
def test_a_documented_command_succeeds(block: manual.Block, cluster: Cluster, on: Callable[[str], Any]) -> None:
    """The URLs, statements and options in the docs are correct."""
    assert on("one").check_output("sh -ec %s", block.at(cluster.nodes["one"]).replace("curl ", "curl --silent --show-error --fail "))
    cluster.assert_whole()


def test_the_inventory_plugin_finds_the_hosts(cluster: Cluster, tmp_path: Path) -> None:
    """The example's file name and options are correct."""
    [block] = [block for block in manual.blocks("yaml") if block.text.startswith("plugin:")]
    (tmp_path / block.file).write_text(block.at(cluster.nodes["one"]))
    result = subprocess.run(["ansible-inventory", "-i", tmp_path / block.file, "--list"], check=True, capture_output=True, text=True, timeout=60)
    assert all(json.loads(result.stdout)[group]["hosts"] for group in ("horaemeta", "horaedb"))
