"""The filters as templates use them: they accept values of any type and return file content or a clear error.

MappingProxyType stands for Ansible's own mappings, which aren't dicts.
"""

from __future__ import annotations

import sys
from collections.abc import Mapping
from types import MappingProxyType
from typing import Any

import pytest
import tomllib
from ansible.errors import AnsibleFilterError
from ansible_collections.horaedb.cluster.plugins.filter import cluster
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import daemon_config

from tests.unit.helpers.model_inventory import good

FILTERS = cluster.FilterModule().filters()
UNIT = {"description": "d", "user": "u", "group": "g", "command": "c"}


class TaggedStr(str):
    """A str subclass, like Ansible's strings that carry their origin."""


def test_to_toml_writes_plain_types() -> None:
    tree = MappingProxyType({"a": TaggedStr("x"), "t": MappingProxyType({"n": 1, "on": True, "list": (1, 2)})})
    assert tomllib.loads(FILTERS["to_toml"](tree)) == {"a": "x", "t": {"n": 1, "on": True, "list": [1, 2]}}


@pytest.mark.parametrize("value", [None, [None], {"a": None}, object()])
def test_to_toml_refuses_values_that_toml_cannot_represent(value: Any) -> None:
    with pytest.raises(AnsibleFilterError, match="to_toml: .*TOML knows"):
        FILTERS["to_toml"]({"a": value})


def test_to_toml_names_the_missing_library(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "tomli_w", None)
    with pytest.raises(AnsibleFilterError, match="pip install tomli-w"):
        FILTERS["to_toml"]({})


def test_config_filters_accept_a_serialized_topology() -> None:
    serialized = MappingProxyType(good().to_dict())
    overrides = {"logger": {"level": "debug"}}
    assert FILTERS["horaemeta_config"](serialized, "meta1") == daemon_config.horaemeta_config(good(), "meta1")
    assert FILTERS["horaedb_config"](serialized, "db1", overrides) == daemon_config.horaedb_config(good(), "db1", overrides)


@pytest.mark.parametrize(
    ("name", "topology", "host", "message"),
    [
        ("horaemeta_config", good().to_dict(), "db1", "horaemeta_config: db1 is not a HoraeMeta member"),
        ("horaedb_config", good().to_dict(), "meta1", "horaedb_config: meta1 is not a HoraeDB data node"),
        ("horaedb_config", {}, "db1", "horaedb_config: "),
    ],
)
def test_config_filters_refuse_a_wrong_host_or_topology(name: str, topology: Any, host: str, message: str) -> None:
    with pytest.raises(AnsibleFilterError, match=message):
        FILTERS[name](topology, host)


def test_service_unit_accepts_numbers_and_booleans_as_strings() -> None:
    """`-e horaedb_stop_timeout=60 -e horaedb_private_users=false` passes both values as strings."""
    unit = FILTERS["service_unit"]({**UNIT, "stop_timeout": "60", "limit_nofile": "1000", "private_users": "false"})
    assert {"TimeoutStopSec=60", "LimitNOFILE=1000", "PrivateUsers=no"} <= set(unit.splitlines())


@pytest.mark.parametrize(
    "change", [{"stop_timeout": "soon"}, {"limit_nofile": None}, {"private_users": "maybe"}, {"unknown": 1}, {"user": None, "extra": 5}]
)
def test_service_unit_refuses_invalid_options(change: dict[str, Any]) -> None:
    with pytest.raises(AnsibleFilterError, match="service_unit: "):
        FILTERS["service_unit"]({**UNIT, **change})


def test_host_files_returns_four_files_and_refuses_an_incomplete_spec() -> None:
    spec = {"name": "n", "user": "u", "data_dirs": (TaggedStr("/d"),), "log_dir": "/l"}
    assert [file["path"] for file in FILTERS["host_files"](MappingProxyType(spec))] == [
        "/etc/sysusers.d/n.conf",
        "/etc/tmpfiles.d/n.conf",
        "/etc/logrotate.d/n",
        "/etc/needrestart/conf.d/n.conf",
    ]
    with pytest.raises(AnsibleFilterError, match="host_files: "):
        FILTERS["host_files"]({"name": "n"})


def hostvars(leader: str | None, **results: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the variables that site.yml registers before a rolling restart: the results of preflight and of the daemon roles."""
    return {host: {"preflight_result": {"leader": leader}, **registered} for host, registered in results.items()}


@pytest.mark.parametrize(
    ("leader", "stale", "order"),
    [
        ("meta1", ["meta1", "meta2", "meta3"], ["meta2", "meta3", "meta1"]),
        ("meta3", ["meta1", "meta2", "meta3"], ["meta1", "meta2", "meta3"]),
        ("meta2", ["meta1", "meta2"], ["meta1", "meta2"]),
        ("meta1", ["meta3"], ["meta3"]),
        (None, ["meta1", "meta2"], ["meta1", "meta2"]),
        ("meta1", [], []),
    ],
)
def test_roll_order_lists_the_stale_hosts_with_the_leader_last(leader: str | None, stale: list[str], order: list[str]) -> None:
    hosts = ["meta1", "meta2", "meta3"]
    values = hostvars(leader, **{host: {"horaemeta_result": {"stale": host in stale}} for host in hosts})
    assert FILTERS["roll_order"](hosts, values, ["horaemeta_result"]) == order


def test_roll_order_lists_each_host_once_and_skips_hosts_without_results() -> None:
    values = hostvars(
        "meta1",
        db1={"horaedb_result": {"stale": False}, "meta_proxy_result": {"stale": True}},
        db2={"horaedb_result": {"stale": True}, "meta_proxy_result": {"stale": True}},
        db3={"horaedb_result": {"stale": False}, "meta_proxy_result": {"skipped": True}},
        db4={},
    )
    assert FILTERS["roll_order"](list(values), values, ["horaedb_result", "meta_proxy_result"]) == ["db1", "db2"]


def test_roll_order_works_without_a_preflight_result() -> None:
    values = {"db1": {"horaedb_result": {"stale": True}}}
    assert FILTERS["roll_order"](["db1"], values, ["horaedb_result"]) == ["db1"]


def test_filters_work_in_playbooks_made_with_release_0_4_0() -> None:
    """Otherwise a copied play would match no hosts, restart or repair nothing, and still succeed."""
    plan = {"restart": ["db2"], "lost": [3]}
    values = {
        "db1": {"preflight_result": {"remote": ["db1"], "lost": [3]}, "horaedb_result": {"stale": True}, "__repair": plan},
        "db2": {"preflight_result": {"remote": ["db1"], "lost": [3]}},
    }
    hosts = list(values)
    assert FILTERS["roll_order"](hosts, values, ["__horaedb", "__meta_proxy"]) == ["db1"]
    assert [FILTERS["storage_hosts"](hosts, values, skip) for skip in (False, True)] == [hosts, []]
    assert {step: FILTERS["repair_hosts"](hosts, values, step) for step in ("plan", "restart", "restore")} == {
        "plan": ["db1"],
        "restart": ["db2"],
        "restore": ["db1"],
    }


def test_a_full_roll_includes_every_host_and_starts_with_stopped_members() -> None:
    """A second member must not be stopped while the first is still down after an interrupted run."""
    values = {host: {"preflight_result": {"leader": "meta2", "down": ["meta3"]}} for host in ("meta1", "meta2", "meta3")}
    assert FILTERS["roll_order"](list(values), values, ["horaemeta_result"], True) == ["meta3", "meta1", "meta2"]
    assert FILTERS["roll_order"](list(values), values, ["horaemeta_result"], "false") == []


def test_maintenance_lists_a_host_in_both_groups_once_as_a_data_node() -> None:
    """No host may be rebooted twice, and the leader's host must not be first."""
    groups = {"horaemeta": ["m1", "m2", "both"], "horaedb": ["both", "d1"]}
    values = {host: {"preflight_result": {"leader": "m1", "down": []}} for host in ("m1", "m2", "both", "d1")}
    assert FILTERS["maintenance_order"](groups, values) == ["m2", "m1", "both", "d1"]
    assert FILTERS["maintenance_order"](groups, values, "false") == ["both", "d1"]


def test_maintenance_resumes_with_the_data_node_that_is_down() -> None:
    """Any other data node would wait for the node that is down. Without a quorum, both members count as down."""
    groups = {"horaemeta": ["h1", "h2"], "horaedb": ["h1", "h2", "h3"]}
    values = {host: {"preflight_result": {"leader": None, "down": ["h1", "h2"], "silent_nodes": ["h2"]}} for host in ("h1", "h2", "h3")}
    assert FILTERS["maintenance_order"](groups, values) == ["h2", "h1", "h3"]


def test_hosts_of_custom_groups_are_added_to_the_standard_groups() -> None:
    groups = {"tsdb_meta": ["m1"], "tsdb_data": ["d1", "d2"], "horaedb": ["d1"], "all": ["m1", "d1", "d2"]}
    hosts_to_add = FILTERS["hosts_of_other_groups"]
    assert hosts_to_add(groups, "horaemeta", "horaedb") == []
    assert hosts_to_add(groups, "tsdb_meta", "tsdb_data") == [{"host": "m1", "group": "horaemeta"}, {"host": "d2", "group": "horaedb"}]


@pytest.mark.parametrize(
    ("groups", "message"),
    [
        ({"tsdb_data": ["d1"]}, "horaemeta_group is tsdb_meta, and no host is in a group of that name"),
        ({"tsdb_meta": ["m1"], "horaemeta": ["m1", "m9"]}, r"the group horaemeta has other hosts as well \(m9\)"),
    ],
)
def test_an_empty_or_conflicting_custom_group_is_refused(groups: Mapping[str, list[str]], message: str) -> None:
    """A misspelt group would make the run do nothing, and a member of another cluster could be mistaken for one of this cluster."""
    with pytest.raises(AnsibleFilterError, match=message):
        FILTERS["hosts_of_other_groups"](groups, "tsdb_meta", "horaedb")


def test_daemons_in_use_come_from_the_registered_role_results() -> None:
    """The journal must list every daemon, and must omit hosts without results."""
    old, new = {"version": "2.1.0", "generation": "a"}, {"version": "2.2.0", "generation": "b"}
    values = {
        "db1": {"horaedb_result": {"before": old, "after": new}, "meta_proxy_result": {"before": {}, "after": new}},
        "db2": {"horaedb_result": {"skipped": True}},
        "meta1": {"horaemeta_result": {"before": old, "after": old}, "shard_keeper_result": {"before": {}, "after": {}}},
        "other": {},
    }
    assert FILTERS["daemons_in_use"]([*values, "gone"], MappingProxyType(values)) == {
        "before": {"db1": {"horaedb": old}, "meta1": {"horaemeta": old}},
        "after": {"db1": {"horaedb": new, "meta_proxy": new}, "meta1": {"horaemeta": old}},
    }


def test_a_failed_loop_reports_the_message_of_its_failed_item() -> None:
    """Otherwise remove_member.yml ends with `One or more items failed`."""
    loop = {"msg": "One or more items failed", "results": [{"msg": "fine"}, {"failed": True, "msg": "no quorum"}]}
    assert FILTERS["failures"](["m1"], {"m1": {"ansible_failed_result": loop}})["message"] == "m1: no quorum"


def test_failures_lists_the_failed_hosts_or_all_if_one_is_unreachable() -> None:
    """The recap must not blame healthy hosts, and a run must stop if a host is unreachable."""
    values: dict[str, Any] = {"db1": {}, "db2": {"ansible_failed_result": {"msg": "it crashed"}}, "db3": {"ansible_failed_result": {"msg": "too"}}}
    assert FILTERS["failures"](list(values), values) == {"hosts": ["db2", "db3"], "message": "db2: it crashed"}
    assert FILTERS["failures"](["db1"], values) == {"hosts": ["db1"], "message": "a host can't be reached"}


def snapshot(path: str, revision: int, changed: str = "-") -> dict[str, Any]:
    return {"kind": "snapshot", "path": path, "revision": revision, "keys": 9, "changed": changed}


def choose_source(restore_from: str | None, **sources: list[dict[str, Any]]) -> Any:
    """Call metadata_source with the sources of each member."""
    registered = {host: {"sources_result": {"sources": host_sources}} for host, host_sources in sources.items()}
    return FILTERS["metadata_source"](list(sources), registered, "sources_result", restore_from)


@pytest.mark.parametrize(
    ("restore_from", "source"),
    [("newest", ("m2", "/var/lib/horaemeta")), ("m1:/backups/old", ("m1", "/backups/old")), ("/srv/copy", ("", "/srv/copy")), (None, None), ("m1", None)],
)
def test_the_restore_source_is_the_newest_or_the_named_source(restore_from: Any, source: Any) -> None:
    """If no valid source is named, the refusal lists the sources, newest first."""
    choice = choose_source(restore_from, m1=[snapshot("/backups/old", 7)], m2=[dict(snapshot("/var/lib/horaemeta", 12), kind="database")])
    if source is None:
        positions = [choice["refusal"].index(text) for text in ("restore_from=m2 ", "database", "restore_from=m1:/backups/old ", "snapshot")]
        assert positions == sorted(positions)
    else:
        assert (choice["host"], choice["path"], choice["refusal"]) == (*source, "")


def test_newest_is_refused_if_the_later_snapshot_has_a_lower_revision() -> None:
    """Metadata discarded by an earlier restore can have the higher revision. It must not replace the changes made since."""
    choice = choose_source("newest", m1=[snapshot("/backups/old", 5000, "2026-11-24T10:00:00Z"), snapshot("/backups/new", 3500, "2026-11-25T10:00:00Z")])
    assert choice["path"] == "" and "as after a restore" in choice["refusal"] and "restore_from=m1:/backups/new " in choice["refusal"]


def test_newest_picks_the_highest_revision_among_snapshots_taken_together() -> None:
    """A member that lags by a few changes may write its snapshot last. That must not cause a refusal."""
    choice = choose_source("newest", m1=[snapshot("/backups/new", 5000, "2026-11-24T10:00:00Z")], m2=[snapshot("/backups/new", 4998, "2026-11-24T10:00:02Z")])
    assert choice == {"host": "m1", "path": "/backups/new", "refusal": ""}


@pytest.mark.parametrize(
    ("restore_from", "path"),
    [
        ("/backup/2026-12-22T10:00:00.snapshot", "/backup/2026-12-22T10:00:00.snapshot"),
        ("./10:00.snapshot", "/home/me/./10:00.snapshot"),
        ("10-00.snapshot", "/home/me/10-00.snapshot"),
        ("~/10-00.snapshot", "/root/10-00.snapshot"),
        ("m1:/backups/gone", ""),
        ("m9:/backups/old", ""),
    ],
)
def test_a_path_on_the_controller_may_have_colons(restore_from: str, path: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Snapshot names can contain a time. HOST:PATH is never looked up on the controller, and a relative path starts at the operator's directory."""
    monkeypatch.setenv("PWD", "/home/me")
    monkeypatch.setenv("HOME", "/root")
    choice = choose_source(restore_from, m1=[snapshot("/backups/old", 7)])
    assert (choice["host"], choice["path"], bool(choice["refusal"])) == ("", path, not path)


@pytest.mark.parametrize("restore_from", ["newest", "m1", None])
def test_without_member_sources_the_refusal_suggests_a_controller_path(restore_from: Any) -> None:
    """`newest` must be neither treated as a file name nor suggested if there are no sources."""
    choice = choose_source(restore_from, m1=[])
    assert choice["path"] == "" and "no member has" in choice["refusal"] and ("m1" in choice["refusal"]) == (restore_from == "m1")
    assert "restore_from=PATH" in choice["refusal"] and "`restored`" in choice["refusal"] and "newest" not in choice["refusal"]
    assert choose_source("/srv/copy", m1=[])["path"] == "/srv/copy"
