"""The firewall rules of a host, with real files and fake commands. The scenario `access` runs the real firewalls."""

from __future__ import annotations

import re
import socket
import sys

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall import apply, firewalld, nftables, places, ufw
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.changes import Changes, FirewallFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Rule, Ruleset, text_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult

from tests.unit.helpers.daemon_fakes import FakeHost, Killed

META = {"name": "meta", "ports": [2379], "hosts": ["meta1", "db1"], "essential": True}
CLIENTS = {"name": "clients", "ports": [5440], "public": True}
ADDRESSES = {"meta1": ["192.0.2.11"], "db1": ["192.0.2.21"]}


class Host(FakeHost):
    """`table`: the rules in the kernel. `policy`: the rules that firewalld has loaded. `connections`: pairs of a remote address and a local port."""

    def __init__(self, base):
        super().__init__(base)
        self.table, self.policy, self.is_enabled, self.connections = "", None, False, []
        self.put("/usr/sbin/nft")

    def put(self, path, text=""):
        Changes(self, False).store(path, text)

    def _proc(self, path):
        def endpoint(address, port):
            return "%08X:%04X" % (int.from_bytes(socket.inet_aton(address), sys.byteorder), port)

        lines = ["0: %s %s 01" % (endpoint("192.0.2.11", port), endpoint(source, 40000)) for source, port in self.connections]
        return "\n".join(["heading", *lines]).encode() if path == "/proc/net/tcp" else None

    def run(self, argv, limit=0):  # noqa: ARG002
        command = " ".join(argv)
        if " list table " in command:
            return CommandResult(0, self.table, "")
        if command.startswith("systemctl show"):
            return CommandResult(0, "active enabled no" if self.is_enabled else "inactive disabled no", "")
        if command.endswith("--list-rich-rules"):
            return CommandResult(101, "", "INVALID_POLICY") if self.policy is None else CommandResult(0, "\n".join(self.policy) + "\n", "")
        if "is-active" not in command:
            self.point()
        self.is_enabled = (self.is_enabled or "reenable" in command) and "disable" not in command
        if command.startswith("systemctl restart"):
            self.table = self.read(places.RULES).decode()
        elif " delete table " in command:
            self.table = ""
        elif command == "firewall-cmd --reload":
            stored = re.findall(r'family=(".*?").*address=(".*?").*port=(".*?")', self.read(firewalld.POLICY).decode())
            self.policy = {'rule family=%s source address=%s port port=%s protocol="tcp" accept' % fields for fields in stored}
        elif "-rich-rule=" in command:
            rules = {argument.partition("=")[2] for argument in argv[2:]}
            self.policy = self.policy | rules if "--add-" in command else self.policy - rules
        return CommandResult(0, "", "")


@pytest.fixture
def host(tmp_path):
    return Host(tmp_path)


def run(host, check_mode=False, **options):
    defaults = {"state": "present", "rules": [META, CLIENTS], "addresses": ADDRESSES, "excluded": [], "own_addresses": [], "table": True, "open_ports": True}
    changes = Changes(host, check_mode)
    return {**apply.apply_rules(changes, {**defaults, **options}), "steps": changes.steps, "warnings": changes.warnings}


def test_check_mode_predicts_the_steps_and_a_second_run_has_none(host):
    planned = run(host, check_mode=True)
    assert (host.table, host.stat(places.FOLDER)) == ("", None)
    assert run(host) == planned
    assert "tcp dport { 2379 } ip saddr { 192.0.2.11, 192.0.2.21 } accept" in host.table
    assert "tcp dport { 5440 } accept" in host.table and "tcp dport { 2379, 5440 } reject" in host.table
    assert run(host)["steps"] == []


def test_a_former_address_stays_until_the_end_of_the_run(host):
    run(host)
    moved = {**ADDRESSES, "db1": ["192.0.2.29"]}
    result = run(host, state="extended", addresses=moved)
    assert result["has_former_rules"] and result["opens"] and "192.0.2.21, 192.0.2.29" in host.table
    run(host, addresses=moved)
    assert "192.0.2.21" not in host.table
    assert not run(host, state="extended", addresses=moved)["has_former_rules"]


def test_a_host_outside_of_the_run_keeps_its_source_addresses(host):
    run(host, addresses={**ADDRESSES, "db1": ["192.0.2.21", "198.51.100.21"]})
    assert run(host, excluded=["db1"])["steps"] == []


@pytest.mark.parametrize("table", ["", "edited"])
def test_a_table_that_was_changed_by_hand_is_loaded_again(host, table):
    run(host)
    loaded, host.table = host.table, table
    run(host)
    assert host.table == loaded


def test_a_new_table_never_cuts_a_connection_to_horaemeta(host):
    host.connections = [("192.0.2.21", 2379), ("198.51.100.1", 2379), ("198.51.100.2", 22), ("127.0.0.1", 2379)]
    with pytest.raises(FirewallFailed, match=r"from 198\.51\.100\.1 to"):
        run(host)
    assert host.stat(places.FOLDER) is None
    assert run(host, rules=[META, {"name": "administrators", "ports": [2379], "networks": ["198.51.100.0/24"]}])["steps"]


def test_other_firewalls_are_never_opened_to_all_sources_by_default(host):
    host.put(ufw.UFW)
    host.put("/etc/ufw/ufw.conf", "ENABLED=yes\n")
    host.put("/usr/sbin/firewalld")
    assert run(host, table=False, open_ports=False)["steps"] == []
    result = run(host, table=False)
    allowed = [step.rpartition("-")[0] for step in result["steps"] if " allow " in step]
    assert allowed == ["/usr/sbin/ufw allow from %s to any app horaedb-meta" % address for address in ("192.0.2.11", "192.0.2.21")]
    assert len(host.policy) == 2 and "5440" not in str(host.policy)
    assert host.table == "" and "horaedb_clients" in result["warnings"][0]


def test_firewalld_is_reloaded_only_for_a_new_policy(host):
    """A reload drops new connections, so haproxy would mark all members as down."""
    host.put("/usr/sbin/firewalld")
    assert "firewall-cmd --reload" in run(host, table=False)["steps"]
    changed = {"table": False, "rules": [{**META, "ports": [2389]}, {"name": "clients", "ports": [5440], "networks": ["2001:db8::/32"]}]}
    planned = run(host, check_mode=True, **changed)
    assert run(host, **changed) == planned
    assert [step.split()[2].partition("=")[0] for step in planned["steps"] if step.startswith("firewall-cmd")] == ["--add-rich-rule", "--remove-rich-rule"]
    loaded = host.policy
    host.run(["firewall-cmd", "--reload"])
    assert host.policy == loaded and len(loaded) == 3
    assert run(host, **changed)["steps"] == []


def test_the_firewalld_services_of_earlier_releases_are_replaced_without_a_reload(host):
    for path in ("/usr/sbin/firewalld", firewalld.SERVICES + "/horaedb-cluster-meta.xml", firewalld.SERVICES + "/mine.xml"):
        host.put(path)
    host.policy = {'rule family="ipv4" source address="192.0.2.11" service name="horaedb-cluster-meta" accept'}
    assert "firewall-cmd --reload" not in run(host)["steps"]
    assert len(host.policy) == 2 and "service" not in str(host.policy) and host.names(firewalld.SERVICES) == ["mine.xml"]


@pytest.mark.parametrize(("setting", "has_kernel_support", "is_opened"), [("yes", True, True), ('"YES"', True, True), ("no", True, False), ("yes", False, False)])
def test_ufw_gets_ipv6_sources_only_if_it_supports_them(host, setting, has_kernel_support, is_opened):
    host.put("/etc/default/ufw", "#IPV6=yes\nIPV6=%s\n" % setting)
    host.put("/etc/ufw/user6.rules", "### tuple ### allow tcp 5440 ::/0 any 2001:db8::9 horaedb-clients-0000abcd - in\n")
    if has_kernel_support:
        host.put("/proc/sys/net/ipv6")
    changes = Changes(host, False)
    ufw.install(changes, Ruleset((Rule("clients", (5440,), networks=("192.0.2.7", "2001:db8::1")),)))
    assert [address in str(changes.steps) for address in ("192.0.2.7", "2001:db8::1", "2001:db8::9")] == [True, is_opened, is_opened]
    assert ("2001:db8::1" in str(changes.warnings)) != is_opened


def test_nftables_service_loads_the_table_after_each_flush(host):
    operator_file = nftables.DROP_IN_PATH.replace("horaedb-firewall", "mine")
    host.put(operator_file)
    run(host)
    commands = re.findall(r"^(\w+)=-%s -f %s$" % (places.NFT, places.RULES), host.read(nftables.DROP_IN_PATH).decode(), re.MULTILINE)
    assert commands == ["ExecStartPost", "ExecReload", "ExecStopPost"]
    run(host, table=False)
    assert host.stat(operator_file) and not host.stat(nftables.DROP_IN_PATH)


def test_ufw_gets_the_new_rules_before_it_loses_the_old_ones(host):
    collection_rule = "### tuple ### allow tcp 12379 0.0.0.0/0 any 192.0.2.11 horaedb-meta-0000abcd - in\n"
    operator_rule = "### tuple ### allow tcp 1 ::/0 any ::/0 horaedb-mine - in\n"
    host.put("/etc/ufw/user.rules", collection_rule + operator_rule)
    changes = Changes(host, False)
    ufw.install(changes, Ruleset.from_dict({"rules": [META], "addresses": ADDRESSES}))
    assert [step.split()[1] for step in changes.steps] == ["allow", "allow", "delete", ufw.PROFILES]
    assert changes.steps[2].endswith("horaedb-meta-0000abcd") and b"0000abcd" not in host.read(ufw.PROFILES)


def test_turning_the_firewall_off_removes_everything(host):
    run(host)
    run(host, table=False)
    assert (host.table, host.is_enabled, host.stat(places.FOLDER), host.names("/etc/systemd/system")) == ("", False, None, [])


def test_the_run_after_a_kill_loads_the_new_rules(tmp_path):
    moved = {**ADDRESSES, "db1": ["192.0.2.29"]}
    for point in range(1, 100):
        host = Host(tmp_path / str(point))
        host.put("/usr/sbin/firewalld")
        run(host)
        host.kill_at = host.points + point
        try:
            run(host, addresses=moved)
        except Killed:
            host.dead = False
            run(host, addresses=moved)
        assert "192.0.2.29" in host.table and "192.0.2.29" in str(host.policy) and "192.0.2.21" not in str(host.policy)
        if host.points < host.kill_at:
            break
    assert 5 < point < 99


def test_sources_never_overlap():
    rule = Rule("clients", (5440,), ("db1",), ("192.0.2.0/24", "192.0.2.128/25", "2001:db8::/32", "198.51.100.7/32"))
    assert list(map(text_of, Ruleset((rule,), {"db1": ("192.0.2.21",)}).sources(rule))) == ["192.0.2.0/24", "198.51.100.7", "2001:db8::/32"]


def test_an_invalid_source_address_is_never_written_to_a_file(host):
    with pytest.raises(FirewallFailed):
        run(host, rules=[{**META, "networks": ["192.0.2.1 } accept"]}])
    assert host.stat(places.FOLDER) is None


def test_a_host_counts_as_admitted_only_at_the_end_of_the_run(host):
    run(host, own_addresses=["192.0.2.11"])
    assert run(host, state="extended", own_addresses=["192.0.2.19"])["has_former_rules"] and host.read(places.OWN_ADDRESSES) == b"192.0.2.11\n"
    run(host, own_addresses=["192.0.2.19"])
    assert host.read(places.OWN_ADDRESSES) == b"192.0.2.19\n"
