"""Text for operators is readable with Ansible's default configuration, and output for programs stays intact."""

from __future__ import annotations

import json

import pytest

from tests.unit.action.playbook_runner import ansible

PLAY = {"hosts": "localhost", "gather_facts": False, "tasks": [{"horaedb.cluster.show": {"text": "one\n  two"}}]}


@pytest.mark.parametrize(("callback", "expected"), [("default", "\none\n  two\n"), ("ansible.builtin.minimal", '"msg": "one\\n  two"')])
def test_text_is_printed_plain_or_as_json_depending_on_the_callback(tmp_path, callback, expected):
    (tmp_path / "play.yml").write_text(json.dumps([PLAY]))
    run = ansible(tmp_path, "playbook", "play.yml", ANSIBLE_STDOUT_CALLBACK=callback)
    assert run.returncode == 0, run.stderr
    assert [text for text in ("\none\n  two\n", '"msg": "one\\n  two"') if text in run.stdout] == [expected]
