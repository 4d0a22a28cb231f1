"""Users, firewall and TLS in the inventory: the findings and the resulting open ports."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import users
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import DEFAULTS, Access, advertised_addresses
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import access_needs, access_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import horaedb_config
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import open_ports

from tests.support import certificate
from tests.unit.helpers.model_inventory import DB, META, Case, check, good
from tests.unit.plugin_utils.preflight.live_cluster import state

FIREWALL, TLS = {"horaedb_cluster_firewall": True}, certificate.variables()
USERS = {"horaedb_users": {"app": "canary"}}
HTTP_ONLY = {"horaedb_client_protocols": ["http"]}
CUSTOM_USERS_FILE = {"horaedb_settings": {"server": {"auth": {"enable": True, "auth_type": "file", "source": "/etc/horaedb/users"}}}}


def with_intermediate(**dates):
    return {**TLS, "horaedb_tls_certificate": TLS["horaedb_tls_certificate"] + certificate.variables([], **dates)["horaedb_tls_certificate"]}


def topology_with(variables):
    return Case("", {}, nodes={"*": variables}).built().topology


def findings(variables, on_db2=None):
    topology = topology_with(variables)
    values = {
        host: {**access_rules.VARIABLES, "horaedb_users": {}, "horaedb_settings": {}, **variables, **((on_db2 or {}) if host == "db2" else {})}
        for host in topology.hosts
    }
    return access_rules.problems(topology, values)


@pytest.mark.parametrize(
    ("variables", "expected", "words"),
    [
        ({}, {}, ()),
        ({"meta_proxy_check_writes": True}, {}, ()),
        ({"meta_proxy_check_writes": True, "horaedb_meta_endpoint": "direct"}, {"proxy.writes": DB}, ["meta_proxy_check_writes"]),
        ({**FIREWALL, **TLS, "horaedb_users": {"app": {"password": "canary, ä: x"}}, "horaedb_clients": ["192.0.2.0/24", "2001:db8::1"]}, {}, ()),
        ({**HTTP_ONLY, "horaedb_users": {"a,b": "canary"}}, {"users.value": DB}, ["'a,...'", "comma"]),
        ({**HTTP_ONLY, "horaedb_users": {"app:canary": None}}, {"users.value": DB}, ["'app:...'", "colon"]),
        ({**HTTP_ONLY, "horaedb_users": {"app": "canary\nroot,x"}}, {"users.value": DB}, ["control"]),
        ({**HTTP_ONLY, "horaedb_users": {"app": 1234}}, {"users.value": DB}, ["quotes"]),
        ({**HTTP_ONLY, "horaedb_users": {"app": ""}}, {"users.value": DB}, ["empty"]),
        ({**HTTP_ONLY, "horaedb_users": {"app": {"password": "canary", "role": "reader"}}}, {"users.value": DB}, ["dictionary"]),
        ({**HTTP_ONLY, **USERS, **CUSTOM_USERS_FILE}, {"users.twice": DB}, ["horaedb_settings.server.auth"]),
        ({**USERS, "horaedb_client_protocols": ["http", "mysql"]}, {"users.protocol": DB}, ["mysql", "Unauthenticated", "horaedb_client_protocols"]),
        ({**CUSTOM_USERS_FILE, "horaedb_client_protocols": ["postgresql"]}, {"users.protocol": DB}, ["postgresql", "without a password"]),
        ({"horaedb_client_protocols": ["mysql", "postgresql"]}, {}, ()),
        (USERS, {"users.plain": DB}, ["horaedb_tls_certificate"]),
        ({**CUSTOM_USERS_FILE, **TLS}, {"users.plain": DB}, ["horaedb_cluster_firewall"]),
        *(
            ({**FIREWALL, "horaedb_cluster_administrators": [source]}, {"firewall.source": DB | META}, ["horaedb_cluster_administrators"])
            for source in ("admin.example.com", "192.0.2.7/24", "192.0.2.256", "fe80::1%} accept")
        ),
        ({"horaedb_client_protocols": ["postgres"]}, {"firewall.protocol": DB}, ["postgresql"]),
        ({"horaedb_client_protocols": ["https"]}, {"firewall.protocol": DB}, ["horaedb_tls_certificate"]),
        ({"horaedb_clients": ["192.0.2.7"]}, {"firewall.unused": DB}, ["horaedb_cluster_firewall"]),
        ({**FIREWALL, "ansible_port": 3307}, {"firewall.ssh": DB}, ["3307"]),
        ({**FIREWALL, "horaedb_engine_options": ["--publish=5440:5440"]}, {"firewall.container": DB | META}, ["horaedb_engine_options"]),
        ({**FIREWALL, "horaedb_engine_options": ["--pids-limit=100"]}, {}, ()),
        ({**FIREWALL, "horaedb_meta_endpoint": "http://192.0.2.9:2379"}, {"firewall.balancer": META}, ["horaedb_cluster_administrators"]),
        ({**TLS, "horaedb_tls_certificate": "tls/db.crt"}, {"tls.certificate": DB}, ["horaedb_tls_certificate", "PEM"]),
        ({**TLS, "horaedb_tls_key": ""}, {"tls.certificate": DB}, ["horaedb_tls_key"]),
        ({**TLS, "horaedb_tls_key": certificate.variables()["horaedb_tls_key"]}, {"tls.certificate": DB}, ["first"]),
        (certificate.variables(passphrase=b"canary"), {"tls.certificate": DB}, ["passphrase"]),
        (certificate.variables(days=3), {"tls.expiry": DB}, ["horaedb_tls_certificate"]),
        (with_intermediate(), {}, ()),
        (with_intermediate(days=-1), {"tls.expiry": DB}, ["certificate 2", "CN=horaedb"]),
        (with_intermediate(age=-1), {"tls.future": DB}, ["certificate 2"]),
        ({**TLS, "horaedb_tls_certificate": with_intermediate()["horaedb_tls_certificate"][:-100]}, {"tls.certificate": DB}, ["damaged"]),
        (certificate.variables(age=-1), {"tls.future": DB}, ["horaedb_tls_certificate", "UTC"]),
        (certificate.variables(age=0), {}, ()),
        (certificate.variables(["db.example.org"]), {"tls.name": DB}, ["db.example.org", "horaedb_tls_certificate"]),
        (certificate.variables([]), {"tls.name": DB}, ["no subject alternative name"]),
        (certificate.variables(["192.0.2.21", "DB2"]), {"tls.name": ["db3"]}, ["192.0.2.21"]),
        ({**certificate.variables(["*.example.org"]), "ansible_host": "db.example.org"}, {}, ()),
        ({**certificate.variables(["*.example.org"]), "ansible_host": "db.eu.example.org"}, {"tls.name": DB}, ()),
        ({**TLS, "horaedb_tls_port": "5440"}, {"tls.port": DB}, ["horaedb_http_port"]),
        ({**TLS, "horaedb_tls_port": 443}, {"tls.port": DB}, ["1024"]),
        ({"horaedb_transfer_port": 873}, {"transfer.port": DB}, ["1024"]),
        ({"horaedb_transfer_port": "5440"}, {"transfer.port": DB}, ["horaedb_http_port"]),
    ],
)
def test_findings_name_the_variable_and_no_secret(variables, expected, words):
    result = findings(variables)
    check(result, expected, words)
    assert not any(secret in finding.sentence() for finding in result for secret in ("canary", "PRIVATE KEY"))


def test_all_data_nodes_need_the_same_users():
    check(findings({**HTTP_ONLY, **USERS}, {"horaedb_users": {"app": "other"}}), {"users.differ": ["db2"]}, ["db1"])
    assert findings({**HTTP_ONLY, **USERS}, {"horaedb_users": {"app": {"password": "canary"}}}) == []


@pytest.mark.parametrize("content", [b"", b"app,canary\n\n", b"canary\n", b"app,\xff"])
def test_a_users_file_that_horaedb_rejects_is_refused(content):
    with pytest.raises(ValueError, match=r"line \d|UTF-8") as error:
        users.parse_file(content)
    check(access_rules.wrong_users_file(topology_with(CUSTOM_USERS_FILE), {"db1": str(error.value)}), {"users.file": ["db1"]}, ["/etc/horaedb/users"])


def test_the_users_file_is_sorted_and_can_be_parsed_again():
    text = users.file_text({"b": {"password": "x,y"}, "a": "z"})
    assert text == "a,z\nb,x,y\n" and users.parse_file(text.replace("\n", "\r\n").encode()) == {"a": "z", "b": "x,y"}


def test_authentication_is_on_only_with_users():
    assert "auth" not in horaedb_config(good(), "db1")["server"]
    assert horaedb_config(topology_with(USERS), "db1")["server"]["auth"] == {"enable": True, "auth_type": "file", "source": "users.csv"}


@pytest.mark.parametrize(
    ("hosts", "is_running", "expected"),
    [({"db1": True}, False, {"firewall.limit": ["db1"]}), ({"db1": True}, True, {}), ({"db1": True, "db2": False}, False, {})],
)
def test_a_limited_run_is_refused_if_firewalls_may_hide_the_cluster(hosts, is_running, expected):
    check(access_rules.limited_run(good(), hosts, is_running), expected, ["--limit"] if expected else [])


@pytest.mark.parametrize(
    ("variables", "ports"),
    [
        ({}, {5440, 8831, 3307, 5433}),
        (USERS, {5440, 8831}),
        ({**USERS, **TLS}, {5443, 8831}),
        ({**USERS, "horaedb_client_protocols": ["mysql"]}, {3307}),
        ({"horaedb_clients": []}, set()),
        ({"horaedb_clients": ["203.0.113.0/24"]}, set()),
        ({"horaedb_clients": [], "horaedb_cluster_administrators": ["198.51.100.7"]}, {5440, 8831, 3307, 5433}),
    ],
)
def test_an_outside_host_reaches_only_the_permitted_data_node_ports(variables, ports):
    topology = topology_with(variables)
    rules = Access.from_variables({**access_rules.VARIABLES, **variables}).firewall_rules(topology, "db1")
    ruleset = Ruleset.from_dict({"rules": rules, "addresses": advertised_addresses(topology)})
    assert set(ruleset.ports) >= {5440, 8831, 3307, 5433}
    assert {port for port in ruleset.ports if ruleset.admits("198.51.100.7", port)} == ports


@pytest.mark.parametrize(
    ("firewall", "present", "hosts"),
    [(None, [], [None]), (None, ["ufw"], []), (False, [], []), ("true", ["rules", "table"], []), (True, ["rules"], ["meta1"])],
)
def test_unprotected_ports_are_a_finding_until_the_operator_decides(firewall, present, hosts):
    result = open_ports.findings(good(), {"meta1": present}, {"meta1": {"horaedb_cluster_firewall": firewall}})
    assert [(finding.kind, finding.host) for finding in result] == [("open-ports", host) for host in hosts]


@pytest.mark.parametrize(
    ("present", "has_daemon", "expected"),
    [(["ufw"], True, False), (["ufw"], False, True), (["rules"], True, True), (["rules", "admitted"], True, False), ([], False, False)],
)
def test_only_new_hosts_and_new_addresses_may_be_blocked(present, has_daemon, expected):
    """A cluster behind the operator's own ufw rules must be able to start without a dead member."""
    assert access_needs.Host(Access.from_variables(access_rules.VARIABLES), present, has_daemon).may_be_blocked == expected


@pytest.mark.parametrize(("present", "expected"), [([], False), (["selinux"], False), (["ufw"], True), (["firewalld"], True), (["rules", "table"], True)])
def test_only_an_active_firewall_can_be_opened(present, expected):
    """Preflight must not refuse a port that the new rules would open. Planning rules on hosts without a firewall delays a refusal by 4 s."""
    host = access_needs.Host(Access.from_variables({**access_rules.VARIABLES, **FIREWALL}), present, has_daemon=False)
    assert access_needs.needs(good(), {"meta1": host})["may_open_ports"] == expected


@pytest.mark.parametrize(("firewall", "count"), [(None, 3), (False, 2)])
def test_an_omitted_protection_is_reported(firewall, count):
    host = state("db1", access=["table", "https"], runs={"horaedb": {"server.auth.enable": "true"}})
    findings = access_rules.omitted_protection(good(), host, Access.from_variables({**DEFAULTS, "horaedb_cluster_firewall": firewall}))
    assert [finding.rule for finding in findings] == ["access.omitted"] * count
