"""Each case changes a valid inventory and expects specific rules, hosts and words in the findings."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Finding, errors
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import model_rules, registry

from tests.unit.helpers.model_inventory import Case, check
from tests.unit.plugin_utils.preflight.placement_cases import STANDALONE
from tests.unit.plugin_utils.preflight.static_cases import ACCEPTED, CASES, UNREADABLE

WARNINGS = {rule.id for rule in registry.RULES if rule.severity == WARNING}


def findings_of(case: Case) -> list[Finding]:
    built = case.built()
    return built.explained(built.unreadable or model_rules.findings(model_rules.TOPOLOGY, built.topology))


@pytest.mark.parametrize("case", CASES, ids=str)
def test_an_invalid_inventory_gets_the_expected_findings(case: Case) -> None:
    findings = findings_of(case)
    check(findings, case.found, case.words)
    assert {finding.rule for finding in errors(findings)} == set(case.found) - WARNINGS


@pytest.mark.parametrize("case", ACCEPTED, ids=str)
def test_a_valid_inventory_has_no_findings(case: Case) -> None:
    assert [finding.sentence() for finding in findings_of(case)] == []


@pytest.mark.parametrize("case", UNREADABLE, ids=str)
def test_no_rule_raises_on_an_unreadable_value(case: Case) -> None:
    """The rules are normally skipped in this case, but a caller that runs them must not get an exception."""
    model_rules.findings(model_rules.TOPOLOGY, case.built().topology)


def test_several_mistakes_are_reported_together() -> None:
    findings = findings_of(
        Case(
            "three mistakes",
            {},
            members={"*": {"horaemeta_default_cluster_node_count": 2}, "meta3": {"horaemeta_data_dir": "/tmp/x"}},
            nodes={"db2": {"horaedb_server_addr": "0.0.0.0"}},
        )
    )
    assert {finding.rule for finding in findings} == {"count.static", "paths.temporary", "identity.address"}


def test_loopback_is_for_one_host_only() -> None:
    two_hosts = Case("two hosts", {}, start=({"meta": {"ansible_host": "127.0.0.1"}}, {"db": {"ansible_host": "192.0.2.21"}}))
    check(findings_of(two_hosts), {"members.advertise": {"meta"}}, ["'http://127.0.0.1:2379'", "horaemeta_address"])
    assert findings_of(Case("one host", {}, start=STANDALONE, nodes={"one": {"horaedb_server_addr": "localhost"}})) == []


@pytest.mark.parametrize("table", ["type: S3\nkey_secret: canary\n", ["canary"], 1234567])
def test_a_non_dictionary_value_is_refused_without_being_printed(table: object) -> None:
    """A dictionary that was encrypted as a whole arrives as a string that contains secrets."""
    for settings in ({"horaedb_object_store": table}, {"horaedb_settings": {"analytic": {"wal": table}}}):
        [message, *_others] = [finding.sentence() for finding in findings_of(Case("", {}, nodes={"db1": settings}))]
        assert "db1: horaedb_" in message and "not a dictionary" in message and "canary" not in message and "1234567" not in message
        assert ("Ansible Vault" in message) == isinstance(table, str)
