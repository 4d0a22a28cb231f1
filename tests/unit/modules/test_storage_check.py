"""The storage_check module, alone and in preflight under ansible-playbook: refusals, written files and hidden secrets."""

from __future__ import annotations

import json
import platform

import pytest
from ansible_collections.horaedb.cluster.plugins.modules import storage_check

from tests.unit.action.playbook_runner import TWO_HOSTS, Play, hosts
from tests.unit.helpers.storage_servers import refused
from tests.unit.modules.module_calls import call_module

OWNER_MARK = {"cluster": "defaultCluster", "members": {"http://192.0.2.11:2380": "m"}}
UNRESOLVABLE_STORE = {
    "type": "S3",
    "endpoint": "http://no-such-name.invalid",
    "bucket": "b",
    "prefix": "p",
    "region": "r",
    "key_id": "id",
    "key_secret": "canary",
}


@pytest.fixture
def run_check(capsys):
    def execute(check=False, timeout=10, **options):
        result = call_module(capsys, storage_check, check, timeout=timeout, **options)
        # With -vvv the ssh plugin prints the host's response, and Ansible's default invocation would contain every option.
        assert result.pop("invocation", {}) == {}
        return result

    return execute


class TestModule:
    def test_working_storage_is_reported_without_findings(self, run_check, s3, keys, broker):
        broker.topics = ["wal_data_3"]
        wal = {"type": "Kafka", "kafka": {"client": {"boost_brokers": [broker.name]}}}
        result = run_check(object_store=s3.table(keys, "horaedb", prefix="module"), wal=wal)
        assert (result["changed"], result["time"] > 0) == (False, True)
        assert result["storage"] == {
            "store": "S3 %s horaedb/module" % s3.url,
            "wal": "Kafka %s" % broker.name,
            "holds": False,
            "owner": None,
            "topics": ["wal_data_3"],
            "kafka": None,
            "findings": [],
        }

    def test_store_and_wal_findings_are_reported_together_and_fail_only_with_refuse(self, run_check):
        options = {"object_store": UNRESOLVABLE_STORE, "wal": {"type": "Kafka"}}
        result = run_check(**options)
        hostname = platform.node()
        assert "2 findings" in result["msg"] and "[store.name] %s: " % hostname in result["msg"] and "[wal.brokers] %s: " % hostname in result["msg"]
        report = run_check(**options, refuse=False)
        assert [finding["rule"] for finding in report["storage"]["findings"]] == ["store.name", "wal.brokers"]
        assert "canary" not in json.dumps([result, report])

    @pytest.mark.parametrize("kind", ["Local", "RocksDB"])
    def test_local_storage_gets_only_the_directory_checks(self, run_check, tmp_path, kind):
        (tmp_path / "file").touch()
        result = run_check(object_store={"type": "Local", "data_dir": str(tmp_path)}, wal={"type": kind, "data_dir": str(tmp_path / "file")})
        assert "[disk.folder]" in result["msg"] and "horaedb_wal.data_dir" in result["msg"]
        assert (result["storage"]["store"], result["storage"]["wal"]) == ("", "")

    def test_warnings_do_not_fail_the_module(self, run_check, s3, keys, broker, warnings):
        wal = {"type": "Kafka", "kafka": {"client": {"boost_brokers": ["127.0.0.1:1", broker.name]}}}
        assert not run_check(object_store=s3.table(keys, "horaedb"), wal=wal).get("failed")
        assert [text for text in warnings if text.startswith("[wal.connect] %s: " % platform.node())] == warnings != []

    def test_check_mode_only_reads(self, run_check, s3):
        """The user has only read permissions, so a write would cause a finding."""
        table = s3.table(s3.user("checker", "s3:ListBucket", "s3:GetObject"), "horaedb")
        assert run_check(check=True, object_store=table)["storage"]["findings"] == []
        assert "[store.denied]" in run_check(object_store=table)["msg"]

    def test_a_timeout_of_zero_is_refused(self, run_check):
        assert "timeout has to be more than 0" in run_check(timeout=0)["msg"]

    def test_the_owner_mark_is_written_and_shown_in_the_diff(self, run_check, s3, keys):
        s3.bucket("marked")
        table = s3.table(keys, "marked")
        predicted = run_check(check=True, object_store=table, claim=OWNER_MARK)
        assert (predicted["changed"], s3.names("marked")) == (True, [])
        result = run_check(object_store=table, claim=OWNER_MARK)
        assert result["changed"] and result["diff"] == predicted["diff"]
        assert json.loads(s3.text("marked", "production/.horaedb-cluster-owner")) == OWNER_MARK == json.loads(result["diff"]["after"])

    def test_an_unwritable_owner_mark_gets_a_clear_error(self, run_check):
        result = run_check(object_store=UNRESOLVABLE_STORE, claim=OWNER_MARK)
        assert "the name of the object store http://no-such-name.invalid can't be resolved" in result["msg"]


class TestPreflight:
    """One member and one data node, both on this machine. No daemon is running."""

    @pytest.fixture
    def run_preflight(self, tmp_path, broker):
        def execute(store, *arguments, **variables):
            wal = {"type": "Kafka", "kafka": {"client": {"boost_brokers": [broker.name]}}}
            default_variables = {"horaemeta_topology_type": "dynamic", "horaedb_object_store": store, "horaedb_wal": wal}
            plays = [{"hosts": "all", "any_errors_fatal": True, "roles": ["horaedb.cluster.preflight"]}]
            return Play(tmp_path)(TWO_HOSTS, plays, *arguments, **{**default_variables, **variables})

        return execute

    def test_a_wrong_secret_is_refused_and_never_shown(self, run_preflight, s3, keys):
        """A node's finding must stop the run, and the key must not appear in the output at any verbosity."""
        store = {**s3.table(keys, "horaedb", prefix="refused"), "key_secret": "canary-secret"}
        result = run_preflight(store, "-vvv", "--diff")
        result.refused("1 finding; no host has been touched:", "[store.secret] d1: ", "horaedb_object_store.key_secret")
        assert "canary-secret" not in result.text
        assert not [name for name in s3.names("horaedb") if name.startswith("refused/")]

    @pytest.mark.parametrize("invalid_options", [{"object_store": "canary-secret"}, {"object_store": {"key_secret": "canary-secret"}, "timeout": "soon"}])
    def test_an_invalid_option_is_not_sent_to_the_host(self, tmp_path, invalid_options):
        """The host's error response would contain all options."""
        task = {"horaedb.cluster.storage_check": invalid_options}
        result = Play(tmp_path)({"horaedb": hosts(21, "d1")}, [{"hosts": "all", "tasks": [task]}], "-vvv")
        result.refused("unable to convert")
        assert "AnsiballZ" not in result.text and "canary-secret" not in result.text

    def test_settings_override_the_variable_and_are_named_in_the_finding(self, run_preflight, s3, keys):
        """The check must use the values that end up in the configuration file."""
        settings = {"analytic": {"storage": {"object_store": {"endpoint": "http://no-such-name.invalid"}}}}
        result = run_preflight(s3.table(keys, "horaedb"), horaedb_settings=settings)
        result.refused("[store.name] d1: the name of the object store http://no-such-name.invalid", "horaedb_settings.analytic.storage.object_store on d1")

    def test_the_proxy_of_the_inventory_is_used(self, run_preflight, s3, keys):
        with refused() as port:
            result = run_preflight(s3.table(keys, "horaedb"), horaedb_environment={"HTTP_PROXY": "http://127.0.0.1:%d" % port})
        result.refused("[store.proxy] d1: ")

    def test_the_owner_mark_is_written_once_and_respected(self, run_preflight, s3, keys):
        s3.bucket("guarded")
        store = s3.table(keys, "guarded")
        predicted = run_preflight(store, "--check", "--diff")
        assert (predicted.code, s3.names("guarded")) == (0, []), predicted.text
        assert '"cluster": "defaultCluster"' in predicted.text and "changed=1" in predicted.text
        for changes in ("changed=1", "changed=0"):
            result = run_preflight(store)
            assert result.code == 0 and "d1                         : ok=" in result.text, result.text
            assert changes in result.text.split("PLAY RECAP")[1].splitlines()[1], result.text
            assert s3.names("guarded") == ["production/.horaedb-cluster-owner"]
        foreign_mark = s3.text("guarded", "production/.horaedb-cluster-owner").replace("0.0.0.11", "192.0.2.99")
        s3.admin.put_object(Bucket="guarded", Key="production/.horaedb-cluster-owner", Body=foreign_mark.encode())
        run_preflight(store).refused("[store.foreign] d1: guarded/production belongs to another cluster: cluster defaultCluster with http://192.0.2.99:2380.")
        takeover = run_preflight(store, "-e", "horaedb_cluster_take_storage=guarded/production")
        assert takeover.code == 0, takeover.text
        assert "0.0.0.11" in s3.text("guarded", "production/.horaedb-cluster-owner")

    def test_local_storage_skips_the_storage_check(self, run_preflight):
        result = run_preflight({"type": "Local"}, horaedb_wal={"type": "Local"}, horaemeta_topology_type="static")
        assert result.code == 0, result.text
        assert "storage_check" not in result.text and "Validate the storage" not in result.text
