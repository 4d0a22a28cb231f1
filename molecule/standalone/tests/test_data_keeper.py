"""The data keeper and the check of the disk under systemd. The simulators have no segments, so the host gets captured ones."""


import pytest

from tests.support import playbook
from tests.support.captured_files import CPU, FILES, add_file
from tests.support.cluster import until
from tests.support.power import DATA_KEEPER

DATA = "/var/lib/horaedb"
SST, LINK = ("%s/%s/%s/5.sst" % (DATA, folder, CPU) for folder in ("store", "store/.kept"))


@pytest.fixture
def host(on, cluster):
    yield on("one")
    until(cluster.problem, 60)


def wait_for(host, command):
    until(lambda: command if host.run(command).rc else None, 30)


def test_a_deleted_file_returns_after_an_unclean_end(host):
    for name, content in FILES.items():
        add_file(host, name.replace("/0/", "/99/"), content)  # HoraeDB opens no shard 99
    wait_for(host, "test %s -ef %s" % (SST, LINK))
    host.check_output("systemctl stop %s && rm %s && systemctl kill --signal=KILL horaedb" % (DATA_KEEPER, SST))
    wait_for(host, "test -e %s && systemctl is-active %s" % (SST, DATA_KEEPER))
    host.check_output("cd %s && rm -r wal/99 manifest/99 store/[12] store/manifest/snapshot/[12]" % DATA)
    wait_for(host, "test ! -e " + LINK)


def test_status_and_the_final_test_name_a_damaged_table(host, inventory):
    add_file(host, "manifest/0/seg_99", FILES["manifest/0/seg_0"])
    host.check_output("systemctl stop " + DATA_KEEPER)
    try:
        status, site = (playbook.run(name, inventory) for name in ("playbooks/status.yml", "site.yml"))
    finally:
        host.check_output("rm %s/manifest/0/seg_99" % DATA)
    assert all(run.rc != 0 and "these tables fail: cpu" in run.output for run in (status, site)), status.output + site.output
    assert "one is unprotected" in status.output and "one is unprotected" not in site.output


@pytest.mark.parametrize(("daemon", "folder"), [("horaedb", DATA + "/store"), ("horaemeta", "/var/lib/horaemeta/etcd")])
def test_a_daemon_waits_for_its_disk(host, daemon, folder):
    host.check_output("systemctl stop %s && mv %s %s.away" % (daemon, folder, folder))
    try:
        assert host.run("systemctl start " + daemon).rc != 0
        assert folder + " is missing" in host.check_output("tail -n 1 /var/log/%s/%s.log" % (daemon, daemon))
        # Without HoraeDB, the keeper would release the files that the recovery needs.
        assert (host.run("systemctl start %s; systemctl is-active %s" % (DATA_KEEPER, DATA_KEEPER)).rc != 0) == (daemon == "horaedb")
        assert host.file(DATA + "/manifest/.kept/stopped").exists == (daemon == "horaedb")
    finally:
        host.check_output("mv -T %s.away %s" % (folder, folder))


def test_a_disabled_keeper_leaves_no_links(host, inventory):
    for is_enabled in (False, True):
        run = playbook.run("site.yml", inventory, variables={"horaedb_data_keeper_enabled": is_enabled})
        assert run.rc == 0 and ("power.unprotected" in run.output) != is_enabled, run.output
        assert host.file(DATA + "/store/.kept").exists == host.service(DATA_KEEPER).is_running == is_enabled
