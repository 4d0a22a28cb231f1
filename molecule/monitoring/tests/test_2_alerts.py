"""Each failure reaches the webhook in time, with its host and its remedy, and resolves."""

import time

from tests.support.cluster import SHARDS, until
from tests.support.hangs import CURES
from tests.support.keys import Keys
from tests.support.machines import KEEPER
from tests.support.monitored import SCHEDULE, SERVER, SNAPSHOT_HOURS
from tests.support.traffic import Refused

# Seconds until an alert with `for: 1m` arrives: the keeper's reading, a scrape, an evaluation, the minute and Alertmanager's group_wait, with a margin.
# A playbook hides problems for a minute after its end.
IN_TIME, AFTER_PLAYBOOK = 130, 60
# Drops requests for the clusters, which is the symptom of HoraeMeta's deadlock. The real deadlock can't be caused on request.
HANG = "table inet hang { chain input { type filter hook input priority -20; tcp dport 8080 @ih,96,64 0x%s drop; }; }" % b"clusters".hex()


def follower_after_move(cluster, former_leader):
    def moved():
        try:
            return "%s still leads" % former_leader if cluster.leader() == former_leader else None
        except Refused as refused:
            return str(refused)

    until(moved, 30)
    return former_leader


def test_a_dead_node_a_stopped_member_a_full_disk_and_old_backups(site, webhook):
    machines, leader = site.machines, site.cluster.leader()
    site.done("schedule_backups", extra={"horaemeta_snapshot_calendar": ""})
    began = time.monotonic()
    machines.on("db1").check_output("fallocate -l 10M /mnt/data/file")
    with machines.killed("db2", "horaedb"), machines.stopped("horaemeta", follower_after_move(site.cluster, leader)):
        webhook.expect("HoraeDBBackupOld", None, "horaedb.cluster.backup", began, 3600 * SNAPSHOT_HOURS + 60)
        webhook.expect("HoraeDBNodeSilent", "db2", "horaedb.cluster.site", began, IN_TIME + AFTER_PLAYBOOK)
        webhook.expect("HoraeMetaNoQuorumMargin", leader, "horaedb.cluster.site", began, IN_TIME + AFTER_PLAYBOOK)
        webhook.expect("HoraeDBDiskFillsUp", "db1", "horaedb.cluster.rebalance", began, IN_TIME + 60)
        assert len(webhook.firing()) == 4
        status = site.done("status", extra={"horaedb_cluster_status_fail": "never"}).output
        assert "alert HoraeDBDiskFillsUp: /mnt/data on db1" in status and "Prometheus on mon1 at 127.0.0.1:9090, firing alerts: 4" in status
    machines.on("db1").check_output("rm /mnt/data/file")
    site.cluster.assert_whole(60)
    site.done("schedule_backups", extra=SCHEDULE)
    webhook.wait_until_resolved(90)


def test_stopped_keepers_and_forgotten_shards(site, webhook, prometheus):
    machines, cluster, began = site.machines, site.cluster, time.monotonic()
    leader = cluster.leader()
    with machines.stopped(KEEPER, *cluster.members):
        machines.kill("db2", "horaedb")
        until(lambda: "no shard is forgotten" if set(cluster.view()) == SHARDS else None, 30)
        webhook.expect("HoraeDBNoActiveKeeper", leader, "horaedb.cluster.site", began, IN_TIME)
    webhook.expect("HoraeDBShardsForgotten", "db2", "horaedb.cluster.repair", time.monotonic(), IN_TIME)
    machines.revive("db2", "horaedb")
    cluster.assert_whole(60)
    webhook.wait_until_resolved(90)
    # Any keeper's scrape resolves the alert, but only one keeper counts the repair.
    until(lambda: None if prometheus.query('horaedb_shard_keeper_repairs_total{result="done"} > 0') else "no repair is counted", 30)
    site.clients.assert_kept()


def test_a_hung_leader(site, webhook):
    leader, keys, began = site.cluster.leader(), Keys(site.cluster), time.monotonic()
    keys.delete_below(CURES)
    site.machines.on(leader).check_output("nft %s", HANG)
    try:
        webhook.expect("HoraeMetaLeaderCured", leader, "horaedb.cluster.status", began, 90)
    finally:
        site.machines.on(leader).check_output("nft delete table inet hang")
    assert keys.below(CURES)
    site.cluster.assert_whole(60)
    webhook.wait_until_resolved(150)


def test_a_monitoring_host_that_is_down_is_reported_and_blocks_nothing(site):
    with site.machines.host_killed(SERVER):
        assert "mon1: its Prometheus doesn't answer" in site.done("status").output
        run = site.refused("site", expect=(SERVER, "UNREACHABLE"))
        assert "Success: " in run.output and Keys(site.cluster).lock() is None
