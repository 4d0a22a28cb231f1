"""The removal of the cluster, after all other tests."""

import pytest

from tests.support.by_hand import ByHand, on_one_host
from tests.support.playbook import ROOT

# These need remote storage and Ansible's wheels. CI runs them in the scenarios `scale` and `airgap`.
# addresses.yml needs no cluster: tests/unit/action/test_addresses.py.
ELSEWHERE = {"remove_node", "bundle", "addresses"}


@pytest.fixture
def left_whole():
    """Replace the check of the cluster, which no longer exists."""


def test_the_cluster_is_destroyed(operator, machines):
    operator.done("destroy", extra={"horaedb_cluster_destroy": "defaultCluster", "horaedb_cluster_destroy_data": True})
    for host in machines.addresses:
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
