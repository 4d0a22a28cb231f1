"""A repository on an SFTP server, and empty hosts in another network."""

import contextlib
import json
import subprocess

from lab import hosts as lab_hosts
from lab import recipe
from lab.model import Host, Lab
from tests.support import canary
from tests.support.cluster import NAME, Cluster
from tests.support.inventory import hostvars
from tests.support.machines import Machines
from tests.support.operator import Operator
from tests.support.site import Site
from tests.support.workload import LoadedSite

PASSWORD = canary.PREFIX + "repository"
CONSENT = {"horaedb_recover_accept_loss": NAME}
FOLDER = "/srv/backups"


def sftp_repository(machines, server="client"):
    """Let root on every host log in to the server. Return the variables of the inventory."""
    address = machines.addresses[server]
    for host in machines.addresses:
        script = "mkdir -p /root/.ssh && cd /root/.ssh && ssh-keyscan -t ed25519 %s >known_hosts && ssh-keygen -q -t ed25519 -N '' -f id_ed25519 && cat *.pub"
        machines.on(server).check_output("echo >>/etc/ssh/lab_authorized_keys %s", "\n" + machines.on(host).check_output(script, address))
    return {"horaedb_backup_repository": "sftp:root@%s:%s" % (address, FOLDER), "horaedb_backup_password": PASSWORD}


def restic(site, arguments):
    return site.machines.on("client").check_output("RESTIC_PASSWORD=%s restic --repo %s --no-cache %s" % (PASSWORD, FOLDER, arguments))


def snapshots(site):
    return json.loads(restic(site, "snapshots --no-lock --json"))


def carry(source, target, path):
    """Copy a directory with its numeric owners from one container to another."""
    with subprocess.Popen(["docker", "exec", source, "tar", "-cS", "--numeric-owner", "-C", "/", path[1:]], stdout=subprocess.PIPE) as reader:
        subprocess.run(["docker", "exec", "-i", target, "tar", "-x", "--numeric-owner", "-C", "/"], stdin=reader.stdout, check=True)


@contextlib.contextmanager
def other_site(inventory, folder):
    """Yield a site of one member and two data nodes, without a cluster."""
    lab, path = Lab("drill-" + folder.name[-10:].replace("_", "-")), folder / "inventory"
    (path / "group_vars").mkdir(parents=True)
    (path / "group_vars/all.yml").write_text(json.dumps({name: hostvars(inventory)["db1"][name] for name in ("horaemeta_binary", "horaedb_binary")}))
    hosts = [Host("m", ("horaemeta",)), Host("a", ("horaedb",)), Host("b", ("horaedb",)), Host("client", ())]
    try:
        lab_hosts.up(lab, hosts, recipe.default_distro(), path / "hosts.yml")
        yield LoadedSite(Operator(Site(path, folder)), Cluster.of(path), Machines(path))
    finally:
        lab_hosts.down(lab)
