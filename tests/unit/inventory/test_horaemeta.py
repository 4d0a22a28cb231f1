"""The inventory plugin for a running cluster, run through ansible-inventory."""

from __future__ import annotations

import json
import pathlib

import pytest
import yaml
from ansible.errors import AnsibleParserError
from ansible_collections.horaedb.cluster.plugins.inventory import horaemeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import inventory_rules

from tests.unit.action.playbook_runner import ansible
from tests.unit.helpers.cluster_world import World

KEYED_GROUPS = [{"key": "horaedb_shards | length | string", "prefix": "shards"}]


def write_inventory(folder: pathlib.Path, world: World, member: str, **overrides: object) -> None:
    meta = world.topology.member(member)
    assert meta is not None
    options = {"plugin": "horaedb.cluster.horaemeta", "members": ["http://127.0.0.1:1", meta.etcd.url], "http_port": meta.http_port}
    (folder / "production.horaemeta.yml").write_text(yaml.safe_dump({**options, **overrides}))


def test_the_inventory_lists_members_leader_and_data_nodes(world: World, tmp_path: pathlib.Path) -> None:
    """The first configured member doesn't answer, so the plugin has to try the next one."""
    write_inventory(tmp_path, world, "meta2", keyed_groups=KEYED_GROUPS)
    run = ansible(tmp_path, "inventory", "-i", "production.horaemeta.yml", "--list")
    inventory = json.loads(run.stdout, object_hook=lambda value: value.get("__ansible_unsafe", value))
    assert "horaemeta" in inventory, run.stderr
    assert inventory["horaemeta"]["hosts"] == ["name-meta1", "name-meta2", "name-meta3"]
    assert inventory["horaemeta_leader"]["hosts"] == ["name-meta1"]
    assert inventory["horaedb"]["hosts"] == ["192.0.2.21", "192.0.2.22", "192.0.2.23"]
    assert inventory["_meta"]["hostvars"]["name-meta3"]["ansible_host"] == "192.0.2.13"
    assert inventory["_meta"]["hostvars"]["192.0.2.21"]["horaedb_shards"] == [0, 3, 6]
    assert inventory["_meta"]["hostvars"]["192.0.2.21"]["horaedb_registered_as"].startswith("192.0.2.21:")
    # backup.yml would refuse an inventory with unknown variables.
    variable_names = {name for variables in inventory["_meta"]["hostvars"].values() for name in variables if name.startswith("hora")}
    assert variable_names <= inventory_rules.known_variables()
    assert inventory["shards_2"]["hosts"] == ["192.0.2.23"]


def test_a_member_that_does_not_answer_has_no_version(world: World) -> None:
    """A dead member must not make the whole inventory fail."""
    [meta, *_others] = world.topology.members
    assert horaemeta._version(meta.etcd.url, Client(5)) == "3.5.12"
    assert horaemeta._version("http://127.0.0.1:1", Client(5)) == ""


@pytest.mark.parametrize(
    ("names", "is_single_member", "expected"),
    [
        (["0.0.0.0", "192.0.2.11"], False, "192.0.2.11"),
        (["0.0.0.0", "0.0.0.0"], True, "192.0.2.19"),
        (["127.0.0.1"], True, "192.0.2.19"),
        (["localhost"], False, None),
    ],
)
def test_a_remote_host_never_gets_a_loopback_or_wildcard_address(names: list[str], is_single_member: bool, expected: str | None) -> None:
    """Otherwise, with a cluster installed with upstream's defaults, operators who reboot its hosts would reboot their own machine."""
    if expected is None:
        with pytest.raises(AnsibleParserError, match="member one advertises the address localhost"):
            horaemeta._reachable_address(names, "192.0.2.19", is_single_member, "member one")
    else:
        assert horaemeta._reachable_address(names, "192.0.2.19", is_single_member, "member one") == expected
    assert horaemeta._reachable_address(names[:1], "127.0.0.1", is_single_member, "member one") == "127.0.0.1", "a member on this machine keeps the loopback address"


def test_the_error_is_clear_when_no_member_answers(world: World, tmp_path: pathlib.Path) -> None:
    write_inventory(tmp_path, world, "meta1")
    world.stop()
    run = ansible(tmp_path, "inventory", "-i", "production.horaemeta.yml", "--list", "--export")
    output = run.stdout + run.stderr
    assert "no member returned the member list" in output and "Correct the option members" in output
    assert "Traceback" not in output


def test_an_invalid_member_url_is_reported_and_the_next_is_tried(world: World, tmp_path: pathlib.Path) -> None:
    invalid_urls = ["192.0.2.11:2379", "http://[::1:2379", "http://192.0.2.12:port"]
    meta = world.topology.member("meta2")
    assert meta is not None
    write_inventory(tmp_path, world, "meta2", members=[*invalid_urls, meta.etcd.url])
    run = ansible(tmp_path, "inventory", "-i", "production.horaemeta.yml", "--list")
    assert "name-meta1" in run.stdout, run.stderr
    write_inventory(tmp_path, world, "meta2", members=invalid_urls)
    run = ansible(tmp_path, "inventory", "-i", "production.horaemeta.yml", "--list")
    stderr = " ".join(run.stderr.split())
    assert stderr.count("write it as http://HOST:2379") >= len(invalid_urls) and "192.0.2.11:2379: not an http:// address" in stderr, stderr
