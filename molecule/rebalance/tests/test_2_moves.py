"""Single moves: back and forth, with obstacles, and with backups from before them."""

from tests.support.operator import once
from tests.support.resizing import DATA, PASSWORD

COPIES = {"horaedb_data_backup_dir": "/srv/copies", "horaedb_data_backup_same_disk": True}


def test_a_shard_returns_to_its_former_node(site):
    shard = site.shard_on("db1")
    with site.under_load([shard]):
        output = site.move(shard, "db2", "-vvv").output
        site.move(shard, "db1")
    site.assert_tidy()
    site.assert_durable()
    for text in (output, *(site.machines.on(host).check_output("journalctl") for host in ("db1", "db2"))):
        assert "PRIVATE KEY" not in text and PASSWORD not in text


def test_a_limited_copy_reports_its_progress_and_needs_the_key(site):
    shard, source, target = site.shard_on("db1"), site.machines.on("db1"), site.machines.on("db2")
    path, answers = site.folder(shard) + "/999999.sst", []
    digest = source.check_output("head -c 50M /dev/urandom >%s && sha256sum %s", path, path)

    def connect_without_key():
        connect = "socat - OPENSSL:%s:8873,verify=0" % site.cluster.nodes["db1"]
        answers.append(target.run("RSYNC_CONNECT_PROG=%s rsync source::", connect))
        target.check_output("echo damage | dd of=%s conv=notrunc", path)

    extra = {"horaedb_shard_moves": "%d:db2" % shard, "horaedb_transfer_limit": 2}
    site.done("rebalance", extra=extra, watch=once("Shard %d: copied" % shard, do=connect_without_key))
    assert answers[0].rc != 0 and "refused" not in answers[0].stderr
    assert target.check_output("sha256sum %s && rm %s", path, path) == digest and not source.file(path).exists


def test_the_shard_stays_if_the_target_fills_up(site):
    shard, target = site.shard_on("db2"), site.machines.on("db3")
    site.machines.on("db2").check_output("head -c 50M /dev/urandom >%s/999999.sst", site.folder(shard))
    remount = "systemctl stop horaedb && cp -a {0}/store /srv/store && %s {0}/store && cp -a /srv/store {0} && rm -r /srv/store && systemctl start horaedb"
    target.check_output(remount.format(DATA) % "mount -t tmpfs -o size=400m small")
    fill = once("Offer the files", do=lambda: target.check_output("fallocate -l 120M %s/store/filler", DATA))
    with site.under_load([shard]):
        site.refused("rebalance", extra={"horaedb_shard_moves": "%d:db3" % shard}, watch=fill, expect=("db3 has less than 256.0 MiB free",))
    assert site.cluster.assert_whole()[shard] == "db2" and not target.file(site.folder(shard)).exists
    target.check_output("rm %s/store/filler && " % DATA + remount.format(DATA) % "umount")
    site.machines.on("db2").check_output("rm %s/999999.sst", site.folder(shard))
    site.assert_tidy()
    site.clients.assert_kept()


def test_backups_from_before_a_move(site, tmp_path):
    shard = site.shard_on("db2")
    site.done("backup", extra={"horaedb_cluster_backup_dir": str(tmp_path)})
    site.done("backup_data", "--limit", "db2,db3", extra=COPIES)
    site.move(shard, "db3")
    view = site.cluster.assert_whole()

    def copy_of(host):
        site.machines.on(host).check_output("systemctl stop horaedb")
        return {"horaedb_data_restore_from": site.machines.on(host).check_output("ls /srv/copies/*.sha256").removesuffix(".sha256")}

    site.refused("restore_data", "--limit", "db3", extra=copy_of("db3"), expect=("was saved before these tables",))
    site.machines.on("db3").check_output("systemctl start horaedb")
    site.cluster.assert_whole(60)
    site.done("restore_data", "--limit", "db2", extra=copy_of("db2"))
    site.assert_tidy()
    site.clients.write()

    for member in site.cluster.members:
        site.machines.on(member).check_output("systemctl kill --signal=KILL horaemeta; systemctl stop horaemeta && rm -rf /var/lib/horaemeta/*")
    site.done("restore", extra={"horaemeta_restore_from": str(next(tmp_path.glob("*.snapshot")))})
    assert site.cluster.assert_whole(90) == view
    site.assert_durable()
