"""The loss of a data node and the removal of the cluster, after all other tests."""

from dataclasses import replace

import pytest

from tests.support import backups
from tests.support.by_hand import ByHand, on_one_host
from tests.support.playbook import ROOT
from tests.support.rows import Rows
from tests.support.traffic import sql

# These need remote storage and Ansible's wheels. CI runs them in the scenarios `scale` and `airgap`.
# addresses.yml needs no cluster: tests/unit/action/test_addresses.py.
ELSEWHERE = {"remove_node", "bundle", "addresses"}
SURVIVORS = {"horaedb": ["db1", "db2"]}


@pytest.fixture
def left_whole():
    """Replace the check of the cluster, which no longer exists."""


def test_a_dead_data_node_is_recovered_from_its_backup(operator, cluster, machines):
    rows, survivors = Rows(cluster, "saved"), replace(cluster, nodes={host: cluster.nodes[host] for host in SURVIVORS["horaedb"]})
    rows.write()
    operator.done("site", **backups.sftp_repository(machines, "meta1"))
    query = "SELECT * FROM " + rows.owners["db3"]
    saved = sql(cluster.sql("db1"), query)
    machines.kill_host("db3")
    operator.done("recover", groups=SURVIVORS, extra=backups.CONSENT)
    survivors.assert_whole()
    assert saved["rows"] and sql(cluster.sql("db1"), query) == saved


def test_the_cluster_is_destroyed(operator, machines):
    operator.done("destroy", groups=SURVIVORS, extra={"horaedb_cluster_destroy": "defaultCluster", "horaedb_cluster_destroy_data": True})
    for host in machines.addresses.keys() - {"db3"}:
        assert machines.on(host).check_output("find /opt /srv /var/lib /etc/systemd -maxdepth 2 -name 'horae*' ! -path '/srv/copies/*'") == "", host


def test_a_cluster_from_a_shell_is_taken_over(operator, inventory, tmp_path, machines, cluster):
    site = ByHand(inventory, tmp_path, machines, on_one_host(cluster, "meta1")).start("shell")
    site.plan()
    with site.under_load():
        site.done("takeover")
    site.assert_managed()
    operator.succeeded.add("takeover")


def test_every_playbook_has_succeeded(operator):
    assert operator.succeeded == {path.stem for path in (ROOT / "playbooks").glob("*.yml")} - ELSEWHERE
