"""The variables, the files and the order of a takeover."""

import pytest
import yaml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt import takeover_plan, takeover_variables

STORE, WAL = "analytic.storage.object_store.data_dir", "analytic.wal.data_dir"


def former(store="/data", wal="", **more):
    more = {"foreign": {store: [], wal: []}, "suspects": [], "choices": {}, **more}
    return {"directories": {STORE: store, WAL: wal or store}, "in_container": [], "is_install_dir_used": False, "shards": [], "starters": [], "pid": 7, **more}


def convert(adopted, daemon):
    return takeover_variables.for_takeover("horaedb", {"horaedb_server_addr": "192.0.2.21", **adopted}, daemon, "db1", "192.0.2.21")


@pytest.mark.parametrize("path", ["/tmp/horaedb", "/home/horae/data", "/var/lib/docker/volumes/x"])
def test_data_that_cannot_stay_gets_the_default_directory(path):
    assert convert({"horaedb_data_dir": "/inside"}, former(path, in_container=["/var/lib/docker/volumes/x"])) == {}


def test_data_stays_at_its_path_on_the_host():
    assert convert({"horaedb_data_dir": "/inside"}, former("/tmpfiles/db")) == {"horaedb_data_dir": "/tmpfiles/db"}


def test_only_one_of_two_directories_moves():
    tables = {"horaedb_object_store": {"type": "Local", "data_dir": "/data"}, "horaedb_wal": {"type": "Local", "data_dir": "/tmp/wal"}}
    assert [table["data_dir"] for table in convert(tables, former("/data", "/tmp/wal")).values()] == ["/data", "/var/lib/horaedb/wal"]


def test_the_settings_that_endanger_shards_are_dropped():
    settings = {"cluster_deployment": {"meta_client": {"lease": "10s"}}, "logger": {"level": "warn"}}
    variables = convert({"horaedb_meta_endpoint": "http://192.0.2.11:2379", "horaedb_user": "root", "horaedb_settings": settings}, former("/tmp/x"))
    assert variables == {"horaedb_settings": {"logger": {"level": "warn"}}}


def test_new_hosts_inherit_common_values_but_no_address():
    groups = {"horaemeta": {"m": {"horaemeta_address": "a"}}, "horaedb": {"m": {"same": 1, "own": 1}, "d": {"same": 1, "own": 2}}}
    files = {file["path"]: yaml.safe_load(file["content"]) for file in takeover_variables.files("/i", groups)}
    assert list(files.items()) == [
        ("/i/host_vars/m/takeover.yml", {"own": 1, "horaemeta_address": "a"}),
        ("/i/host_vars/d/takeover.yml", {"own": 2}),
        ("/i/group_vars/horaedb/takeover.yml", {"same": 1}),
        ("/i/group_vars/horaemeta/takeover.yml", {}),
    ]


def test_only_our_own_expressions_are_evaluated():
    [file] = takeover_variables.files("/i", {"g": {"h": {"secret": "{{ vault_horaedb_key }}", "text": "{{ lookup('pipe', 'id') }}"}}})
    assert "secret: '{{ vault" in file["content"] and "text: !unsafe" in file["content"]
    assert takeover_variables.vault_names(file["content"]) == ["vault_horaedb_key"]


@pytest.mark.parametrize(("has_plan", "path"), [(False, "/i/takeover-plan.txt"), (True, "")])
def test_existing_variables_do_not_replace_the_review_of_the_plan(has_plan, path):
    results = {"horaemeta": {}, "horaedb": {"d": {"former": former(), "folder": "/i", "has_plan": has_plan}}}
    assert takeover_plan.summary(results, {})["plan_file"] == path


@pytest.mark.parametrize(("meta_host", "order", "contacted"), [("a1", "m3 m1 m2 d", "m1"), ("balancer", "m1 m3 m2 d", "m1 m2 m3")])
def test_the_leader_is_last_and_the_contacted_member_before_it(meta_host, order, contacted):
    result = {"former": former(), "meta_host": meta_host, "notes": [], "has_plan": True}
    members = [{"host": "m%d" % number, "address": "a%d" % number} for number in (1, 2, 3)]
    results = {"horaemeta": {member["host"]: result for member in members}, "horaedb": {"d": result}}
    plan = takeover_plan.summary(results, {"topology": {"members": members}, "leader": "m2", "moving": []})
    assert [step["host"] for step in plan["order"]] == order.split() and plan["contacted"] == contacted.split()
