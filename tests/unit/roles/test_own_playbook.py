"""A role uses the value that Ansible's precedence gives it, however the playbook sets it, or refuses the run."""

from __future__ import annotations

import getpass
import hashlib
import re

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.playbook.host_values import owners

from tests.support.alternatives import ALTERNATIVES, Elsewhere
from tests.unit.roles.own_playbook import Site, plays, role

NODE, KEEPER = "0.0.0.21.horaedb", "0.0.0.11.horaedb-shard-keeper"
CHECKSUM = "sha256:" + hashlib.sha256(b"#!/bin/sh\n").hexdigest()
ADDRESS = "{{ ansible_host | replace('0.0.0.', '0.0.1.') }}"
# Values that a cluster accepts together, and values that need an image or remote storage.
ACCEPTED = {
    **{name: value for name, value in ALTERNATIVES.items() if not isinstance(value, Elsewhere) and name != "horaemeta_topology_type"},
    **dict.fromkeys(("horaemeta_address", "horaedb_address", "horaedb_server_addr", "horaedb_bind_addr"), ADDRESS),
    "horaemeta_default_cluster_node_count": 2,
    **dict.fromkeys(("horaemeta_binary", "horaedb_binary"), "other-program"),
    **dict.fromkeys(("horaemeta_checksum", "horaedb_checksum"), CHECKSUM),
    **dict.fromkeys(("horaemeta_image_binary", "horaedb_image_binary"), "/bin/other"),
    "horaedb_users": {"app": "an-example-password"},
    "meta_proxy_check_writes": True,
}
REFUSED = {
    "horaedb_data_keeper_enabled": False,
    **dict.fromkeys(("horaemeta_install_method", "horaedb_install_method"), "rocket"),
    **dict.fromkeys(("horaemeta_engine_options", "horaedb_engine_options"), 5),
    "horaemeta_topology_type": "dynamic",
    "horaedb_meta_endpoint": "direct",
    "shard_keeper_enabled": "perhaps",
}
VALUES = {"horaedb_http_port": 5555, "horaedb_settings": {"logger": {"level": "warn"}}, "horaedb_cluster_firewall": True}
SETTINGS = {"horaedb_settings": VALUES["horaedb_settings"]}


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path)


def outcome(run):
    return run.results, sorted(set(re.findall(r"^  (\[.*)", run.text, re.MULTILINE)))


def without_records(results):
    return {name: {**options, "files": [file for file in options.get("files", ()) if ".playbook" not in file["path"]]} for name, options in results.items()}


def test_every_option_has_a_value_in_these_tests():
    assert {*ACCEPTED, *REFUSED} == set(owners())


@pytest.mark.parametrize("values", [ACCEPTED, REFUSED], ids=["accepted", "refused"])
def test_play_variables_and_role_parameters_act_like_group_vars(tmp_path, values):
    def options(*roles):
        return {name: value for name, value in values.items() if owners()[name] in roles}

    member_roles, node_roles = ("horaemeta", "shard_keeper"), ("meta_proxy", "horaedb")
    site = Site(tmp_path / "inventory", members=3, nodes=2)
    site.write("inventory/group_vars/all.yml", values)
    expected_files, expected_findings = outcome(site.run(plays()))
    assert (len(expected_files), bool(expected_findings)) == ((17, False) if values is ACCEPTED else (0, True)), expected_findings
    for name, playbook in {
        "vars": plays({"vars": options(*member_roles)}, {"vars": options(*node_roles)}),
        "parameters": plays(*({"roles": [role(name, **options(name)) for name in roles]} for roles in (member_roles, node_roles))),
    }.items():
        files, findings = outcome(Site(tmp_path / name, members=3, nodes=2).run(playbook))
        assert (without_records(files), findings) == (without_records(expected_files), expected_findings), name


def tasks(*node_tasks):
    return plays(nodes={"roles": [], "tasks": list(node_tasks)})


WAYS = {
    "vars_files": plays(nodes={"vars_files": ["values.yml"]}),
    "role vars": plays(nodes={"roles": [role("horaedb", vars=VALUES)]}),
    "dependency": plays(nodes={"roles": ["wrapper"]}),
    "included dependency": tasks({"ansible.builtin.include_role": {"name": "wrapper"}}),
    "import_role in a block": tasks({"block": [{"ansible.builtin.import_role": {"name": "horaedb.cluster.horaedb"}}], "vars": VALUES}),
    "include_role": tasks({"ansible.builtin.include_role": {"name": "horaedb.cluster.horaedb"}, "vars": VALUES}),
    "include_vars before the roles": [{"hosts": "all", "tasks": [{"ansible.builtin.include_vars": "values.yml"}]}, *plays()],
    "group_vars beside an imported playbook": [{"ansible.builtin.import_playbook": "other/play.yml"}],
    "one play with conditions": [
        {
            "hosts": "all",
            "roles": [
                role("access"),
                *(role(name, when="'horaemeta' in group_names") for name in ("horaemeta", "shard_keeper")),
                role("horaedb", when="false", horaedb_http_port=6666),
                role("horaedb", when="'horaedb' in group_names", vars=VALUES),
            ],
        }
    ],
}


@pytest.mark.parametrize("playbook", WAYS.values(), ids=WAYS)
def test_a_value_reaches_its_role_and_the_earlier_roles(site, playbook):
    site.write("values.yml", VALUES)
    site.write("roles/wrapper/defaults/main.yml", {"wrapper_port": 5555})
    site.write("roles/wrapper/meta/main.yml", {"dependencies": [role("horaedb", vars={**VALUES, "horaedb_http_port": "{{ wrapper_port }}"})]})
    site.write("other/play.yml", [{"gather_facts": False, **play} for play in plays()])
    site.write("other/group_vars/horaedb.yml", VALUES)
    run = site.run(playbook)
    assert run.code == 0, run.text
    assert all(line in run.results[NODE]["configs"][0]["content"] for line in ("http_port = 5555", 'level = "warn"'))
    assert "http://0.0.0.21:5555" in str(run.results[KEEPER]["configs"])
    assert run.results["0.0.0.21.access"]["firewall"] is True


def test_a_play_for_one_host_leaves_the_other_hosts_alone(tmp_path):
    node_plays = [{"hosts": "d1", "vars": {"horaedb_http_port": 5555}, "roles": [role("horaedb")]}, {"hosts": "d2", "roles": [role("horaedb")]}]
    run = Site(tmp_path, nodes=2).run([*plays()[:2], *node_plays])
    assert run.code == 0, run.text
    assert all(url in str(run.results[KEEPER]["configs"]) for url in ("http://0.0.0.21:5555", "http://0.0.0.22:5440"))


REFUSALS = {
    "misspelt variable": (plays(nodes={"vars": {"horaedb_htp_port": 5555}}), ["[inventory.variable] d1", "horaedb_http_port"]),
    "misspelt key": (plays(nodes={"vars": {"horaedb_settings": {"loger": {}}}}), ["[settings.unknown] d1", "logger"]),
    "another role's option": (plays({"vars": {"horaedb_http_port": 5555}}), ["[playbook.disagree] d1", "group_vars/horaedb.yml:\n    horaedb_http_port: 5555"]),
    "secret": (plays({"vars": {"horaedb_users": {"app": "an-example-password"}}}), ["[playbook.disagree] d1", "horaedb_users: ..."]),
    "wrong hosts": ([{"hosts": "all", "roles": [role("horaedb")]}], ["[playbook.group] m1"]),
}


@pytest.mark.parametrize(("playbook", "texts"), REFUSALS.values(), ids=REFUSALS)
def test_a_wrong_playbook_is_refused_once_before_any_change(site, playbook, texts):
    run = site.run(playbook, "-v")
    run.refused(*texts)
    assert (run.results, run.text.count(texts[0]), "an-example-password" in run.text) == ({}, 1, False), run.text


def test_a_value_that_hides_host_vars_is_refused(site):
    site.write("inventory/host_vars/d1.yml", {"horaedb_http_port": 6666})
    site.run(plays(nodes={"vars": VALUES})).refused("[playbook.host-vars] d1", "host_vars/d1.yml:\n    horaedb_http_port: 5555")


@pytest.mark.parametrize(("first_play", "name", "value"), [(1, "horaedb_http_port", 5555), (0, "horaedb_data_dir", "/srv/tsdb")])
def test_a_late_value_that_an_earlier_role_needed_is_refused(site, first_play, name, value):
    run = site.run(plays(nodes={"pre_tasks": [{"ansible.builtin.set_fact": {name: value}}]})[first_play:])
    run.refused("[playbook.late] d1", "group_vars/horaedb.yml:\n    %s: " % name)
    assert NODE not in run.results


def test_other_late_values_are_checked_used_and_recorded(site):
    def with_facts(values):
        return plays(nodes={"pre_tasks": [{"ansible.builtin.set_fact": values}]})

    site.run(with_facts({"horaedb_settings": {"loger": {}}})).refused("[settings.unknown] d1")
    for _run in range(2):
        run = site.run(with_facts(SETTINGS))
        assert run.code == 0 and "staged" not in run.text.replace("Report a staged", ""), run.text
    assert 'level = "warn"' in run.results[NODE]["configs"][0]["content"]
    site.run(plays()).refused(("[playbook.lacking] d1", "horaedb_settings"))


def test_a_later_run_needs_the_variables_of_the_playbook(site):
    """The inventory's own port was overridden, so it doesn't count until the operator changes it."""
    site.write("inventory/group_vars/horaedb.yml", {"horaedb_http_port": 6666})
    deployed = site.run(plays(nodes={"vars": VALUES})).results
    plan = [{"ansible.builtin.import_playbook": "horaedb.cluster.plan"}]
    site.run(plan).refused(("[playbook.lacking] d1", "horaedb_cluster_firewall, horaedb_http_port, horaedb_settings"))
    site.write("values.yml", VALUES)
    assert site.run(plays(), "-e", "@values.yml").results[NODE] == deployed[NODE]
    site.write("inventory/group_vars/horaedb.yml", VALUES)
    assert site.run(plays()).results == {**deployed, NODE: without_records(deployed)[NODE]}


def test_a_playbook_can_return_to_a_default_and_reports_the_staged_change(site):
    assert site.run(plays(nodes={"vars": SETTINGS})).code == 0
    run = site.run(plays(nodes={"roles": [role("horaedb", tags="db", horaedb_settings={})]}), "--tags", "db")
    assert run.code == 0 and "d1: the change of HoraeDB is only staged" in run.text, run.text
    assert ".playbook" not in str(run.results[NODE]["files"])


def test_imported_steps_get_the_variables_and_keywords_of_the_play(site):
    keywords = {"become": True, "become_method": "su", "remote_user": "ops"}
    show = {"ansible.builtin.debug": {"msg": "port {{ horaedb_http_port }}" + "".join(" {{ lookup('horaedb.cluster.run', 'keyword', '%s') }}" % name for name in keywords)}}
    playbook = [{"hosts": "all", "vars": VALUES, "roles": [role("preflight")], **keywords}, {"hosts": "d1", "tasks": [show]}]
    run = site.run(playbook, "-e", "ansible_become_user=" + getpass.getuser())
    assert "port 5555 True su ops" in run.text, run.text


def test_an_imported_playbook_gets_the_program_and_the_password_of_a_wrapper_role(site):
    site.write("roles/wrapper/files/server", "")
    (site.folder / "roles/wrapper/files/server").write_text("#!/bin/sh\n")
    site.write("roles/wrapper/meta/main.yml", {"dependencies": [role("horaedb", horaedb_binary="server")]})
    (site.folder / "users.yml").write_text("horaedb_users: {app: !unsafe 'a{{b'}")
    run = site.run([*plays(nodes={"roles": ["wrapper"], "vars_files": ["users.yml"]}), {"ansible.builtin.import_playbook": "horaedb.cluster.plan"}])
    assert run.code == 0, run.text
    assert run.results[NODE]["binary"]["src"].endswith("/roles/wrapper/files/server")
    assert run.results[NODE]["configs"][1]["content"] == "app,a{{b\n"


def test_a_firewall_without_its_role_gets_a_warning(site):
    run = site.run(plays(nodes={"vars": VALUES})[1:])
    assert run.code == 0 and "[playbook.role] d1: horaedb_cluster_firewall" in run.text, run.text


def test_serial_is_refused_for_new_members(tmp_path):
    run = Site(tmp_path, members=3).run(plays({"serial": 1}))
    run.refused(("[run.serial] m1", "Remove `serial`"))
    assert not [name for name in run.results if "horaemeta" in name]


def test_two_clusters_need_a_limit(site):
    green = {"vars": {"horaemeta_group": "green", "horaedb_group": "green"}, "hosts": {"g1": {"ansible_host": "0.0.0.31"}}}
    site.write("inventory/green.yml", {"green": green})
    for playbook in ([{"ansible.builtin.import_playbook": "horaedb.cluster.validate"}], [{"hosts": "all", "roles": [role("access")]}]):
        site.run(playbook).refused(("[inventory.clusters]", "--limit green:green", "--limit horaemeta:horaedb"))
