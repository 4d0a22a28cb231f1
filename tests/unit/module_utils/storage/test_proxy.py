"""The proxy that HoraeDB takes from its environment, by the rules of its HTTP client."""

from __future__ import annotations

from collections.abc import Mapping

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.proxy import proxy_of


@pytest.mark.parametrize(
    ("secure", "environment", "variable", "url"),
    [
        (True, {"HTTPS_PROXY": "http://proxy:3128"}, "HTTPS_PROXY", "http://proxy:3128"),
        (True, {"HTTPS_PROXY": "", "https_proxy": "proxy"}, "https_proxy", "http://proxy:80"),
        (False, {"HTTPS_PROXY": "a", "http_proxy": "192.0.2.7:3128"}, "http_proxy", "http://192.0.2.7:3128"),
        (True, {"HTTPS_PROXY": "a", "ALL_PROXY": "https://b"}, "ALL_PROXY", "https://b:443"),
        (True, {"ALL_PROXY": "socks5://a:1080", "all_proxy": "http://[2001:db8::1]:8080"}, "all_proxy", "http://[2001:db8::1]:8080"),
    ],
)
def test_proxy_variables_are_used_in_order_of_precedence(secure: bool, environment: Mapping[str, str], variable: str, url: str) -> None:
    proxy = proxy_of(secure, "s3.example.com", environment)
    assert proxy is not None and (proxy.variable, proxy.url) == (variable, url)


@pytest.mark.parametrize("environment", [{}, {"HTTP_PROXY": "http://proxy"}, {"HTTPS_PROXY": "socks5://proxy:1080"}, {"HTTPS_PROXY": "http://proxy:port"}])
def test_the_connection_is_direct_without_a_usable_proxy(environment: Mapping[str, str]) -> None:
    assert proxy_of(True, "s3.example.com", environment) is None


@pytest.mark.parametrize(
    ("host", "no_proxy", "direct"),
    [
        ("s3.example.com", "s3.example.com", True),
        ("s3.example.com", "a, example.com", True),
        ("example.com", ".example.com", True),
        ("s3.example.com", "*", True),
        ("s3.example.com", "ple.com", False),
        ("s3.example.com", "s3.example.com:443", False),
        ("192.0.2.7", "192.0.2.0/24", True),
        ("192.0.2.7", "192.0.2.7", True),
        ("2001:db8::1", "192.0.2.0/24,2001:db8::/32", True),
        ("192.0.2.7", "*", False),
        ("192.0.2.7", "", False),
    ],
)
def test_hosts_that_match_no_proxy_bypass_the_proxy(host: str, no_proxy: str, direct: bool) -> None:
    assert (proxy_of(False, host, {"HTTP_PROXY": "proxy", "NO_PROXY": no_proxy}) is None) == direct


def test_upper_case_no_proxy_overrides_lower_case() -> None:
    assert proxy_of(False, "a.example.com", {"HTTP_PROXY": "proxy", "NO_PROXY": "b", "no_proxy": "*"})
