"""The object store checks of a data node, against moto's S3 with enforced signatures and policies, and against servers with one fault each."""

from __future__ import annotations

import json
import pathlib
import time
from collections.abc import Callable, Sequence
from email.utils import formatdate
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import connection, object_store_checks, trust
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.object_store import BadEndpoint, Store, endpoint_of
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.object_store_checks import StoreResult

from tests.support.objects import EVERYTHING, Keys, Objects
from tests.unit.helpers.storage_servers import LISTING, ForwardProxy, Oss, Web, black_hole, certificate, drip, error, refused, secure

TIMEOUT = 10.0
# This value must never appear in a message.
SECRET = "canary-of-the-object-store"
TABLE = {"type": "S3", "region": "r", "bucket": "horaedb", "prefix": "production", "key_id": "id", "key_secret": SECRET}


def check_store(table: dict[str, Any], write: bool = True, timeout: float = TIMEOUT, **environment: str) -> StoreResult:
    return object_store_checks.attempt(table, environment, write, timeout)


def finding_rules(result: StoreResult) -> list[str]:
    return [finding.rule for finding in result.findings]


def assert_only_finding(result: StoreResult, rule: str, *fragments: str) -> None:
    """Assert that `rule` is the only finding, and that its message has all `fragments`, names the variable and contains no secret."""
    assert finding_rules(result) == [rule], result.findings
    sentence = result.findings[0].sentence()
    assert not [fragment for fragment in fragments if fragment not in sentence], sentence
    assert SECRET not in sentence
    assert "horaedb_object_store" in result.findings[0].change or rule in ("store.bucket", "store.clock"), sentence


def table_for(web: Web, **overrides: Any) -> dict[str, Any]:
    return {**TABLE, "endpoint": "http://" + web.address, **overrides}


def test_a_working_store_passes_and_no_object_is_left_behind(s3: Objects, keys: Keys) -> None:
    s3.bucket("clean")
    table = s3.table(keys, "clean")
    result = check_store(table)
    assert (finding_rules(result), result.holds, result.owner) == ([], False, None)
    assert object_store_checks.place_of(table) == "S3 %s clean/production" % s3.url
    assert s3.names("clean") == []


def test_in_check_mode_nothing_is_written(s3: Objects) -> None:
    """Read permissions are enough in check mode, but a real run reports the missing write permission."""
    reader = s3.user("reader", "s3:ListBucket", "s3:GetObject")
    assert finding_rules(check_store(s3.table(reader, "horaedb"), write=False)) == []
    assert_only_finding(check_store(s3.table(reader, "horaedb")), "store.denied", "may not write", "AccessDenied", "key_id")


@pytest.mark.parametrize(("missing", "message"), [("s3:ListBucket", "may not list"), ("s3:GetObject", "may not read"), ("s3:DeleteObject", "may not delete")])
def test_each_missing_permission_is_reported(s3: Objects, missing: str, message: str) -> None:
    user = s3.user(missing.split(":")[1], *[action for action in EVERYTHING if action != missing])
    assert_only_finding(check_store(s3.table(user, "horaedb")), "store.denied", message, "horaedb/production", s3.url)


@pytest.mark.parametrize(
    ("overrides", "rule", "fragments"),
    [
        ({"key_secret": SECRET}, "store.secret", ["horaedb_object_store.key_secret"]),
        ({"key_id": "AKIANOBODY"}, "store.key", ["horaedb_object_store.key_id"]),
        ({"bucket": "nowhere"}, "store.bucket", ["no bucket nowhere", "s3 mb s3://nowhere", "horaedb_object_store.bucket"]),
        ({"endpoint": ""}, "store.missing", ["horaedb_object_store.endpoint is empty"]),
        ({"bucket": None}, "store.missing", ["horaedb_object_store.bucket is empty"]),
    ],
)
def test_each_wrong_setting_gets_a_specific_finding(s3: Objects, keys: Keys, overrides: dict[str, Any], rule: str, fragments: Sequence[str]) -> None:
    assert_only_finding(check_store({**s3.table(keys, "horaedb"), **overrides}), rule, *fragments)


@pytest.mark.parametrize(
    ("overrides", "rule"),
    [
        ({"key_id": "id\n"}, "store.key"),
        ({"key_secret": SECRET + "\n"}, "store.secret"),
        ({"region": " r"}, "store.region"),
        ({"bucket": "horaedb "}, "store.bucket"),
    ],
)
def test_leading_or_trailing_white_space_is_refused(overrides: dict[str, str], rule: str) -> None:
    """`echo` adds a line break to a secret. If the check stripped it, the check would pass although no data node can read its objects."""
    (key,) = overrides
    with Web(lambda *_request: (200, LISTING, {})) as web:
        assert_only_finding(check_store(table_for(web, **overrides), write=False), rule, "horaedb_object_store.%s begins or ends with white space" % key)
        assert web.methods == []


def test_the_owner_mark_is_read_and_does_not_count_as_data(s3: Objects, keys: Keys) -> None:
    s3.bucket("used")
    table = s3.table(keys, "used")
    mark = {"cluster": "defaultCluster", "members": {"http://192.0.2.11:2380": "m"}, "place": "used/production", "kafka": "MkU3OE"}
    assert object_store_checks.claim(table, {}, mark, TIMEOUT) is None
    assert s3.names("used") == ["production/.horaedb-cluster-owner"]
    assert json.loads(s3.text("used", "production/.horaedb-cluster-owner")) == mark
    result = check_store(table)
    assert (result.owner, result.holds) == (mark, False)
    s3.admin.put_object(Bucket="used", Key="production/2/4/7.sst", Body=b"rows")
    assert check_store(table).holds is True
    assert check_store(dict(table, prefix="other")).holds is False
    # The prefix "prod" doesn't match the objects under "production".
    assert check_store(dict(table, prefix="prod")).holds is False


def test_a_failure_to_write_the_owner_mark_is_a_finding(s3: Objects) -> None:
    reader = s3.user("reader2", "s3:ListBucket", "s3:GetObject")
    finding = object_store_checks.claim(s3.table(reader, "horaedb"), {}, {}, TIMEOUT)
    assert finding is not None and finding.rule == "store.denied" and "may not write" in finding.what


@pytest.mark.parametrize("text", ["{", "[]", '{"members": 1}'])
def test_a_malformed_owner_mark_counts_as_an_unknown_owner(s3: Objects, keys: Keys, text: str) -> None:
    s3.admin.put_object(Bucket="horaedb", Key="odd/.horaedb-cluster-owner", Body=text.encode())
    assert check_store(s3.table(keys, "horaedb", prefix="odd")).owner == {"cluster": "?", "members": {}}


def test_a_store_that_is_down_is_reported() -> None:
    with refused() as port:
        result = check_store(dict(TABLE, endpoint="http://127.0.0.1:%d" % port))
    assert_only_finding(result, "store.connect", "http://127.0.0.1:%d" % port, "connection refused", "horaedb_object_store.endpoint")


@pytest.mark.parametrize("scheme", ["http://", "https://", ""])
def test_a_store_that_never_answers_times_out(scheme: str) -> None:
    with black_hole() as port:
        began = time.monotonic()
        result = check_store(dict(TABLE, endpoint="%s127.0.0.1:%d" % (scheme, port)), timeout=0.5)
        assert time.monotonic() - began < 5
    assert_only_finding(result, "store.answer" if scheme == "http://" else "store.tls", "within 0.5 s")


def test_an_unresolvable_endpoint_is_reported() -> None:
    result = check_store(dict(TABLE, endpoint="http://no-such-name.invalid:9000"))
    assert_only_finding(result, "store.name", "no-such-name.invalid", "getent hosts no-such-name.invalid", "horaedb_object_store.endpoint")


def test_a_resolver_that_never_answers_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connection.socket, "getaddrinfo", lambda *_args, **_options: time.sleep(30))
    began = time.monotonic()
    assert_only_finding(check_store(dict(TABLE, endpoint="http://s3.example.com"), timeout=0.3), "store.name", "no resolver answered within 0.3 s")
    assert time.monotonic() - began < 5


def test_a_trickling_response_times_out() -> None:
    """Each byte arrives within the timeout, but the response never ends."""
    with drip() as port:
        began = time.monotonic()
        assert_only_finding(check_store(dict(TABLE, endpoint="http://127.0.0.1:%d" % port), timeout=0.5), "store.answer", "within 0.5 s")
        assert time.monotonic() - began < 5


class TestTls:
    @pytest.fixture(autouse=True)
    def public_pem(self, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> pathlib.Path:
        """Return a store certificate that counts as issued by a public CA. Every certificate in its directory is a trusted root."""
        folder = tmp_path / "public"
        folder.mkdir()
        pem = certificate(folder)
        monkeypatch.setattr(trust, "SOURCES", (str(folder / "*.pem"),))
        return pem

    def test_a_public_certificate_is_accepted(self, public_pem: pathlib.Path) -> None:
        """An endpoint without a scheme uses TLS."""
        with secure(public_pem, error(404, "NoSuchBucket")) as web:
            assert_only_finding(check_store(table_for(web, endpoint=web.address)), "store.bucket")

    def test_a_private_ca_is_refused_even_if_the_host_trusts_it(self, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
        pem = certificate(tmp_path)
        monkeypatch.setenv("SSL_CERT_FILE", str(pem))
        with secure(pem, error(404, "NoSuchBucket")) as web:
            result = check_store(table_for(web, endpoint="https://" + web.address))
        assert_only_finding(result, "store.tls", "public CA", "horaedb_object_store.endpoint")

    def test_a_certificate_for_another_name_is_refused(self, public_pem: pathlib.Path) -> None:
        with secure(certificate(public_pem.parent, "other.example.com"), error(404, "NoSuchBucket")) as web:
            assert_only_finding(check_store(table_for(web, endpoint="https://localhost:%d" % web.port)), "store.tls", "localhost", "renew")

    def test_missing_root_certificates_are_reported(self, public_pem: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
        monkeypatch.setattr(trust, "SOURCES", ("/nonexistent/*",))
        with secure(public_pem, error(404, "NoSuchBucket")) as web:
            result = check_store(table_for(web, endpoint="https://" + web.address))
        assert (finding_rules(result), "ca-certificates" in result.findings[0].change) == (["store.tls"], True)

    def test_a_cipher_that_horaedb_lacks_is_refused(self, public_pem: pathlib.Path) -> None:
        with secure(public_pem, error(404, "NoSuchBucket"), ciphers="ECDHE-RSA-AES128-SHA256") as web:
            assert_only_finding(check_store(table_for(web, endpoint="https://" + web.address)), "store.tls")

    @pytest.mark.parametrize(("attribute", "count"), [("trusted: true", 1), ("trusted: false", 0), ("x-distrusted: true", 0)])
    def test_only_trusted_roots_of_the_rhel_bundle_count(self, public_pem: pathlib.Path, monkeypatch: pytest.MonkeyPatch, attribute: str, count: int) -> None:
        """The bundle also contains certificates that Mozilla distrusts, and extensions with public keys."""
        bundle = public_pem.parent / "bundle"
        key = "class: x-certificate-extension\n-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n"
        entries = [key, 'label: "Főtanúsítvány"\n%s\n%s' % (attribute, public_pem.read_text())]
        bundle.write_text("".join("[p11-kit-object-v1]\n" + entry for entry in entries), encoding="utf-8")
        monkeypatch.setattr(trust, "SOURCES", (str(bundle),))
        assert trust.mozilla_roots().count("BEGIN") == count

    def test_https_to_a_plain_http_store_is_reported(self) -> None:
        with Web(error(404, "NoSuchBucket")) as web:
            result = check_store(table_for(web, endpoint=web.address))
        assert_only_finding(result, "store.tls", "doesn't speak TLS", "Write http:// in horaedb_object_store.endpoint if it has no TLS")

    def test_plain_http_to_a_tls_store_is_reported(self, tmp_path: pathlib.Path) -> None:
        with secure(certificate(tmp_path), error(404, "NoSuchBucket")) as web:
            result = check_store(table_for(web))
        assert_only_finding(result, "store.answer", "Write https://")


class TestProxy:
    """Only the proxy can resolve the names of these stores."""

    def test_https_uses_a_tunnel_with_the_proxy_login(self, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
        pem = certificate(tmp_path, "s3.invalid")
        monkeypatch.setattr(trust, "SOURCES", (str(pem),))
        with secure(pem, error(404, "NoSuchBucket")) as web, ForwardProxy(web.port) as proxy:
            result = check_store(table_for(web, endpoint="https://s3.invalid"), HTTPS_PROXY="http://me:pass%%40word@%s" % proxy.address)
        assert_only_finding(result, "store.bucket")
        assert proxy.requests == [("CONNECT s3.invalid:443 HTTP/1.1", "Basic bWU6cGFzc0B3b3Jk")]

    def test_http_requests_go_through_the_proxy(self, s3: Objects, keys: Keys) -> None:
        with ForwardProxy(int(s3.url.rpartition(":")[2])) as proxy:
            assert finding_rules(check_store(s3.table(keys, "horaedb", endpoint="http://store"), http_proxy=proxy.address)) == []
        assert proxy.requests[0][0].startswith("GET http://store/horaedb?")

    @pytest.mark.parametrize("endpoint", ["https://s3.invalid", "http://s3.invalid"])
    def test_a_proxy_that_is_down_is_reported_without_its_password(self, endpoint: str) -> None:
        with refused() as port:
            result = check_store(dict(TABLE, endpoint=endpoint), ALL_PROXY="http://me:%s@127.0.0.1:%d" % (SECRET, port))
        assert (finding_rules(result), "horaedb_environment.ALL_PROXY" in result.findings[0].change) == (["store.proxy"], True)
        assert SECRET not in result.findings[0].sentence()

    @pytest.mark.parametrize("status", [403, 407, 502])
    def test_a_proxy_refusal_is_reported_with_its_status(self, status: int) -> None:
        with ForwardProxy(1, status) as proxy:
            result = check_store(dict(TABLE, endpoint="https://s3.invalid"), HTTPS_PROXY=proxy.address)
        assert (finding_rules(result), str(status) in result.findings[0].what) == (["store.proxy"], True)

    def test_a_proxy_with_tls_is_a_warning(self) -> None:
        result = check_store(dict(TABLE, endpoint="https://s3.invalid"), HTTPS_PROXY="https://proxy.invalid")
        assert [(finding.rule, finding.severity) for finding in result.findings] == [("store.proxy", "warning")]


REFUSALS = [
    (error(403, "RequestTimeTooSkewed"), "store.clock", ["time service"]),
    (error(400, "AuthorizationHeaderMalformed", "<Region>eu-west-1</Region>"), "store.region", ["'r'", "eu-west-1", "horaedb_object_store.region"]),
    (error(301, "PermanentRedirect", "<Endpoint>horaedb.s3.eu-west-3.example.com</Endpoint>"), "store.region", ["eu-west-3"]),
    (error(301, "", **{"x-amz-bucket-region": "eu-north-1"}), "store.region", ["eu-north-1"]),
    (error(503, "SlowDown"), "store.answer", ["HTTP 503", "SlowDown", "said so", "list"]),
    (error(403, ""), "store.denied", ["HTTP 403"]),
    (error(401, "Unauthorized"), "store.denied", ["Unauthorized"]),
    (lambda *_request: (200, b"<html>please log in</html>", {}), "store.answer", ["isn't an object store"]),
    (lambda *_request: (404, b"<html>no page</html>", {}), "store.answer", ["HTTP 404"]),
    (lambda *_request: (200, LISTING, {"Content-Length": "1000"}), "store.answer", ["cut off"]),
]


@pytest.mark.parametrize(("reply", "rule", "fragments"), REFUSALS, ids=[rule for _reply, rule, _fragments in REFUSALS])
def test_each_error_response_gets_the_matching_finding(reply: Callable[..., Any], rule: str, fragments: Sequence[str]) -> None:
    with Web(reply) as web:
        assert_only_finding(check_store(table_for(web)), rule, *fragments)


def test_a_malformed_http_response_is_reported() -> None:
    with Web(lambda *_request: (200, b"", {"Transfer-Encoding": "chunked"})) as web:
        result = check_store(table_for(web), timeout=0.5)
    assert finding_rules(result) == ["store.answer"], result.findings


def test_the_test_object_is_read_back_and_compared() -> None:
    """A server that returns 200 for every request must not pass."""

    def cache(_method: str, path: str, _headers: Any, _body: bytes) -> Any:
        if "owner" in path:
            return error(404, "NoSuchKey")()
        return 200, LISTING if "prefix=" in path else b"of yesterday", {}

    with Web(cache) as web:
        assert_only_finding(check_store(table_for(web)), "store.changed", "production/.horaedb-cluster-check-", "cache")
        assert web.methods == ["GET", "GET", "PUT", "GET", "DELETE"]


@pytest.mark.parametrize(
    ("minutes", "severity", "fragments"),
    [
        (0.5, None, []),
        (2, "warning", ["2 min behind"]),
        (-3, "warning", ["3 min ahead of"]),
        (16, "error", ["16 min behind"]),
        (-20, "error", ["20 min ahead of"]),
    ],
)
def test_clock_skew_is_reported_with_its_size_and_direction(minutes: float, severity: str | None, fragments: Sequence[str]) -> None:
    """The warning appears before the skew is large enough for the store to refuse requests."""
    with Web(lambda *_request: (200, LISTING, {"Date": formatdate(time.time() + 60 * minutes, usegmt=True)})) as web:
        result = check_store(table_for(web), write=False)
    clock_findings = [finding for finding in result.findings if finding.rule == "store.clock"]
    assert [finding.severity for finding in clock_findings] == ([severity] if severity else []), result.findings
    assert all(fragment in clock_findings[0].what for fragment in fragments)


def test_an_invalid_date_header_is_ignored() -> None:
    with Web(lambda *_request: (200, LISTING, {"Date": "yesterday"})) as web:
        assert "store.clock" not in finding_rules(check_store(table_for(web), write=False))


def test_without_configured_keys_only_the_connection_is_tested() -> None:
    with Web(error(403, "AccessDenied")) as web:
        result = check_store(table_for(web, key_id="", key_secret=""))
        assert_only_finding(result, "store.unsigned", "environment")
        assert result.findings[0].severity == "warning"
    with refused() as port:
        assert finding_rules(check_store(dict(TABLE, key_id=None, endpoint="http://127.0.0.1:%d" % port))) == ["store.connect"]


class TestEndpoint:
    @pytest.mark.parametrize(
        ("text", "url"),
        [
            ("http://192.0.2.7:9000", "http://192.0.2.7:9000"),
            ("s3.example.com", "https://s3.example.com"),
            ("s3.example.com:443", "https://s3.example.com"),
            ("192.0.2.7:9000", "https://192.0.2.7:9000"),
            ("http://s3.example.com/", "http://s3.example.com"),
            ("https://horaedb.s3.example.com", "https://s3.example.com"),
            ("http://horaedb2.example.com:80", "http://horaedb2.example.com"),
            ("http://[2001:db8::1]:9000", "http://[2001:db8::1]:9000"),
        ],
    )
    def test_an_endpoint_is_parsed_as_horaedb_parses_it(self, text: str, url: str) -> None:
        assert endpoint_of(text, "horaedb").url == url

    @pytest.mark.parametrize(("text", "url"), [("oss.example.com", "http://oss.example.com"), ("https://oss.example.com", "https://oss.example.com")])
    def test_aliyun_without_a_scheme_has_no_tls(self, text: str, url: str) -> None:
        assert endpoint_of(text, "horaedb", "Aliyun").url == url

    @pytest.mark.parametrize(
        ("endpoint", "region", "url"),
        [
            ("https://s3.amazonaws.com", "eu-west-1", "https://s3.eu-west-1.amazonaws.com"),
            ("horaedb.s3.amazonaws.com", "eu-west-1", "https://s3.eu-west-1.amazonaws.com"),
            ("http://s3.amazonaws.com", "eu-west-1", "http://s3.amazonaws.com"),
            ("https://s3.amazonaws.com", "", "https://s3.amazonaws.com"),
        ],
    )
    def test_the_global_aws_endpoint_becomes_the_regional_endpoint(self, endpoint: str, region: str, url: str) -> None:
        assert Store.of(dict(TABLE, endpoint=endpoint, region=region), {}, TIMEOUT).endpoint.url == url

    @pytest.mark.parametrize(
        ("text", "message"),
        [
            ("https://s3.example.com/horaedb", "has a path"),
            ("s3.example.com/?x", "has a path"),
            ("ftp://s3.example.com", "begins with ftp://"),
            ("https://", "names no host"),
            ("s3 example.com", "names no host"),
            ("http://s3.example.com:port", "no valid port"),
            ("http://s3.example.com:70000", "no valid port"),
            ("http://[2001:db8::1", "no valid address"),
        ],
    )
    def test_an_endpoint_that_horaedb_would_misread_is_refused(self, text: str, message: str) -> None:
        with pytest.raises(BadEndpoint) as refusal:
            endpoint_of(text, "horaedb")
        assert message in str(refusal.value)
        assert_only_finding(check_store(dict(TABLE, endpoint=text)), "store.url", message, "horaedb_object_store.endpoint", "http://host:port")

    @pytest.mark.parametrize("text", ["https://KEY:%s@s3.example.com", "KEY:%s@s3.example.com", "http://KEY:a/b@%s/@s3.example.com"])
    def test_a_login_is_refused_and_not_shown(self, text: str) -> None:
        """An access key in the endpoint must not appear in the output of a run."""
        table = dict(TABLE, endpoint=text % SECRET)
        assert_only_finding(check_store(table), "store.url", "s3.example.com'", "has a login", "horaedb_object_store.endpoint")
        place = object_store_checks.place_of(table)
        assert "s3.example.com" in place and "KEY" not in place and SECRET not in place


class TestOss:
    """Aliyun OSS, against a test double that computes the signature independently."""

    @pytest.fixture
    def oss(self) -> Oss:
        return Oss("horaedb", "oss-id", SECRET)

    def check_store(self, oss: Oss, **overrides: str) -> StoreResult:
        with Web(oss) as web, ForwardProxy(web.port) as proxy:
            return check_store({**TABLE, "type": "Aliyun", "endpoint": "oss.invalid", "key_id": "oss-id", **overrides}, HTTP_PROXY=proxy.address)

    def test_a_working_store_gets_only_the_aliyun_warning(self, oss: Oss) -> None:
        result = self.check_store(oss)
        # Every OSS store gets this warning.
        assert [(finding.rule, finding.severity) for finding in result.findings] == [("store.aliyun", "warning")]
        assert (oss.objects, result.holds) == ({}, False)
        # HoraeDB 2.1.0 also repeats the bucket in the host name.
        assert oss.hosts == {"horaedb.horaedb.oss.invalid"}

    @pytest.mark.parametrize(("overrides", "rule"), [({"key_secret": "other"}, "store.secret"), ({"key_id": "other"}, "store.key")])
    def test_wrong_credentials_are_reported(self, oss: Oss, overrides: dict[str, str], rule: str) -> None:
        assert finding_rules(self.check_store(oss, **overrides)) == ["store.aliyun", rule]

    def test_an_ip_address_as_endpoint_is_refused(self) -> None:
        """HoraeDB would panic."""
        assert finding_rules(check_store(dict(TABLE, type="Aliyun", endpoint="http://192.0.2.7"))) == ["store.url"]
