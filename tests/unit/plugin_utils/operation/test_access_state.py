"""The login of the write-read test, and the host from which preflight reads the cluster."""

from __future__ import annotations

import base64
import json

import pytest
from ansible.errors import AnsibleError
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.access_state import AccessState


def access_state(users_file="", hostvars=None, **variables):
    hostvars = hostvars or {"meta1": {}}
    run = {"hostvars": hostvars, "groups": {}, "ansible_play_hosts_all": list(hostvars), "ansible_play_hosts": list(hostvars), "inventory_hostname": "meta1"}
    topology = {"nodes": [{"host": "db1", "users_file": users_file}]}
    return AccessState({**run, "preflight_result": {"topology": topology, "topology_json": json.dumps(topology)}, **variables}, lambda value: value)


def test_a_member_logs_in_with_the_users_of_the_data_nodes():
    hostvars = {"meta1": {}, "db1": {"horaedb_users": {"app": {"password": "canary"}}}}
    assert access_state("users.csv", hostvars).login() == {"username": "app", "password": "canary"}
    assert access_state("", hostvars).login() == {}


def test_a_custom_users_file_provides_the_login_and_must_match_everywhere():
    contents = {"db1": None, "db2": b"app,canary\n", "db3": b"app,other\n", "db4": b"app,canary\r\n"}
    results = [{"item": {"host": host}, **({"content": base64.b64encode(text).decode()} if text else {})} for host, text in contents.items()]
    state = access_state("/etc/users", __preflight_users_files={"results": [*results, {"item": {"host": "db5"}, "unreachable": True}]})
    assert state.login() == {"username": "app", "password": "canary"}
    assert set(state.users_file_problems()) == {"db1", "db3"}


@pytest.mark.parametrize(("admitted", "expected"), [([], ""), (["meta1", "meta2"], ""), (["meta2"], "meta2"), (["empty", "meta2"], "meta2")])
def test_a_new_host_doesnt_read_the_cluster_through_closed_firewalls(admitted, expected):
    states = {host: {"access": ["admitted"] if host in admitted else [], "runs": host != "empty"} for host in ("meta1", "empty", "meta2")}
    hostvars = {host: {"preflight_host": {"state": state}} for host, state in states.items()}
    assert access_state(hostvars=hostvars).admitted_host() == expected


def test_users_that_preflight_has_not_seen_are_refused():
    """Otherwise users defined in the variables of a later play would leave the cluster open."""
    with pytest.raises(AnsibleError, match="horaedb_users"):
        access_state("", inventory_hostname="db1", horaedb_users={"app": "canary"}).users_configs()


@pytest.mark.parametrize(("path", "options"), [("users.csv", []), ("/etc/users", ["--volume=/etc/users:/etc/users:ro"])])
def test_a_custom_users_file_is_mounted_into_the_container(path, options):
    assert access_state(path, inventory_hostname="db1").users_volumes() == options
