"""Dynamic topology with S3 and Kafka. The tests run in the order of this file: wrong storage settings, deployment, loss of a node."""

from __future__ import annotations

import json
import tarfile
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest

from tests.support import fingerprint
from tests.support.brokers import free_port
from tests.support.cluster import SHARDS, Cluster, until
from tests.support.machines import Machines
from tests.support.playbook import Run
from tests.support.remote import BUCKET, Operator, Storage, kafka_table
from tests.support.rows import Rows
from tests.support.services import process
from tests.support.traffic import Refused, get, sql

CHECK, OPERATION = "horaedb.cluster.storage_check", "horaedb.cluster.operation"
MARKER_KEY = "production/.horaedb-cluster-owner"
# The shards of a dead node are unavailable for 24.5 s. The rest is for a busy machine.
FAILOVER_TIMEOUT = 60


@pytest.fixture(scope="class")
def untouched(hosts: dict[str, Any], storage: Storage) -> Iterator[None]:
    """Check that the tests leave the hosts and the bucket unchanged."""
    before = fingerprint.take(hosts), storage.s3.names(BUCKET)
    yield
    assert not (differences := fingerprint.differences(before[0], fingerprint.take(hosts))), "\n".join(differences)
    assert storage.s3.names(BUCKET) == before[1]


def assert_refused(run: Run, *findings: Sequence[str]) -> None:
    """Check that one run reports all findings, each in one line, before it runs a daemon's module."""
    assert run.rc != 0, run.output
    for words in findings:
        assert any(all(word in line for word in words) for line in run.output.splitlines()), (words, run.output)
    assert "no host has been touched" in run.output and "Traceback" not in run.output
    assert {module for _host, module in run.executions} == {CHECK, OPERATION}


@pytest.mark.usefixtures("untouched")
class TestRefused:
    def test_no_bucket_and_no_broker(self, operator: Operator, storage: Storage) -> None:
        """HoraeDB must not be started with a store that loses acknowledged rows."""
        port = free_port(storage.address)
        run = operator.run(
            horaedb_object_store=dict(storage.store, bucket="nowhere"), horaedb_wal=kafka_table("%s:%d" % (storage.address, port))
        )
        assert_refused(
            run,
            ["2 findings"],
            ["[store.bucket] db1, db2, db3:", "no bucket nowhere", "horaedb_object_store.bucket"],
            ["[wal.connect] db1, db2, db3:", "%s:%d" % (storage.address, port), "connection refused", "boost_brokers"],
        )

    def test_a_wrong_secret_on_one_node(self, operator: Operator, storage: Storage) -> None:
        """Every node's storage is tested, and the output contains no secret, even at the highest verbosity."""
        bad_store = dict(storage.store, key_secret="canary-" + storage.secret)
        run = operator.run("-vvv", "--diff", hosts={"db2": {"horaedb_object_store": bad_store}})
        assert_refused(run, ["[store.secret] db2:", "horaedb_object_store.key_secret"])
        assert "canary-" not in run.output and storage.secret not in run.output

    def test_storage_of_another_cluster(self, operator: Operator, storage: Storage) -> None:
        """Two clusters can't use the same names in one bucket or one Kafka."""
        foreign_marker = json.dumps({"cluster": "defaultCluster", "members": {"http://192.0.2.11:2380": "0123456789abcdef"}})
        storage.s3.admin.put_object(Bucket=BUCKET, Key=MARKER_KEY, Body=foreign_marker.encode())
        run = operator.run(horaedb_wal=kafka_table(storage.outsider.name))
        storage.s3.admin.delete_object(Bucket=BUCKET, Key=MARKER_KEY)
        assert_refused(
            run,
            ["[store.foreign] db1, db2, db3:", "http://192.0.2.11:2380", "horaedb_cluster_take_storage=horaedb/production"],
            ["[wal.topics] db1, db2, db3:", "manifest_data_0, wal_data_0", "kafka-topics.sh"],
        )


def test_a_deployment_marks_the_storage_and_shows_no_secret(
    operator: Operator, storage: Storage, cluster: Cluster, hosts: dict[str, Any]
) -> None:
    run = operator.run("--diff")
    assert run.rc == 0, run.output
    cluster.assert_whole()
    marker = json.loads(storage.s3.text(BUCKET, MARKER_KEY))
    assert list(marker["members"]) == ["http://%s:2380" % address for address in cluster.members.values()]
    # The flush of the final test has reached the bucket.
    assert [name for name in storage.s3.names(BUCKET) if name != MARKER_KEY]
    assert storage.secret not in run.output
    for host in hosts.values():
        assert storage.secret not in host.check_output("journalctl --output=verbose --no-pager")


def test_the_html_report_shows_the_cluster(operator: Operator, storage: Storage, cluster: Cluster, tmp_path: Path) -> None:
    """report.yml writes a complete page that other users can't read."""
    run = operator.run("--extra-vars", "horaedb_cluster_report_dir=%s" % tmp_path, path="playbooks/report.yml")
    assert run.rc == 0, run.output
    page = tmp_path / "defaultCluster.html"
    assert page.stat().st_mode & 0o777 == 0o600
    text = page.read_text()
    assert [host for host in (*cluster.members, *cluster.nodes) if host not in text] == [] and storage.secret not in text


def test_a_downtime_of_two_data_nodes_is_refused(operator: Operator, cluster: Cluster, hosts: dict[str, Any]) -> None:
    """A shard must not return to a process that had it during another node's downtime. The refused run releases the lock."""
    before = {node: process(hosts[node], "horaedb") for node in cluster.nodes}
    refused = operator.run("--limit", "db1,db2", "--extra-vars", "horaedb_downtime_command=uptime", path="playbooks/downtime.yml")
    assert refused.rc != 0 and "one data node at a time" in " ".join(refused.output.split())
    assert {node: process(hosts[node], "horaedb") for node in cluster.nodes} == before
    second_run = operator.run()
    assert second_run.rc == 0 and second_run.changed == 0, second_run.output


def test_the_support_bundle_has_the_logs_and_no_secret(operator: Operator, storage: Storage, cluster: Cluster, tmp_path: Path) -> None:
    run = operator.run("--extra-vars", "horaedb_cluster_support_dir=%s" % tmp_path, path="playbooks/support.yml")
    assert run.rc == 0, run.output
    [archive] = tmp_path.glob("defaultCluster-support.*.tar.gz")
    with tarfile.open(archive) as tar:
        contents = {Path(member.name).name: tar.extractfile(member).read().decode() for member in tar if member.isfile()}
    assert set(contents) == {"status.json", *(host + ".txt" for host in (*cluster.members, *cluster.nodes))}
    assert all(storage.secret not in text for text in contents.values()) and storage.secret not in run.output
    assert "key_secret" in contents["db1.txt"] and "===== journalctl" in contents["db1.txt"]
    assert json.loads(contents["status.json"])["healthy"] is True


def test_a_changed_object_store_prefix_is_refused(operator: Operator, storage: Storage, hosts: dict[str, Any]) -> None:
    """With a prefix that has none of their tables, data nodes would run, but without any rows."""
    before = {host: process(hosts[host], "horaedb") for host in hosts if host.startswith("db")}
    run = operator.run(horaedb_object_store=dict(storage.store, prefix="elsewhere"))
    assert_refused(run, ["[store.moved] db1, db2, db3:", "horaedb/production", "elsewhere", "Set horaedb_object_store back"])
    assert {host: process(hosts[host], "horaedb") for host in before} == before


def test_a_second_run_changes_nothing_and_checks_each_node_once(operator: Operator, storage: Storage, cluster: Cluster) -> None:
    """The cluster recognizes its own marker, objects and topics."""
    before = storage.s3.text(BUCKET, MARKER_KEY)
    run = operator.run()
    assert (run.rc, run.changed) == (0, 0), run.output
    checks = Counter({host: count for (host, module), count in run.executions.items() if module == CHECK})
    assert checks == Counter(dict.fromkeys(cluster.nodes, 1))
    assert storage.s3.text(BUCKET, MARKER_KEY) == before


FREEZE_PLAYBOOK = """
- hosts: horaemeta
  gather_facts: false
  tasks:
    - horaedb.cluster.topology_check: {live: false}
      register: checked
    - horaedb.cluster.cluster: {topology: "{{ checked.topology }}", name: metrics, node_count: 3, shard_total: 4}
    - horaedb.cluster.shard: {topology: "{{ checked.topology }}", frozen: true, shard: 0, others: 0}
"""
UNFREEZE_PLAYBOOK = FREEZE_PLAYBOOK[: FREEZE_PLAYBOOK.index("    - horaedb.cluster.cluster:")] + """
    - horaedb.cluster.shard: {topology: "{{ checked.topology }}", frozen: false, shard: 0, others: -1}
"""


def test_modules_freeze_the_scheduler_and_create_a_second_cluster(operator: Operator, cluster: Cluster, tmp_path: Path) -> None:
    """The modules `shard` and `cluster` report only changes that HoraeMeta made, and don't repeat them."""
    freeze, unfreeze = tmp_path / "freeze.yml", tmp_path / "unfreeze.yml"
    freeze.write_text(FREEZE_PLAYBOOK)
    unfreeze.write_text(UNFREEZE_PLAYBOOK)
    api = "http://%s:8080" % next(iter(cluster.members.values()))
    first_run = operator.run(path=str(freeze))
    try:
        assert (first_run.rc, first_run.changed) == (0, 2), first_run.output
        assert get(api + "/debug/clusters/defaultCluster/enableSchedule")["data"] is True
        clusters = get(api + "/api/v1/clusters")["data"]
        assert [entry["ShardTotal"] for entry in clusters if entry["Name"] == "metrics"] == [4]
        second_run = operator.run(path=str(freeze))
        assert (second_run.rc, second_run.changed) == (0, 0), second_run.output
    finally:
        # A frozen scheduler doesn't reassign shards, which would break later tests.
        unfreeze_run = operator.run(path=str(unfreeze))
    assert unfreeze_run.changed == 1, unfreeze_run.output
    until(cluster.problem, 30)


def test_temporary_shard_owners_are_restarted_before_the_next_downtime(operator: Operator, cluster: Cluster, hosts: dict[str, Any]) -> None:
    """A shard must not return to a process that had it during the first downtime. site.yml restarts these data nodes only once."""
    before = {node: process(hosts[node], "horaedb") for node in cluster.nodes}
    rows = Rows(cluster, "out")
    rows.write()
    first_run, second_run = (
        operator.run("--limit", "db1", "--extra-vars", "horaedb_downtime_command=uptime", path="playbooks/downtime.yml") for _ in range(2)
    )
    assert first_run.rc == 0 and "db2, db3 gave shards to other data nodes" in " ".join(first_run.output.split()), first_run.output
    assert second_run.rc != 0 and "Run horaedb.cluster.site first" in " ".join(second_run.output.split()), second_run.output
    assert [node for node in cluster.nodes if process(hosts[node], "horaedb") != before[node]] == ["db1"]
    runs = [operator.run() for _ in range(2)]
    assert [(run.rc, bool(run.changed)) for run in runs] == [(0, True), (0, False)], runs[-1].output
    assert [node for node in cluster.nodes if process(hosts[node], "horaedb") == before[node]] == []
    rows.assert_kept()


def test_data_nodes_are_moved_one_at_a_time(operator: Operator, cluster: Cluster, hosts: dict[str, Any]) -> None:
    """A shard must not return to a process that had it before another node was moved, and a move loses no row."""
    rows, new_user = Rows(cluster, "moved"), {"horaedb_user": "tsdb"}
    rows.write()
    refused = operator.run(hosts={"db1": new_user, "db2": new_user}, path="playbooks/move.yml")
    assert refused.rc != 0 and "the changes affect db1, db2" in " ".join(refused.output.split()), refused.output
    moved = operator.run(hosts={"db1": new_user}, path="playbooks/move.yml")
    assert moved.rc == 0, moved.output
    assert hosts["db1"].file("/var/lib/horaedb").user == "tsdb"
    cluster.assert_whole()
    rows.assert_kept()
    second_run = operator.run(hosts={"db1": new_user})
    assert second_run.rc == 0 and second_run.changed == 0, second_run.output


def test_the_shards_of_a_dead_node_fail_over(cluster: Cluster, machines: Machines) -> None:
    """This needs shared storage and enabled failover."""
    rows = Rows(cluster)
    rows.write()
    lost = {shard for shard, host in cluster.view().items() if host == "db1"}
    assert lost
    machines.kill("db1", "horaedb")
    survivors = Cluster(cluster.members, {host: address for host, address in cluster.nodes.items() if host != "db1"})
    until(lambda: missing_data(survivors, rows), FAILOVER_TIMEOUT)
    assert lost <= set(survivors.view())


def missing_data(survivors: Cluster, rows: Rows) -> str | None:
    """Return the first shard or acknowledged row that the remaining nodes don't serve yet, or None."""
    try:
        view = survivors.view()
        if set(view) != SHARDS:
            return "the view has shards %s" % sorted(view)
        for host in survivors.nodes:
            for table in rows.owners.values():
                values = sql(survivors.sql(host), "SELECT value FROM %s" % table)["rows"]
                if len(values) != 5:
                    return "%s has %s" % (table, values)
    except (Refused, KeyError) as refused:
        return str(refused)
    return None
