"""A cluster whose files depended on the order and on the first host keeps its addresses. Only HoraeDB restarts, for the sizes of its buffers."""

import json

from lab import releases
from tests.support import playbook
from tests.support.inventory import hostvars

SETTINGS = [("logger", {"level": "info"}), ("limiter", {"write_block_list": ["a"]})]


def test_another_order_renames_and_restarts_nothing(inventory, tmp_path, on):
    hosts, release, variables = tmp_path / "hosts.json", tmp_path / "release", hostvars(inventory)

    def write(members, nodes, settings):
        values = {host: {name.replace("ansible_host", "ansible_ssh_host"): value for name, value in variables[host].items()} for host in variables}
        groups = {group: {"hosts": {host: values[host] for host in names.split()}} for group, names in (("horaemeta", members), ("horaedb", nodes))}
        hosts.write_text(json.dumps({**groups, "all": {"vars": {"horaedb_settings": dict(settings)}}}))

    def done(name, *arguments, **more):
        run = playbook.run(name, hosts, *arguments, **more)
        assert run.rc == 0, run.output
        return run

    def processes():
        return [on(host).check_output("systemctl show --property=MainPID horaemeta horaedb-meta-proxy") for host in variables]

    releases.extract("0.6.0", release)
    write("m2 m3 m1", "m1 d1", SETTINGS)
    done("site.yml", cwd=release, environment={"ANSIBLE_CONFIG": str(release / "ansible.cfg")})
    assert "m2=http://%s:2380,m3=http://m3:2380" % variables["m2"]["ansible_host"] in on("m1").file("/etc/horaemeta/horaemeta.toml").content_string
    before = processes()
    write("m3 m1 m2", "d1 m1", SETTINGS[::-1])
    for limit in ("m3", "d1"):
        assert "8 of 8 shards" in done("playbooks/status.yml", "--limit", limit).output
    done("site.yml")
    write("m3 m1 m2", "d1 m1", SETTINGS)
    assert done("site.yml", "--limit", "m1").changed == 0 and processes() == before
    assert "differs" not in done("playbooks/status.yml", variables={"horaedb_cluster_status_drift": True}).output
    done("playbooks/restart.yml", "--limit", "m3,d1")
    done("playbooks/backup.yml")
