"""The output of the `brief` callback."""

from __future__ import annotations

import pytest
import yaml

from tests.unit.action.playbook_runner import ansible


@pytest.mark.parametrize(("options", "times", "failures"), [([], 0, 1), (["-v"], 1, 2)], ids=["brief", "verbose"])
def test_empty_plays_and_skipped_tasks_are_left_out_and_a_failure_is_printed_once(tmp_path, options, times, failures):
    tasks = [{"name": "Skipped task", "ansible.builtin.debug": {}, "when": False}, {"ansible.builtin.fail": {"msg": "{{ 'disk' }} is full"}}]
    plays = [{"name": "Empty play", "hosts": "all:!all"}, {"name": "Busy play", "hosts": "all", "gather_facts": False, "tasks": tasks}]
    (tmp_path / "play.yml").write_text(yaml.safe_dump(plays))
    run = ansible(tmp_path, "playbook", "-i", "db1,", "-c", "local", "play.yml", *options, ANSIBLE_STDOUT_CALLBACK="horaedb.cluster.brief")
    output = run.stdout + run.stderr
    assert [output.count(text) for text in ("[Empty play]", "[Skipped task]", "[Busy play]", "disk is full")] == [times, times, 1, failures], output
    assert run.returncode == 2
