"""Clusters from a shell, from units and from containers are taken over with every row."""

from tests.support.by_hand import on_one_host
from tests.support.cluster import until
from tests.support.traffic import Refused

# Seconds. The longest outage is the restart of the member that all former data nodes use.
LONGEST_OUTAGE = 15


def take_over_under_load(site):
    with site.under_load() as outages:
        run = site.done("takeover")
    site.assert_managed()
    assert max(seconds for host in outages for seconds in (0, *outages[host])) < LONGEST_OUTAGE, outages
    assert site.done("site").changed == 0
    site.rows.write()
    site.reboot()
    until(site.cluster.problem, 120)
    site.assert_managed()
    return run


def test_remote_storage_with_secrets(by_hand, cluster, storage):
    site = by_hand(on_one_host(cluster, "meta1")).start("unit", storage)
    names = {"vault_horaedb_analytic_storage_object_store_" + key: storage.store[key] for key in ("key_id", "key_secret")}
    run = site.run("takeover", "-vv", "--diff")
    assert run.rc == 2 and "Define %s in a vault" % ", ".join(names) in run.output and storage.secret not in run.output
    assert not any(storage.secret in path.read_text() for path in site.folder.glob("*_vars/*/takeover.yml"))
    site.write_inventory(**names)
    site.plan()
    with site.under_load():
        assert storage.secret not in site.done("takeover", "-vv", "--diff").output
    site.assert_managed()
    assert site.done("site").changed == 0


def test_one_host_from_a_shell(by_hand, cluster):
    site = by_hand(on_one_host(cluster, "meta1")).start("shell")
    site.output("meta1", "mkdir -p /etc/cron.d; echo '@reboot root /usr/local/bin/horaedb-server' >/etc/cron.d/horae")
    assert "a reboot may delete it" in site.run("takeover", "--check").output
    assert [path.name for path in site.folder.iterdir()] == ["hosts.yml"]
    plan = site.plan().output
    assert "copy /tmp/horaedb0 to /var/lib/horaedb" in plan and "its line in /etc/rc.local" in plan
    before = site.processes()
    assert "replace HoraeDB" in site.done("takeover", "--check").output and site.processes() == before
    take_over_under_load(site)
    assert "{{ not_jinja }}" in site.output("meta1", "cat /etc/horaedb/horaedb.toml")
    assert "deploy_mode" in site.output("meta1", "cat /var/lib/horaedb-takeover/horaedb/horaedb.toml")
    assert site.output("meta1", "cat /etc/cron.d/horae").startswith("# ")
    assert site.done("takeover").changed == 0


NEIGHBOURS = """
install -D -o ops /etc/hostname /data/horaedb0/other-app/orders.db && chown root: /data /data/horaedb0 && chmod 755 /data/horaedb0
echo 'job_name: horaedb-server' >/data/jobs.yml
printf '[Service]\\nExecStart=/usr/bin/tail -f /data/jobs.yml\\n' >/etc/systemd/system/horae-scraper.service && systemctl start horae-scraper
echo 'exec horaedb-server' >~ops/start.sh && chmod +x ~ops/start.sh && mkdir -p /etc/cron.d
printf '@reboot ops ~/start.sh\\n@daily root pgrep horaedb-server\\n' >/etc/cron.d/horae
"""


def test_other_programs_are_left_alone(by_hand, cluster, machines):
    site, host = by_hand(on_one_host(cluster, "meta1")).start("unit"), machines.on("meta1")
    host.check_output(NEIGHBOURS)
    neighbours = "stat -c '%n %U %a' /data/horaedb0 /data/horaedb0/other-app/*; systemctl show -p MainPID horae-scraper; grep daily /etc/cron.d/horae"
    before, plan = host.check_output(neighbours), site.plan().output
    assert all(words in plan for words in ("also contains other-app", "leave horae-scraper.service alone", "its line in /etc/cron.d/horae:1"))
    site.write_inventory(horaedb_data_dir="/data/horaedb0")
    refused = site.run("takeover")
    assert refused.rc != 0 and "also contains other-app" in refused.output
    site.write_inventory(horaedb_data_dir="/data/horaedb0/horaedb")
    site.done("takeover")
    site.rows.assert_kept()
    host.check_output("touch /data/horaedb0/horaedb/notes")
    consent = {"horaedb_cluster_destroy": "defaultCluster", "horaedb_cluster_destroy_data": True}
    assert "delete /data/horaedb0/horaedb/store" in site.done("destroy", "--check", variables=consent).output
    site.done("destroy", variables=consent)
    assert host.check_output("ls -A /data/horaedb0/horaedb") == "notes" and host.check_output(neighbours) == before


def test_units_through_sudo(by_hand, cluster):
    site = by_hand().start("unit")
    site.write_inventory(ansible_user="ops", ansible_become=True)
    assert "keep the data in /data/horaedb0" in site.plan().output
    assert "Disabled: the unit my-horaedb.service" in take_over_under_load(site).output
    view = cluster.view()
    site.done("restart")
    site.done("backup", variables={"horaedb_cluster_backup_dir": str(site.folder.parent / "backups")})
    shard = min(shard for shard in view if view[shard] != "db1")
    site.done("rebalance", variables={"horaedb_shard_moves": "%d:db1" % shard})
    assert cluster.view() == {**view, shard: "db1"}
    site.assert_managed()


def test_forgotten_shards_return(by_hand, cluster, machines):
    site = by_hand().start("unit")
    view = cluster.view()
    host = next(host for host in cluster.nodes if list(view.values()).count(host) == 2)
    with machines.stopped("my-horaedb", host):
        until(lambda: "its shards are mapped" if host in cluster.view().values() else None, 40)
    until(lambda: _silence(cluster, host), 20)
    assert "forgotten, and will be restored on data node " + host in site.plan().output
    with site.under_load():
        site.done("takeover")
    site.assert_managed()
    assert cluster.view() == view


def test_containers_with_their_data_inside(by_hand):
    site = by_hand().start("container")
    assert "it belongs to the container" in site.plan().output
    take_over_under_load(site)
    assert {site.output(host, "podman ps --all --format {{.Names}}:{{.Exited}}").strip() for host in site.cluster.nodes} == {"horaedb-before-takeover:true"}


def _silence(cluster, host):
    try:
        cluster.ready(host)
    except Refused as error:
        return str(error)
    return None
