"""Masking of known secrets, and of values whose key suggests a secret."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import MASK, Redactor, secrets_in


@pytest.mark.parametrize(
    "line",
    [
        'key_secret = "canary"',
        "key_id = 'canary'",
        'password = "ca\\"nary"',
        'password = """\ncanary\n"""',
        "passwd='''canary'''",
        'secrets = ["a", "canary"]',
        'http = {token = "x", key_secret = "canary", a = 1}',
        "AWS_SECRET_ACCESS_KEY=canary",
        'DB_PASSWORD="canary"',
        '{"sys_password": "canary", "n": 1}',
        'S3Options { key_secret: "canary", region: "x" }',
        'password: Some("canary")',
        "credential: canary",
        "SECRETACCESSKEY: canary",
        # HoraeDB prints its configuration in Rust's Debug format, on one line or on several.
        'config:Config { object_store: S3(S3Options { key_id: "canary", key_secret: "ca\\"nary", endpoint: "http://192.0.2.1" }), obkv: '
        'ObkvConfig { password: "canary", client: C { sys_password: "canary" } } }',
        'S3Options {\n    key_id: "canary",\n    key_secret: "canary",\n}',
        # An error about a file quotes the whole file in a string.
        'TomlError { original: Some("a = 1\\nkey_secret = \\"canary\\"\\npassword = \\"ca\\\\\\"nary\\"\\n") }',
        r'{"config": "password = \"canary\"\n", "n": 1}',
    ],
)
def test_values_of_secret_keys_are_masked(line: str) -> None:
    masked = Redactor().mask("before = 1\n%s\nafter = 2" % line)
    assert "canary" not in masked and "nary" not in masked.replace("canary", "")
    assert masked.startswith("before = 1\n") and masked.endswith("\nafter = 2")


@pytest.mark.parametrize(
    ("line", "secret"),
    [
        ('password = "x"', "x"),
        ('S3Options { key_secret: "ca\\"nary", endpoint: "http://192.0.2.1" }', 'ca\\"nary'),
        ('Handle sql query begin, ctx:Context { timeout: None, authorization: Some("Basic YXBwOmNhbmFyeQ==") }, sql:SELECT 1', "Basic YXBwOmNhbmFyeQ=="),
    ],
)
def test_the_quotes_and_the_text_around_a_secret_are_kept(line: str, secret: str) -> None:
    assert Redactor().mask(line) == line.replace(secret, "********")


@pytest.mark.parametrize("line", ['endpoint = "http://192.0.2.1"', "see http://a/b or x@y", "the password is wrong", "lease = '3s'", "keyed = 1"])
def test_other_text_is_left_alone(line: str) -> None:
    assert Redactor().mask(line) == line


@pytest.mark.parametrize("login", ["horae:canary", "canary", "horae:c@nary"])
def test_the_login_in_a_url_is_masked(login: str) -> None:
    """The name of a proxy variable doesn't suggest a secret, but its password must not appear in a diff or a log."""
    masked = Redactor().mask('A="1"\nHTTPS_PROXY="http://%s@proxy:3128"\nB="2"\n' % login)
    assert "nary" not in masked and masked.startswith('A="1"\nHTTPS_PROXY="http://') and masked.endswith('\nB="2"\n')


def test_named_secrets_are_masked_anywhere_even_if_escaped() -> None:
    redactor = Redactor(['can"ary\u00e9', "other"])
    assert redactor.mask('x can"ary\u00e9 y can\\"ary\u00e9 z can\\"ary\\u00e9 other') == "x ******** y ******** z ******** ********"


def test_named_secrets_are_masked_in_rust_debug_output() -> None:
    secret = 'a"b\\c\u007f\td\u00e9'
    printed = 'note: "a\\"b\\\\c\\u{7f}\\td\u00e9"'
    assert Redactor([secret]).mask(printed) == 'note: "********"'
    quoted = 'original: "note = \\"a\\\\\\"b\\\\\\\\c\\\\u{7f}\\\\td\u00e9\\""'
    assert Redactor([secret]).mask(quoted) == 'original: "note = \\"********\\""'


def test_very_short_secrets_are_not_masked() -> None:
    assert Redactor(["", "1", "abc"]).mask("1 of abc") == "1 of abc"


def test_masking_a_tree_hides_secrets_and_keeps_its_structure() -> None:
    """A secret could reach an archive as the value of a key, in a list, or inside another string."""
    tree = {"store": {"key_secret": "canary", "bucket": "b"}, "limits": ["password=canary", 7], "passwords": ["canary"], "token": "", "port": 1}
    masked = {"store": {"key_secret": MASK, "bucket": "b"}, "limits": ["password=" + MASK, 7], "passwords": MASK, "token": "", "port": 1}
    assert Redactor().mask_tree(tree) == masked
    assert list(secrets_in(tree)) == ["canary", "canary", ""]
