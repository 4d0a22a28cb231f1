# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Test a remote WAL from a data node: Kafka's brokers at their advertised addresses, or OceanBase's configuration URL."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import partial
from typing import Any, Dict, List, Mapping, Optional, Tuple
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import run_parallel
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Finding
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import connection, kafka
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.connection import Broken, RequestStep, without_login
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.kafka import Metadata, NotKafka
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.object_store_checks import finding

TABLE = "horaedb_wal"
BROKERS = TABLE + ".kafka.client.boost_brokers"
PARAM_URL = TABLE + ".obkv.param_url"

Address = Tuple[str, int]


@dataclass
class WalResult:
    """The result of a test. `topics`: topics with HoraeDB's names, None if no broker answered. `kafka`: ID of the Kafka cluster, None if unknown."""

    findings: List[Finding] = field(default_factory=list)
    topics: Optional[List[str]] = None
    kafka: Optional[str] = None


def attempt(table: Mapping[str, Any], timeout: float) -> WalResult:
    """Test the WAL without changing it. Faults of brokers and networks never raise an exception."""
    if table.get("type") == "Kafka":
        return _check_kafka(_table(table, "kafka"), timeout)
    return _check_obkv(_table(table, "obkv"), timeout)


def place_of(table: Mapping[str, Any]) -> str:
    """Return the WAL's address, to compare data nodes. Never fails."""
    if table.get("type") == "Kafka":
        brokers = _table(_table(table, "kafka"), "client").get("boost_brokers")
        return "Kafka %s" % ", ".join(sorted(without_login(str(broker)) for broker in (brokers if isinstance(brokers, list) else [brokers])))
    return "%s %s" % (table.get("type"), without_login(str(_table(table, "obkv").get("param_url")).partition("?")[0]))


def _table(table: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    value = table.get(name)
    return value if isinstance(value, Mapping) else {}


def address_of(text: str) -> Address:
    """Parse host:port, also with the host in brackets. Raises ValueError."""
    parts = urlsplit("//" + text)
    if not parts.hostname or parts.port is None or parts.path or "@" in parts.netloc:
        raise ValueError(text)
    return parts.hostname, parts.port


def _text_of(address: Address) -> str:
    return "%s:%d" % address


def _check_kafka(table: Mapping[str, Any], timeout: float) -> WalResult:
    result = WalResult()
    brokers = _table(table, "client").get("boost_brokers")
    addresses: List[Address] = []
    for text in brokers if isinstance(brokers, list) else []:
        try:
            addresses.append(address_of(str(text)))
        except ValueError:
            reason = "has a login before the host, which HoraeDB doesn't support" if "@" in str(text) else "is no host:port"
            problem = "%s has %r, which %s." % (BROKERS, without_login(str(text)), reason)
            result.findings.append(finding("wal.brokers", problem, "Correct %s." % BROKERS))
    if not addresses and not result.findings:
        result.findings.append(
            finding("wal.brokers", "%s names no broker; HoraeDB panics without one." % BROKERS, "Set %s to a list of host:port." % BROKERS)
        )
    if result.findings:
        return result
    answers = run_parallel({address: partial(_metadata_of, address, timeout) for address in addresses}, 3 * timeout)
    results: Dict[Address, Any] = {address: answers.get(address, NotKafka("nothing came back within %g s" % (3 * timeout))) for address in addresses}
    metadata = [answer for answer in results.values() if isinstance(answer, Metadata)]
    # HoraeDB tries the brokers in its list until one answers.
    severity = WARNING if metadata else "error"
    result.findings += [_broker_finding(address, error, severity) for address, error in results.items() if isinstance(error, Exception)]
    if metadata:
        result.topics = sorted({topic for answer in metadata for topic in answer.of_horaedb})
        result.kafka = next((answer.identity for answer in metadata if answer.identity), None)
        all_brokers = list(dict.fromkeys(broker for answer in metadata for broker in answer.brokers))
        result.findings += _check_advertised([broker for broker in all_brokers if broker not in addresses or isinstance(results[broker], Exception)], timeout)
        result.findings += _check_replication(table, len(all_brokers))
    return result


def _metadata_of(address: Address, timeout: float) -> Any:
    """Return a broker's metadata or the exception, because the other brokers may still answer."""
    try:
        with connection.reach(*address, timeout) as sock:
            return kafka.read_metadata(sock, timeout)
    except (Broken, NotKafka) as error:
        return error
    except OSError as error:
        return NotKafka(connection.reason(error, timeout))


def _broker_finding(address: Address, error: Exception, severity: str) -> Finding:
    broker = _text_of(address)
    if not isinstance(error, Broken):
        change = "Correct %s: HoraeDB only supports listeners without TLS and login (PLAINTEXT)." % BROKERS
        return finding("wal.kafka", "%s isn't a Kafka broker that HoraeDB could use: %s." % (broker, error), change, severity)
    if error.step is RequestStep.NAME:
        change = "Correct %s, or the hosts' DNS. Test on the host with: getent hosts %s." % (BROKERS, address[0])
        return finding("wal.name", "the name of the broker %s can't be resolved: %s." % (broker, error), change, severity)
    problem = "the broker %s can't be reached: %s. Without a broker, HoraeDB exits within 2 s." % (broker, error)
    change = "Start it, open port %d in the firewalls, or correct %s. Try there: nc -vz %s %d." % (address[1], BROKERS, *address)
    return finding("wal.connect", problem, change, severity)


def _check_advertised(brokers: List[Address], timeout: float) -> List[Finding]:
    """Test the advertised addresses. Brokers send clients to the leader of a partition at the address that the leader advertises."""

    def try_connect(address: Address) -> Optional[Broken]:
        try:
            connection.reach(*address, timeout).close()
        except Broken as broken:
            return broken
        return None

    timed_out = Broken(RequestStep.CONNECT, "nothing came back within %g s" % (2 * timeout))
    answers = run_parallel({broker: partial(try_connect, broker) for broker in brokers}, 2 * timeout)
    return [
        finding(
            "wal.advertised",
            "a broker advertises the address %s, which the data nodes can't reach: %s." % (_text_of(broker), answers.get(broker, timed_out)),
            "Set advertised.listeners of that broker to an address that the data nodes reach, or make %s known to their DNS." % broker[0],
        )
        for broker in brokers
        if answers.get(broker, timed_out) is not None
    ]


def _check_replication(table: Mapping[str, Any], brokers: int) -> List[Finding]:
    factor = _table(table, "topic_management").get("create_replication_factor", 1)
    if isinstance(factor, bool) or not isinstance(factor, int) or factor <= brokers:
        return []
    problem = "%s.kafka.topic_management.create_replication_factor is %d, and there are %d brokers: no topic can be created." % (TABLE, factor, brokers)
    return [finding("wal.replication", problem, "Set it to %d at most." % brokers)]


def _check_obkv(table: Mapping[str, Any], timeout: float) -> WalResult:
    url = str(table.get("param_url") or "")
    parts = urlsplit(url)
    try:
        address = (parts.hostname or "", parts.port or (443 if parts.scheme == "https" else 80))
    except ValueError:
        address = ("", 0)
    if parts.scheme not in ("http", "https") or not address[0]:
        problem = "%s is %r, which isn't an http:// address." % (PARAM_URL, without_login(url.partition("?")[0]))
        return WalResult(findings=[finding("wal.url", problem, "Set it to the obconfig_url of OceanBase's config server.")])
    try:
        connection.reach(*address, timeout).close()
    except Broken as broken:
        rule = "wal.name" if broken.step is RequestStep.NAME else "wal.connect"
        problem = "OceanBase's config server %s (%s) can't be reached: %s." % (_text_of(address), PARAM_URL, broken)
        return WalResult(findings=[finding(rule, problem, "Start it, open its port in the firewalls, or correct %s." % PARAM_URL)])
    return WalResult()
