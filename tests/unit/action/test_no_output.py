"""A command that doesn't run on the host, as with sudo's requiretty, is reported with a remedy."""

from __future__ import annotations

import json

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.horaedb.cluster.plugins.filter.status import preflight_report

from tests.unit.action.playbook_runner import ansible


@pytest.mark.parametrize("action", ["config_adopt", "connection_check"])
def test_a_command_without_output_is_reported_with_a_remedy(tmp_path, world, action):
    options = {"config_adopt": {"daemon": "horaedb"}, "connection_check": {"topology": world.topology.to_dict(), "host": "db1", "state": "addresses"}}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"horaedb.cluster." + action: options[action]}]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    run = ansible(tmp_path, "playbook", "play.yml", ANSIBLE_EXECUTABLE="/bin/true")
    assert run.returncode == 2 and "sudo sh -c id" in run.stdout, run.stdout + run.stderr


def test_the_preflight_report_names_a_host_without_output():
    with pytest.raises(AnsibleFilterError, match=r"db1.*ansible_pipelining"):
        preflight_report(["db1"], {"db1": {"survey": {"stderr": "sudo: sorry, you must have a tty to run sudo"}}}, "survey", {})
