"""The firewalls of the hosts, and the ports that each source can reach."""

from __future__ import annotations

import json

from tests.support.machines import Machines

LOGIN = ("tester", "canary-tester")
SSH = {22}
MEMBER_PORTS = {2379, 2380, 8080}
NODE_PORTS = {5440, 5443, 8831, 3307, 5433}
# meta1 and meta3 only have the collection's table.
UFW, FIREWALLD = ("db1",), ("db2", "meta2")
# Scan all ports at once, because ufw drops packets and each blocked port takes the whole timeout.
_SCAN = """
import concurrent.futures, json, socket, sys
source, targets = sys.argv[1], json.loads(sys.argv[2])
def is_open(target):
    try:
        socket.create_connection(tuple(target), 2, (source, 0)).close()
    except OSError:
        return False
    return True
with concurrent.futures.ThreadPoolExecutor(len(targets)) as pool:
    print(json.dumps([target for target, result in zip(targets, pool.map(is_open, targets)) if result]))
"""


class Network:
    """The host `spare` has two addresses: the first has no access, and the second is a permitted client."""

    def __init__(self, machines: Machines) -> None:
        self._machines = machines
        self.addresses = dict(machines.addresses)
        self.administrator, self.client, self.unused = (self.addresses["spare"].rpartition(".")[0] + end for end in (".1", ".200", ".201"))

    def enable_other_firewalls(self) -> None:
        self._machines.on("spare").check_output("ip address replace %s/24 dev eth0", self.client)
        for host in UFW:
            self._machines.on(host).check_output("ufw logging off && ufw allow 22/tcp && ufw --force enable")
        for host in FIREWALLD:
            self._machines.on(host).check_output("systemctl enable --now firewalld && firewall-cmd --state")

    def open_ports(self, host: str, targets: list[str], source: str = "") -> dict[str, set[int]]:
        """Return the ports of ssh and the daemons that a host reaches on each target, from its first address or from `source`."""
        pairs = [(self.addresses[target], port) for target in targets for port in SSH | MEMBER_PORTS | NODE_PORTS]
        reached = json.loads(self._machines.on(host).check_output("python3 -c %s %s %s", _SCAN, source, json.dumps(pairs)))
        return {target: {port for address, port in reached if address == self.addresses[target]} for target in targets}

    def rules(self, host: str) -> str:
        """Return all loaded rules and the files from which they are loaded at boot."""
        files = "/etc/horaedb-firewall /etc/ufw /etc/firewalld /etc/systemd/system/horaedb-firewall.service /etc/systemd/system/nftables.service.d"
        # ufw and firewalld keep backups of their files.
        return str(self._machines.on(host).run("nft list ruleset; iptables-save; grep -r --exclude='*.old' --exclude='*.rules.*' '' %s" % files).stdout)
