"""Names that look like ours: each misspelt one is told with what it should be, and nobody else's is touched."""

from __future__ import annotations

import pathlib

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import MemberSeen, Observation
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import inventory_rules, run_rules

from tests.unit.helpers.model_inventory import good

CLUSTER = {"horaemeta": "horaemeta", "horaedb": "horaedb"}
GROUPS = {"all": ["m1", "d1", "x"], "horaemeta": ["m1"], "horaedb": ["d1"]}


def of_variables(*names: str) -> list[tuple[str, str]]:
    found = inventory_rules.problems({"d1": names}, GROUPS, CLUSTER)
    assert {finding.rule for finding in found} <= {"inventory.variable"}
    return [(finding.what, finding.change) for finding in found]


@pytest.mark.parametrize(
    ("name", "meant"),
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
    ],
)
def test_a_misspelt_variable_is_told_with_the_nearest_one(name: str, meant: str | None) -> None:
    [(what, change)] = of_variables(name)
    assert name in what
    assert change.startswith("Did you mean %s?" % meant if meant else "Did you mean horaedb_")


def test_a_variable_of_ones_own_is_told_which_names_are_free() -> None:
    [(_what, change)] = of_variables("horaedb_zzzzzzzzzzzzzzzzz")
    assert "horaedb_" in change and "Did you mean" not in change


@pytest.mark.parametrize("name", ["horae", "my_horaedb_port", "hostname", "monitoring_horaedb", "horaedb_result", "site_name", "mysql_port", "HORAE_TEST", "shards"])
def test_others_variables_are_left_alone(name: str) -> None:
    assert of_variables(name) == []


def test_every_variable_of_ours_is_known() -> None:
    assert of_variables(*inventory_rules.known()) == []


@pytest.mark.parametrize("letters", ["exchanged", "lost"])
def test_every_small_mistake_is_seen(letters: str) -> None:
    """Breaks when ALIKE is set so high that a mistake in the part before the first underscore passes."""
    known, missed = inventory_rules.known(), []
    for name in sorted(known):
        for at in range(1, len(name) - 1):
            wrong = name[:at] + (name[at + 1] + name[at] + name[at + 2 :] if letters == "exchanged" else name[at + 1 :])
            # One with our prefix is told of however little it is like another.
            if not wrong.startswith(inventory_rules.PREFIXES) and wrong not in known and not of_variables(wrong):
                missed.append(wrong)
    assert missed == []


def test_hosts_with_one_mistake_are_one_finding() -> None:
    [finding] = inventory_rules.problems({"d1": ["horaedb_porst"], "d2": ["horaedb_porst", "x"], "d3": []}, GROUPS, CLUSTER)
    assert finding.hosts == ("d1", "d2")


@pytest.mark.parametrize("name", ["horeadb", "horaedbs", "HoraeDB", "horae_db", "horaemetas", "horae_meta", "horadb"])
def test_a_misspelt_group_is_told_with_its_hosts(name: str) -> None:
    [finding] = inventory_rules.problems({}, {**GROUPS, name: ["x", "d1"]}, CLUSTER)
    assert (finding.rule, finding.hosts) == ("inventory.group", ("x",))
    assert "Did you mean horae" in finding.change and "_group=%s" % name in finding.change


@pytest.mark.parametrize(
    ("name", "members"),
    [
        ("horaedb_cluster", ["m1", "d1"]),
        ("horaedbs", ["d1"]),  # another name for hosts that are there
        ("horaedb_2", ["x"]),  # another cluster
        ("databases", ["x"]),
        ("horaedb_spare", ["x"]),
        ("horeadb", []),
    ],
)
def test_others_groups_are_left_alone(name: str, members: list[str]) -> None:
    assert inventory_rules.problems({}, {**GROUPS, name: members}, CLUSTER) == []


def test_a_group_that_the_inventory_names_otherwise() -> None:
    groups = {"tsdb_meta": ["m1"], "tsdb": ["d1"], "horaedb": ["x"]}
    assert inventory_rules.problems({}, groups, {"horaemeta": "tsdb_meta", "horaedb": "tsdb"}) == []


@pytest.mark.parametrize(("name", "refused"), [("linear", 0), ("ansible.builtin.linear", 0), ("debug", 0), ("mitogen_linear", 0), ("free", 1), ("host_pinned", 1)])
def test_strategies(name: str, refused: int) -> None:
    assert [finding.rule for finding in run_rules.strategy(name)] == ["run.strategy"] * refused


@pytest.mark.parametrize(
    ("voting", "forks", "refused"),
    [(0, 1, 1), (0, 2, 0), (1, 1, 0), (3, 1, 0)],
)
def test_forks(voting: int, forks: int, refused: int) -> None:
    """Breaks when members that wait for each other are started one after the other, or a living cluster is refused for nothing."""
    members = tuple(MemberSeen("meta%d" % (n + 1), reachable=n < voting, etcd_healthy=n < voting, learner=False) for n in range(3))
    found = run_rules.forks(good(), Observation(members=members, nodes=()), forks)
    assert [finding.rule for finding in found] == ["run.forks"] * refused
    assert not found or "2 members have to be started at once" in found[0].what


@pytest.mark.parametrize(("voting", "refused"), [(0, 0), (1, 0), (2, 1), (3, 1)])
def test_a_restore_needs_a_lost_quorum(voting: int, refused: int) -> None:
    """Breaks when everything since the snapshot is thrown away of a cluster that works, or is between two leaders."""
    members = tuple(MemberSeen("meta%d" % (n + 1), reachable=n < voting, etcd_healthy=n < voting, learner=False) for n in range(3))
    found = run_rules.restore(good(), Observation(members=members, nodes=()), ["meta1", "meta2", "meta3"])
    assert [finding.rule for finding in found] == ["run.restore"] * refused
    assert not found or "%d of 3 members" % voting in found[0].what


def test_a_restore_waits_for_nobody_who_is_left_out() -> None:
    """Breaks when a dead member's host is left out as the message about it says, and the others then wait for a quorum that it is part of."""
    [found] = run_rules.restore(good(), Observation((), ()), ["meta2", "meta3", "db1"])
    assert found.hosts == ("meta1",) and "Remove them from the group" in found.change


def test_a_value_that_ansible_has_cut_off_is_refused() -> None:
    """Breaks when a data node is stopped for a command that then runs without its arguments."""
    # As Ansible names facts, and some operators their variables.
    assert inventory_rules.problems({"d1": ["ansible_eth0.100", "my-var"]}, GROUPS, CLUSTER) == []
    for rest in ("_raw_params", "--option"):
        [found] = inventory_rules.problems({"d1": [rest], "m1": [rest]}, GROUPS, CLUSTER)
        assert (found.rule, found.hosts) == ("inventory.cut-off", ()) and "apt-get --yes upgrade" in found.change


def inventory_of(folder: pathlib.Path, **files: str) -> InventoryManager:
    """`files`: name with __ for / and _yml for .yml to text."""
    for name, text in files.items():
        path = folder / name.replace("__", "/").replace("_yml", ".yml").replace("_ini", ".ini")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    return InventoryManager(DataLoader(), [str(folder)])


HOSTS = "horaedb: {hosts: {db1: }}\n"


def test_hooks_and_certificates_may_be_in_the_folder_of_the_inventory(tmp_path: pathlib.Path) -> None:
    """Breaks when the place that release 0.5.0 recommends for hooks is refused."""
    inventory = inventory_of(tmp_path, hosts_yml=HOSTS, hooks__drain_yml="---\n# Drain it.\n\n- name: Drain\n  debug:\n", tls__key="-----BEGIN PRIVATE KEY-----\n")
    assert inventory_rules.file_problems(inventory, inventory.get_groups_dict(), ["db1"]) == []


def test_an_inventory_file_that_ansible_could_not_read_is_refused(tmp_path: pathlib.Path) -> None:
    """Breaks when a static cluster is created without the hosts of that file."""
    inventory = inventory_of(tmp_path, hosts_yml=HOSTS, more__good_yml=HOSTS, more__bad_ini="[horaedb]\ndb4 ansible_host=192.0.2.24 ; new\n")
    [found] = inventory_rules.file_problems(inventory, inventory.get_groups_dict(), ["db1"])
    assert found.rule == "inventory.unread" and str(tmp_path / "more" / "bad.ini") in found.what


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
    """Breaks when the address of the first host is lost, because the mark became part of its name."""
    (tmp_path / ("hosts.ini" if text.startswith(("[", "db1")) else "hosts.yml")).write_text(text, encoding=encoding)
    [found] = inventory_rules.unread_file(inventory_of(tmp_path))
    assert word in found.change


def test_a_relative_path_and_a_list_of_hosts_are_read(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    inventory_of(tmp_path, hosts_yml=HOSTS)
    monkeypatch.chdir(tmp_path)
    assert inventory_rules.unread_file(InventoryManager(DataLoader(), ["./hosts.yml", "db1,db2"])) == []


def test_a_comment_behind_a_byte_order_mark_is_harmless(tmp_path: pathlib.Path) -> None:
    assert inventory_rules.unread_file(inventory_of(tmp_path, hosts_ini="\ufeff# ours\n[horaedb]\ndb1\n")) == []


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
    """Breaks when a variable is reported as missing, and the operator sees it in a file. Files without variables of ours are left alone."""
    inventory = inventory_of(tmp_path, hosts_yml=HOSTS + "others: {hosts: {x: }}\n", **files)
    found = inventory_rules.file_problems(inventory, inventory.get_groups_dict(), ["db1"])
    assert [finding.rule for finding in found] == ["inventory.hidden"] * len(refused)
    assert all(name in finding.what for name, finding in zip(refused, found))
