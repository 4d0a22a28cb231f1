# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Test an object store from a data node as HoraeDB uses it: list, write, read and delete one small object.

HoraeDB starts even if the store is unreachable or the bucket is missing, and acknowledges rows that its first flush then
loses. So every possible fault is tested here and has its own finding.
"""

from __future__ import annotations

import secrets
import time
from dataclasses import dataclass, field
from email.utils import parsedate_to_datetime
from typing import Any, Dict, List, Mapping, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Finding
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import owner_mark
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.connection import Broken, RequestStep, StorageAnswer, without_login
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.object_store import (
    OWNER,
    PROBE,
    BadEndpoint,
    Store,
    endpoint_of,
    error_field,
    names_in,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.proxy import Proxy

TABLE = "horaedb_object_store"

# Seconds. S3 refuses a signature if the clock is 15 minutes off. A clock that is one minute off may drift that far.
SKEW_REFUSED, SKEW_WARNING = 900, 60
_SET_THE_CLOCK = "Set the clock, with a time service (systemctl enable --now systemd-timesyncd, or chrony)."

# Error codes of S3 and OSS, by meaning.
_NO_BUCKET = ("NoSuchBucket",)
_UNKNOWN_KEY = ("InvalidAccessKeyId", "InvalidAccessKey")
_WRONG_SECRET = ("SignatureDoesNotMatch",)
_REGION = ("AuthorizationHeaderMalformed", "PermanentRedirect", "TemporaryRedirect", "InvalidRegion", "IllegalLocationConstraintException")
_CLOCK = ("RequestTimeTooSkewed", "RequestExpired")

# No store accepts these values with white space at their ends, but HoraeDB sends them unchanged. Each has its own rule.
_BARE = {"bucket": "store.bucket", "region": "store.region", "key_id": "store.key", "key_secret": "store.secret"}


@dataclass
class StoreResult:
    """The result of a test. `holds`: whether there are objects below the prefix, None if unknown. `owner`: the mark of the cluster that owns it, if any."""

    findings: List[Finding] = field(default_factory=list)
    holds: Optional[bool] = None
    owner: Optional[Dict[str, Any]] = None


class _Refused(Exception):
    def __init__(self, finding: Finding) -> None:
        super().__init__(finding.rule)
        self.finding = finding


def finding(rule: str, problem: str, change: str, severity: str = "error") -> Finding:
    """Create a finding without a host. The caller adds the host, because only the caller has its inventory name."""
    return Finding(rule, (), problem, change, severity)


def attempt(table: Mapping[str, Any], environment: Mapping[str, str], write: bool, timeout: float) -> StoreResult:
    """Test the store and return the findings. `environment`: the variables of the daemon's process. Without `write` nothing is written to the store."""
    result = StoreResult()
    try:
        _StoreCheck(_store(table, environment, timeout), result).run(write)
    except _Refused as refused:
        result.findings.append(refused.finding)
    return result


def claim(table: Mapping[str, Any], environment: Mapping[str, str], mark: Mapping[str, Any], timeout: float) -> Optional[Finding]:
    """Write the mark of the cluster that owns the prefix, and read it back."""
    try:
        store = _store(table, environment, timeout)
        store_check = _StoreCheck(store, StoreResult())
        text = owner_mark.to_bytes(mark)
        store_check.request("write", "PUT", store.key(OWNER), text)
        store_check.compare(OWNER, text)
    except _Refused as refused:
        return refused.finding
    return None


def _store(table: Mapping[str, Any], environment: Mapping[str, str], timeout: float) -> Store:
    for key in ("endpoint", "bucket"):
        if not str(table.get(key) or "").strip():
            raise _Refused(finding("store.missing", "%s.%s is empty." % (TABLE, key), "Set %s.%s." % (TABLE, key)))
    for key, rule in _BARE.items():
        value = str(table.get(key) or "")
        if value != value.strip():
            problem = "%s.%s begins or ends with white space, which HoraeDB uses as a part of the value." % (TABLE, key)
            raise _Refused(finding(rule, problem, "Remove it from %s.%s. Encrypt values with printf %%s, because echo adds a line break." % (TABLE, key)))
    try:
        return Store.of(table, environment, timeout)
    except BadEndpoint as error:
        problem = "%s.endpoint %r %s." % (TABLE, without_login(str(table["endpoint"])), error)
        raise _Refused(finding("store.url", problem, "Set %s.endpoint to http://host:port or https://host." % TABLE)) from None


class _StoreCheck:
    def __init__(self, store: Store, result: StoreResult) -> None:
        self._store = store
        self._result = result
        self._is_clock_checked = False

    def run(self, write: bool) -> None:
        store, result = self._store, self._result
        if store.kind == "Aliyun":
            problem = "HoraeDB 2.1.0 adds the bucket to the host name of Aliyun OSS twice: it connects to %s." % store.endpoint.url
            result.findings.append(finding("store.aliyun", problem, "Use another object store, or an HTTP proxy that corrects the host name.", WARNING))
        if store.proxy and store.proxy.secure:
            problem = "the object store %s is behind %s, a proxy with TLS, which the check can't use." % (store.endpoint.url, store.proxy.url)
            result.findings.append(finding("store.proxy", problem, "Set %s to an http:// proxy, or test a flush yourself." % _variable(store.proxy), WARNING))
            return
        if not store.signed:
            self._check_unsigned()
            return
        listing = self.request("list", "GET")
        if b"ListBucketResult" not in listing.body:
            raise _Refused(self._answer_finding("list", "isn't an object store: a listing has no ListBucketResult"))
        result.holds = bool(names_in(listing.body))
        result.owner = owner_mark.of_answer(self.request("read", "GET", store.key(OWNER), may_miss=True))
        if write:
            self._probe()

    def _check_unsigned(self) -> None:
        """Check only whether the store answers. Its answer to an unsigned request proves nothing else."""
        self._answer("GET", "")
        problem = "%s.key_id or key_secret is empty: HoraeDB uses credentials of its environment, which the check can't test." % TABLE
        self._result.findings.append(finding("store.unsigned", problem, "Set %s.key_id and key_secret, or test a flush yourself." % TABLE, WARNING))

    def _probe(self) -> None:
        name, content = PROBE + secrets.token_hex(8), secrets.token_hex(8).encode()
        self.request("write", "PUT", self._store.key(name), content)
        try:
            self.compare(name, content)
        finally:
            self.request("delete", "DELETE", self._store.key(name))

    def compare(self, name: str, content: bytes) -> None:
        if self.request("read", "GET", self._store.key(name)).body != content:
            raise _Refused(
                finding(
                    "store.changed",
                    "the object %s in %s was read back with other content." % (self._store.key(name), self._store.endpoint.url),
                    "Check for a cache or proxy in front of it, and point %s.endpoint directly at the store." % TABLE,
                )
            )

    def request(self, action: str, method: str, key: str = "", body: bytes = b"", may_miss: bool = False) -> StorageAnswer:
        """Send a request and return the answer if it succeeded, or if the object is missing and `may_miss` is true. Raises _Refused."""
        answer = self._answer(method, key, body)
        self._check_clock(answer)
        if answer.status // 100 == 2 or (may_miss and answer.status == 404 and error_field(answer, "Code") not in _NO_BUCKET):
            return answer
        raise _Refused(self._refusal_finding(action, answer))

    def _answer(self, method: str, key: str, body: bytes = b"") -> StorageAnswer:
        store = self._store
        try:
            return store.request(method, key, body=body) if key else store.listing()
        except Broken as broken:
            raise _Refused(self._connection_finding(broken)) from None

    def _connection_finding(self, broken: Broken) -> Finding:
        endpoint, url, variable = self._store.endpoint, self._store.endpoint.url, "%s.endpoint" % TABLE
        if broken.step is RequestStep.NAME:
            change = "Correct %s or the hosts' DNS. Test on the host with: getent hosts %s" % (variable, endpoint.host)
            return finding("store.name", "the name of the object store %s can't be resolved: %s." % (url, broken), change)
        if broken.step is RequestStep.CONNECT:
            change = "Start it, open port %d in the firewalls, or correct %s. Test on the host with: curl -v %s" % (endpoint.port, variable, url)
            return finding("store.connect", "the object store %s can't be reached: %s." % (url, broken), change)
        if broken.step is RequestStep.PROXY and self._store.proxy:
            proxy = self._store.proxy
            problem = "the proxy %s doesn't connect to the object store %s: %s." % (proxy.url, url, broken)
            return finding("store.proxy", problem, "Correct %s, allow the store in the proxy, or add %s to NO_PROXY." % (_variable(proxy), endpoint.host))
        if broken.step is RequestStep.ISSUER:
            problem = "the certificate of the object store %s doesn't lead to a public CA (%s). HoraeDB trusts no other and couldn't flush." % (url, broken)
            return finding("store.tls", problem, "Set %s to http:// on a trusted network or to a TLS proxy on the host (docs/storage.md)." % variable)
        if broken.step is RequestStep.CERTIFICATE:
            problem = "the certificate of the object store %s isn't valid: %s." % (url, broken)
            return finding("store.tls", problem, "Correct the host name in %s, or renew the certificate." % variable)
        if broken.step is RequestStep.ROOTS:
            problem = "the certificate of the object store %s can't be checked: %s." % (url, broken)
            return finding("store.tls", problem, "Install the package ca-certificates on the host.")
        if broken.step is RequestStep.TLS:
            change = "Write http:// in %s if it has no TLS, or correct its port." % variable
            return finding("store.tls", "no TLS with the object store %s: %s." % (url, broken), change)
        hint = "" if endpoint.secure else " Write https:// if it requires TLS."
        return finding("store.answer", "the object store %s gave no answer: %s." % (url, broken), "Check its log, or correct %s.%s" % (variable, hint))

    def _check_clock(self, answer: StorageAnswer) -> None:
        if self._is_clock_checked or "date" not in answer.headers:
            return
        self._is_clock_checked = True
        try:
            skew = time.time() - parsedate_to_datetime(answer.headers["date"]).timestamp()
        except (TypeError, ValueError, IndexError, OverflowError):
            return
        if abs(skew) < SKEW_WARNING:
            return
        severity = WARNING if abs(skew) < SKEW_REFUSED else "error"
        direction = "ahead of" if skew > 0 else "behind"
        # Rounded, so that hosts with the same time server have the same finding.
        problem = "the clock is %d min %s the clock of the object store %s, which refuses requests if they differ by 15 min." % (
            round(abs(skew) / 60),
            direction,
            self._store.endpoint.url,
        )
        clock_finding = finding("store.clock", problem, _SET_THE_CLOCK, severity)
        if severity != WARNING:
            raise _Refused(clock_finding)
        self._result.findings.append(clock_finding)

    def _refusal_finding(self, action: str, answer: StorageAnswer) -> Finding:
        store, code = self._store, error_field(answer, "Code")
        url = store.endpoint.url
        if code in _NO_BUCKET:
            return finding(
                "store.bucket",
                "the object store %s has no bucket %s. HoraeDB would start, acknowledge rows, and lose them at its first flush." % (url, store.bucket),
                "Create it (aws --endpoint-url %s s3 mb s3://%s), or correct %s.bucket." % (url, store.bucket, TABLE),
            )
        if code in _UNKNOWN_KEY:
            return finding("store.key", "the object store %s rejects %s.key_id as unknown." % (url, TABLE), "Correct %s.key_id." % TABLE)
        if code in _WRONG_SECRET:
            return finding(
                "store.secret",
                "the object store %s rejects the signature: %s.key_secret doesn't belong to key_id." % (url, TABLE),
                "Correct %s.key_secret; look for spaces, and for a vault of another environment." % TABLE,
            )
        if code in _REGION or answer.status == 301:
            region = error_field(answer, "Region") or answer.headers.get("x-amz-bucket-region") or error_field(answer, "Endpoint")
            reported = region or error_field(answer, "Message") or code or "otherwise"
            problem = "%s.region is %r, but the object store %s reports %s." % (TABLE, store.region, url, reported)
            return finding("store.region", problem, "Set %s.region to the reported one, or correct %s.endpoint." % (TABLE, TABLE))
        if code in _CLOCK:
            return finding(
                "store.clock",
                "the object store %s rejects requests, because the host's clock differs too much from its own." % url,
                _SET_THE_CLOCK,
            )
        if answer.status in (401, 403):
            return finding(
                "store.denied",
                "the credentials in %s may not %s below %s of %s (%s)." % (TABLE, action, store.place, url, code or "HTTP %d" % answer.status),
                "Allow it: HoraeDB has to list, read, write and delete below its prefix. Or correct %s.key_id." % TABLE,
            )
        details = ": ".join(filter(None, [code, error_field(answer, "Message")]))
        return self._answer_finding(action, "answered HTTP %d%s" % (answer.status, " (%s)" % details[:200] if details else ""))

    def _answer_finding(self, action: str, reason: str) -> Finding:
        problem = "the object store %s %s (request: %s below %s)." % (self._store.endpoint.url, reason, action, self._store.place)
        return finding("store.answer", problem, "Check its log, or correct %s.endpoint." % TABLE)


def _variable(proxy: Proxy) -> str:
    return "horaedb_environment.%s" % proxy.variable


def place_of(table: Mapping[str, Any]) -> str:
    """Return the store's type, URL, bucket and prefix, to compare data nodes. Never fails."""
    try:
        url = endpoint_of(str(table.get("endpoint") or "").strip(), str(table.get("bucket") or ""), str(table.get("type"))).url
    except BadEndpoint:
        url = without_login(str(table.get("endpoint")))
    return " ".join([str(table.get("type")), url, "/".join(filter(None, [str(table.get("bucket")), str(table.get("prefix") or "").strip("/")]))])
