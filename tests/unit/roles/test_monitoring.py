"""The role monitoring in a user's playbook, with only the controller as its host."""

import json
import os
import subprocess
import sys

import pytest

from tests.support.playbook import ROOT


def play(folder, role_variables, *options):
    playbook = folder / "playbook.yml"
    playbook.write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "roles": [{"role": "horaedb.cluster.monitoring", "vars": role_variables}]}]))
    command = [sys.executable, "-m", "ansible", "playbook", "-i", str(ROOT / "inventories" / "cluster"), str(playbook), *options]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".collections"), "PWD": str(folder)}
    result = subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=240, check=False)
    return result.returncode, result.stdout + result.stderr


def test_the_files_are_written_to_a_relative_folder(tmp_path):
    rc, output = play(tmp_path, {}, "-e", "horaedb_monitoring_dir=out", "--check", "--diff")
    assert rc == 0 and not (tmp_path / "out").exists(), output
    rc, output = play(tmp_path, {}, "-e", "horaedb_monitoring_dir=out")
    assert rc == 0, output
    assert len(json.loads((tmp_path / "out/file_sd/horaedb-defaultCluster.json").read_text())) == 21
    assert {path.parent.name for path in tmp_path.glob("out/*/*")} == {"dashboards", "file_sd", "rules", "scrape_configs"}


@pytest.mark.parametrize(
    ("role_variables", "exit_code", "words"),
    [({"horaedb_monitoring_dir": "out"}, 2, "horaedb_monitoring_dir is only set for this play or role"), ({}, 0, "The inventory has no monitoring")],
)
def test_a_call_without_an_effect_names_the_reason(tmp_path, role_variables, exit_code, words):
    rc, output = play(tmp_path, role_variables)
    assert rc == exit_code and words in output and not (tmp_path / "out").exists(), output
