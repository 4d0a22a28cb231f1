"""A cluster of 0.6.0 gets backups, and loses hosts in several ways. The tests run in the order of this file."""

import itertools
import tarfile
from datetime import datetime, timezone

import pytest

from lab import releases
from tests.support import backups, canary, playbook
from tests.support.backups import CONSENT, FOLDER, carry, other_site, snapshots
from tests.support.disks import Disk
from tests.support.objects import objects
from tests.support.remote import facing
from tests.support.rows import CREATE
from tests.support.site import Site

JOB = "python3 /opt/horaedb-backup/backup.pyz %s --force"


class Tables:
    """Two tables on each shard, and a partitioned one. `values`: their expected rows."""

    def __init__(self, site):
        self._site, self._numbers, self.values = site, itertools.count(1), {"parted": set()}
        for number in range(16):
            self.create("t%d" % number)
        site.query((CREATE % "parted").replace("ENGINE", "PARTITION BY KEY(name) PARTITIONS 4 ENGINE"))
        self.write()

    def create(self, name):
        self._site.query(CREATE % name)
        self.values[name] = set()

    def drop(self, name):
        self._site.drop(name)
        del self.values[name]

    def write(self):
        for (name, values), number in zip(self.values.items(), self._numbers):
            self._site.query("INSERT INTO %s(t,name,value) VALUES (%d,'row%d',%d)" % (name, 1651737067000 + number, number, number))
            values.add(number)

    def read(self, site=None):
        return {name: {int(row["value"]) for row in (site or self._site).query("SELECT value FROM " + name)} for name in self.values}

    def on(self, host):
        shards = self._site.cluster.ready(host)
        return [name for shard, names in self._site.tables().items() if shard in shards for name in names if name in self.values]

    def assert_durable(self):
        self.write()
        self._site.kill_all()
        assert self.read() == self.values


@pytest.fixture(scope="module")
def former_release(site, inventory, tmp_path_factory):
    folder = tmp_path_factory.mktemp("former") / "0.6.0"
    releases.extract("0.6.0", folder)
    hosts = Site(inventory, folder).inventory({name: value for name, value in site.variables.items() if name != "horaedb_retention"})

    def run(name, **inputs):
        result = playbook.run("playbooks/%s.yml" % name, hosts, variables=inputs, cwd=folder, environment={"ANSIBLE_CONFIG": str(folder / "ansible.cfg")})
        assert result.rc == 0, result.output

    return run


@pytest.fixture(scope="module")
def tables(site, former_release):
    former_release("site")
    return Tables(site)


def test_archives_of_the_former_release_are_restored_in_another_network(site, tables, former_release, inventory, tmp_path):
    tables.create("dropped")
    former_release("backup", horaedb_cluster_backup_dir=str(tmp_path))
    tables.drop("dropped")
    former_release("backup_data", horaedb_data_backup_dir="/srv/copies", horaedb_data_backup_same_disk=True)
    with other_site(inventory, tmp_path) as drill:
        for source, target in itertools.product(site.cluster.nodes, drill.cluster.nodes):
            carry(site.machines.container(source), drill.machines.container(target), "/srv/copies")
        drill.done("recover", extra={"horaedb_recover_from": "/srv/copies", "horaemeta_restore_from": str(next(tmp_path.glob("*.snapshot")))})
        assert tables.read(drill) == tables.values and drill.done("site").changed == 0


def test_the_first_run_saves_at_once(site, tables):  # noqa: ARG001 (the cluster)
    site.variables |= backups.sftp_repository(site.machines) | {"horaedb_backup_minutes": 600}
    site.refused("site", horaedb_backup_repository="/mnt/unmounted", expect=("/mnt/unmounted is on the system disk",))
    assert "OnUnitActiveSec=600min" in site.done("site", "--check", "--diff").output and not site.machines.on("client").file(FOLDER).exists
    site.done("site")
    assert {snapshot["hostname"] for snapshot in snapshots(site)} == {"owner", "metadata", *("shard-%d" % shard for shard in range(8))}
    assert site.done("site").changed == 0
    site.refused("site", horaedb_backup_password="another", expect=("wrong password", "horaedb_backup_password"))


def test_a_failing_repository_is_reported_and_harms_nothing(site, tables):
    server, node = site.machines.on("client"), site.machines.on("db1")
    with site.machines.stopped("ssh", "client"):
        assert node.run("systemctl start horaedb-backup").rc
    status = site.done("status").output
    assert "Connection refused" in status and "rows without a backup: db1 " in status
    server.check_output("mkdir /srv/full && mount -t tmpfs -o size=4k full /srv/full && fallocate -l 4k /srv/full/filler")
    server.check_output("mount --bind /srv/full %s/data", FOLDER)
    message = node.run(JOB % "save").stdout
    server.check_output("umount %s/data", FOLDER)
    assert "Free some space" in message
    # `key passwd` holds its lock while it waits for the pipe.
    command = "mkfifo /tmp/pipe; RESTIC_PASSWORD=%s timeout -s KILL 8 restic -r %s key passwd --new-password-file /tmp/pipe"
    server.run(command, backups.PASSWORD, FOLDER)
    assert "already locked" in node.run(JOB % "save").stdout
    backups.restic(site, "unlock")
    node.run("timeout -s KILL 2 " + JOB % "save")
    tables.write()
    node.check_output("systemctl start horaedb-backup")
    assert "backup has failed" not in site.done("status").output


def test_a_shard_returns_to_an_earlier_time_although_the_run_is_killed(site, tables):
    site.done("backup")
    moment, saved = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"), tables.read()
    shard, names = next((shard, names) for shard, names in site.tables().items() if all(name.startswith("t") for name in names))
    tables.write()
    tables.drop(names[0])
    site.done("backup")
    request = {"horaedb_recover_shards": str(shard), "horaedb_recover_time": moment}
    assert "return in shard %d: %s" % (shard, names[0]) in site.refused("recover", extra=request, expect=("horaedb_recover_accept_loss",)).output

    def kill_at(task, delay=0.0):
        site.operator.killed("recover", extra=request | CONSENT, groups=site.groups, at={task: [task]}, kill_after=delay)

    kill_at("Install the shards]", 2)
    site.refused("repair", expect=("live.recovery",))
    kill_at("Write the tables and open the shards]")
    kill_at("Query the restored tables]")
    tables.values |= {name: saved[name] for name in names}
    tables.write()
    site.done("recover", extra=request | CONSENT)
    tables.assert_durable()


def test_a_dead_node_is_recovered_and_serves_nothing_after_its_return(site, tables):
    site.done("site", horaedb_backup_keep={"last": 1})
    dropped = tables.on("db3")[0]
    for number in range(8):
        tables.create("new%d" % number)
    tables.drop(dropped)
    newer = [name for name in tables.on("db3") if name.startswith("new")]
    site.use("db1", "db2")
    site.refused("recover", "--limit", "!db2", extra=CONSENT, expect=("--limit excludes db2",))
    site.refused("recover", extra=CONSENT, expect=("still runs",))
    site.machines.kill_host("db3")
    site.machines.on("db1").check_output("%s && %s" % (JOB % "save", JOB % "upkeep"))
    assert len(snapshots(site)) == 10
    site.refused("site", expect=("live.nodes-removed", "horaedb.cluster.recover"))
    assert "These tables are lost: %s." % ", ".join(sorted(newer)) in site.done("recover", "--check").output
    site.done("recover", extra=CONSENT, horaedb_cluster_administrators=[*site.variables["horaedb_cluster_administrators"], site.machines.addresses["db3"]])
    for name in (*newer, dropped):
        tables.create(name)
    site.machines.start_host("db3")
    tables.assert_durable()
    assert site.machines.on("db3").check_output("curl -s --retry 20 --retry-connrefused --retry-delay 1 http://127.0.0.1:5440/debug/shards") == "[]"
    assert "saves nothing" in site.machines.on("db3").run(JOB % "save").stdout
    site.machines.kill_host("db3")


def test_an_intact_disk_is_used_in_another_host(site, tables):
    site.machines.kill("db2", "horaedb")
    site.machines.on("db2").check_output("systemctl stop horaedb-data-keeper && chown -R 4242:4242 /var/lib/horaedb")
    carry(site.machines.container("db2"), site.machines.container("db4"), "/var/lib/horaedb")
    site.machines.kill_host("db2")
    site.use("db1", "db4")
    site.done("recover", extra={"horaedb_recover_from": "disk", **CONSENT})
    assert site.done("recover", extra={"horaedb_recover_from": "disk", **CONSENT}).changed == 0
    tables.assert_durable()


def test_the_metadata_is_restored_from_the_repository(site, tables):
    for member in site.cluster.members:
        site.machines.on(member).check_output("systemctl kill --signal=KILL horaemeta; systemctl stop horaemeta && rm -rf /var/*/horaemeta/[ew2]*")
    site.done("restore", extra={"horaemeta_restore_from": "backup"})
    tables.assert_durable()


def test_s3_works_and_no_secret_is_shown(site, tables, tmp_path):
    with objects(facing(site.machines.addresses["db1"])) as s3:
        keys = s3.user("restic", "*")
        s3.bucket("backups")
        variables = {
            "horaedb_backup_repository": "s3:%s/backups" % s3.url,
            "horaedb_backup_environment": {"AWS_ACCESS_KEY_ID": keys.key_id, "AWS_SECRET_ACCESS_KEY": keys.key_secret},
        }
        node = site.machines.on("db1")
        node.check_output("systemd-run --unit=watch sh -c 'while sleep 0.1; do ps -eww -o args; done'")
        texts = [site.done("site", "-vvv", "--diff", **variables).output]
        node.check_output("systemctl stop horaedb && rm -r /var/lib/horaedb")
        texts.append(site.done("recover", "-vvv", extra=CONSENT, **variables).output)
        site.done("support", extra={"horaedb_cluster_support_dir": str(tmp_path)}, **variables)
    with tarfile.open(next(tmp_path.glob("*.tar.gz"))) as archive:
        texts += [archive.extractfile(entry).read().decode(errors="replace") for entry in archive if entry.isfile()]
    texts.append(node.check_output("systemctl stop watch; journalctl --all"))
    assert "restic backup" in texts[-1] and not [secret for secret in (canary.PREFIX, keys.key_secret) for text in texts if secret in text]
    assert node.file("/opt/horaedb-backup/secrets.json").mode == 0o600
    tables.assert_durable()


def test_a_directory_works_if_each_node_has_it(site, tables, tmp_path):
    share = Disk(site.machines.container("db1"), "/mnt/share", tmp_path / "image", "ext4")
    site.variables |= {"horaedb_backup_repository": "/mnt/share/backups", "horaedb_backup_environment": {}}
    site.refused("site", expect=("db4", "/mnt/share/backups"))
    assert not site.machines.on("db4").file("/mnt/share").exists
    share.share_with(site.machines.container("db4"))
    site.done("site")
    site.machines.on("db4").check_output("systemctl stop horaedb && rm -r /var/lib/horaedb")
    site.done("recover", extra=CONSENT)
    tables.assert_durable()


def test_an_empty_repository_removes_the_timers(site):
    site.variables["horaedb_backup_repository"] = ""
    site.done("site")
    assert site.machines.on("db1").check_output("find /etc/systemd /opt /var/cache /var/lib/horaedb -name 'horaedb-backup*' -o -name backup") == ""


def test_a_node_without_a_backup_is_given_up_while_a_member_is_dead(site, tables):
    tables.drop("parted")
    lost = tables.on("db4")
    for host in ("db4", "meta3"):
        site.machines.kill_host(host)
    site.use("db5", "db1")
    site.done("recover", "--limit", "!meta3", extra={"horaedb_recover_from": "nothing", **CONSENT})
    for name in lost:
        tables.create(name)
    tables.write()
    assert tables.read() == tables.values and site.cluster.ready("db5")
