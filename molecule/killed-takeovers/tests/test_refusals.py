"""A cluster that can't be taken over is refused before a daemon is stopped."""

from tests.support import programs
from tests.support.by_hand import on_one_host
from tests.support.cluster import until

# A process with a daemon's name.
IMPOSTOR = "cp /bin/sleep /data/horaedb-server && systemd-run --unit=impostor /data/horaedb-server 600"


def test_mistakes_on_one_host(by_hand, cluster, machines, tmp_path_factory):
    site, host = by_hand(on_one_host(cluster, "meta1")).start("shell"), machines.on("meta1")
    assert "run horaedb.cluster.takeover" in site.run("site", variables=programs.variables(programs.given())).output
    host.check_output(IMPOSTOR)
    site.assert_refused("2 processes horaedb-server run")
    host.check_output("systemctl stop impostor")

    hidden_file = site.folder / "group_vars" / "horaemeta.yml"
    hidden_file.parent.mkdir()
    hidden_file.write_text("{}")
    site.assert_refused("would hide %s" % hidden_file)
    hidden_file.unlink()

    host.check_output("sed -i.good s/WithMeta/NoMeta/ /etc/horaedb/horaedb.toml")
    site.assert_refused("HoraeDB runs without HoraeMeta")
    host.check_output("mv /etc/horaedb/horaedb.toml.good /etc/horaedb/horaedb.toml")

    site.assert_refused("[settings.value]", variables={"horaedb_wal": {"type": "RocksDB"}})
    # The refused run has written the variables, but no plan.
    site.plan()

    later = programs.later(tmp_path_factory.mktemp("later"), 1)
    host.check_output("pkill -KILL -x horaedb-server")
    site.assert_refused("no process horaedb-server runs")
    site.install("meta1", {"horaedb-server": later["horaedb-server"]})
    site.start_daemon("horaedb", "meta1")
    site.assert_refused("HoraeDB has the version 2.2.0")


def test_a_part_of_the_cluster(by_hand, cluster, machines):
    site = by_hand().start("unit")
    site.assert_refused("Run it without --limit", "--limit=horaedb")
    # This member forms a cluster of its own.
    stray = next(host for host in list(cluster.members)[1:] if host != cluster.leader())
    alone = "s|^initial-cluster.*|initial-cluster = 'old-%s=http://%s:2380'\\ninitial-cluster-token = 'stray'|" % (stray, cluster.members[stray])
    machines.on(stray).check_output("systemctl stop horaemeta; rm -r /data/horaemeta0; sed -i %s /etc/horaemeta/horaemeta.toml", alone)
    machines.on(stray).check_output("systemctl start horaemeta")
    until(lambda: None if "defaultCluster" in site.output(stray, "curl -s localhost:8080/api/v1/clusters") else "no leader", 60)
    site.assert_refused("[live.member-identity]")
