"""Misspelt variables and groups get a finding with the correct name, and unrelated names are ignored."""

from __future__ import annotations

import pathlib

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import inventory_rules

CLUSTER = {"horaemeta": "horaemeta", "horaedb": "horaedb"}
GROUPS = {"all": ["m1", "d1", "x"], "horaemeta": ["m1"], "horaedb": ["d1"]}


def variable_findings(*names: str) -> list[tuple[str, str]]:
    findings = inventory_rules.problems({"d1": names}, GROUPS, CLUSTER)
    assert {finding.rule for finding in findings} <= {"inventory.variable"}
    return [(finding.what, finding.change) for finding in findings]


@pytest.mark.parametrize(
    ("name", "suggestion"),
    [
        ("horaedb_porst", None),
        ("horeadb_data_dir", "horaedb_data_dir"),
        ("horaemeta_defaultcluster_node_count", "horaemeta_default_cluster_node_count"),
        ("horaedb_dowtime", "horaedb_downtime"),
        ("meta_proxy_prot", "meta_proxy_port"),
        ("horae_brake_lock", "horaedb_cluster_break_lock"),
        ("hoaredb_binary", "horaedb_binary"),
        ("horaedb_object_stores", "horaedb_object_store"),
        ("HORAEDB_HTTP_PORT", "horaedb_http_port"),
        ("Horaemeta_Address", "horaemeta_address"),
        ("horaedb_log_level", "horaedb_settings.logger.level"),
        ("horaemeta_log_level", "horaemeta_settings.log.level"),
        ("horaedb_server_http_port", "horaedb_http_port"),
        ("horaedb_log_dirs", "horaedb_log_dir"),
    ],
)
def test_a_misspelt_variable_gets_the_nearest_name_as_a_suggestion(name: str, suggestion: str | None) -> None:
    [(message, change)] = variable_findings(name)
    assert name in message
    assert change.startswith("Did you mean %s?" % suggestion if suggestion else "Did you mean horaedb_")


@pytest.mark.parametrize(("name", "is_key"), [("horaedb_log_level", True), ("horaedb_log_dirs", False)])
def test_a_suggested_key_is_distinguished_from_a_variable(name: str, is_key: bool) -> None:
    [(_what, change)] = variable_findings(name)
    assert ("nested dictionary" in change) is is_key


@pytest.mark.parametrize(
    "name",
    [
        pytest.param("horaedb_server_grpc_server_cq_count", id="HoraeDB ignores the key"),
        pytest.param("horaedb_limiter_rules_type", id="the key is inside a list"),
        pytest.param("horaedb_logger_filter", id="the key is only slightly similar"),
    ],
)
def test_unsuitable_keys_are_not_suggested(name: str) -> None:
    assert inventory_rules.similar_keys(name) == []


def test_a_custom_variable_with_a_reserved_prefix_gets_no_suggestion() -> None:
    [(_what, change)] = variable_findings("horaedb_zzzzzzzzzzzzzzzzz")
    assert "horaedb_" in change and "Did you mean" not in change


@pytest.mark.parametrize(
    "name", ["horae", "my_horaedb_port", "hostname", "monitoring_horaedb", "horaedb_result", "site_name", "mysql_port", "HORAE_TEST", "shards"]
)
def test_unrelated_variables_are_ignored(name: str) -> None:
    assert variable_findings(name) == []


def test_every_variable_of_the_collection_is_accepted() -> None:
    assert variable_findings(*inventory_rules.known_variables()) == []


@pytest.mark.parametrize("typo", ["swapped", "missing"])
def test_every_swapped_or_missing_letter_is_detected(typo: str) -> None:
    """If ALIKE is too high, a typo before the first underscore goes unnoticed."""
    known_names, missed = inventory_rules.known_variables(), []
    for name in sorted(known_names):
        for index in range(1, len(name) - 1):
            misspelt = name[:index] + (name[index + 1] + name[index] + name[index + 2 :] if typo == "swapped" else name[index + 1 :])
            # An unknown name with one of the collection's prefixes is always reported, even if it resembles no known name.
            if not misspelt.startswith(inventory_rules.PREFIXES) and misspelt not in known_names and not variable_findings(misspelt):
                missed.append(misspelt)
    assert missed == []


def test_hosts_with_the_same_typo_share_one_finding() -> None:
    [finding] = inventory_rules.problems({"d1": ["horaedb_porst"], "d2": ["horaedb_porst", "x"], "d3": []}, GROUPS, CLUSTER)
    assert finding.hosts == ("d1", "d2")


@pytest.mark.parametrize("name", ["horeadb", "horaedbs", "HoraeDB", "horae_db", "horaemetas", "horae_meta", "horadb"])
def test_a_misspelt_group_is_reported_with_its_hosts(name: str) -> None:
    [finding] = inventory_rules.problems({}, {**GROUPS, name: ["x", "d1"]}, CLUSTER)
    assert (finding.rule, finding.hosts) == ("inventory.group", ("x",))
    assert "Did you mean horae" in finding.change and "_group=%s" % name in finding.change


@pytest.mark.parametrize(
    ("name", "members"),
    [
        ("horaedb_cluster", ["m1", "d1"]),
        ("horaedbs", ["d1"]),  # another group for hosts that are already in the cluster
        ("horaedb_2", ["x"]),  # another cluster
        ("databases", ["x"]),
        ("horaedb_spare", ["x"]),
        ("horeadb", []),
    ],
)
def test_unrelated_groups_are_ignored(name: str, members: list[str]) -> None:
    assert inventory_rules.problems({}, {**GROUPS, name: members}, CLUSTER) == []


def test_the_default_group_name_is_ignored_if_custom_groups_are_set() -> None:
    groups = {"tsdb_meta": ["m1"], "tsdb": ["d1"], "horaedb": ["x"]}
    assert inventory_rules.problems({}, groups, {"horaemeta": "tsdb_meta", "horaedb": "tsdb"}) == []


def test_a_value_that_ansible_has_cut_off_is_refused() -> None:
    """Otherwise a data node would be stopped for a command that then runs without its arguments."""
    # Names like these are legitimate: Ansible uses them for facts, and some operators for variables.
    assert inventory_rules.problems({"d1": ["ansible_eth0.100", "my-var"]}, GROUPS, CLUSTER) == []
    for leftover in ("_raw_params", "--option"):
        [finding] = inventory_rules.problems({"d1": [leftover], "m1": [leftover]}, GROUPS, CLUSTER)
        assert (finding.rule, finding.hosts) == ("inventory.cut-off", ()) and "apt-get --yes upgrade" in finding.change


def load_inventory(folder: pathlib.Path, **files: str) -> InventoryManager:
    """Write an inventory and load it. `files` maps file names to contents; in a name, __ stands for / and _yml for .yml."""
    for name, text in files.items():
        path = folder / name.replace("__", "/").replace("_yml", ".yml").replace("_ini", ".ini")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    return InventoryManager(DataLoader(), [str(folder)])


HOSTS = "horaedb: {hosts: {db1: }}\n"


def test_hooks_and_certificates_may_be_in_the_inventory_directory(tmp_path: pathlib.Path) -> None:
    """Release 0.5.0 recommends this location for hooks."""
    inventory = load_inventory(
        tmp_path, hosts_yml=HOSTS, hooks__drain_yml="---\n# Drain it.\n\n- name: Drain\n  debug:\n", tls__key="-----BEGIN PRIVATE KEY-----\n"
    )
    assert inventory_rules.file_problems(inventory, inventory.get_groups_dict(), ["db1"]) == []


def test_an_inventory_file_that_ansible_could_not_read_is_refused(tmp_path: pathlib.Path) -> None:
    """Otherwise a static cluster would be created without the hosts of that file."""
    inventory = load_inventory(tmp_path, hosts_yml=HOSTS, more__good_yml=HOSTS, more__bad_ini="[horaedb]\ndb4 ansible_host=192.0.2.24 ; new\n")
    [finding] = inventory_rules.file_problems(inventory, inventory.get_groups_dict(), ["db1"])
    assert finding.rule == "inventory.unread" and str(tmp_path / "more" / "bad.ini") in finding.what


@pytest.mark.parametrize(
    ("text", "encoding", "word"),
    [
        ("[horaedb]\ndb1\n", "utf-8-sig", "byte order mark"),
        ("db1 ansible_host=192.0.2.1\n[horaedb]\ndb1\n", "utf-8-sig", "byte order mark"),
        ("[horaedb]\ndb1\n", "utf-16", "byte order mark"),
        ("# K\xf6ln\nhoraedb: {hosts: {db1: }}\n", "cp1252", "UTF-8"),
    ],
)
def test_the_encoding_of_an_unread_file_is_named(tmp_path: pathlib.Path, text: str, encoding: str, word: str) -> None:
    """A byte order mark becomes part of the first host's name, so the host loses its address."""
    (tmp_path / ("hosts.ini" if text.startswith(("[", "db1")) else "hosts.yml")).write_text(text, encoding=encoding)
    [finding] = inventory_rules.unread_file(load_inventory(tmp_path))
    assert word in finding.change


def test_a_relative_path_and_a_list_of_hosts_are_read(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    load_inventory(tmp_path, hosts_yml=HOSTS)
    monkeypatch.chdir(tmp_path)
    assert inventory_rules.unread_file(InventoryManager(DataLoader(), ["./hosts.yml", "db1,db2"])) == []


def test_a_comment_after_a_byte_order_mark_is_harmless(tmp_path: pathlib.Path) -> None:
    assert inventory_rules.unread_file(load_inventory(tmp_path, hosts_ini="\ufeff# ours\n[horaedb]\ndb1\n")) == []


@pytest.mark.parametrize(
    ("files", "refused"),
    [
        ({"group_vars__all_yml": "horaedb_http_port: 1\n", "group_vars__all__vault_yml": "x: 1\n"}, ["all.yml"]),
        ({"host_vars__db1_yml": "$ANSIBLE_VAULT;1.1\n", "host_vars__db1__a_yml": "x: 1\n"}, ["db1.yml"]),
        ({"group_vars__all_yml": "x: 1\n", "group_vars__all__a_yml": "x: 1\n"}, []),
        ({"group_vars__All_yml": "horaedb_http_port: 1\n"}, ["All.yml"]),
        ({"group_vars__horaedb.YML": "horaedb_http_port: 1\n"}, ["horaedb.YML"]),
        ({"host_vars__db1_yml.txt": "horaedb_http_port: 1\n"}, ["db1.yml.txt"]),
        ({"group_vars__Others_yml": "horaedb_http_port: 1\n"}, []),
        ({"group_vars__others_yml": "horaedb_http_port: 1\n", "group_vars__others__a_yml": "x: 1\n"}, []),
        ({"group_vars__all_yml": "horaedb_http_port: 1\n", "group_vars__horaedb__a_yml": "x: 1\n"}, []),
    ],
)
def test_variables_that_ansible_ignores_are_refused(tmp_path: pathlib.Path, files: dict[str, str], refused: list[str]) -> None:
    """Otherwise a variable is reported as missing although the operator sees it in a file. Files without the collection's variables are accepted."""
    inventory = load_inventory(tmp_path, hosts_yml=HOSTS + "others: {hosts: {x: }}\n", **files)
    findings = inventory_rules.file_problems(inventory, inventory.get_groups_dict(), ["db1"])
    assert [finding.rule for finding in findings] == ["inventory.hidden"] * len(refused)
    assert all(name in finding.what for name, finding in zip(refused, findings))
