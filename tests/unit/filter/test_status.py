"""The filters for the output of status.yml and related playbooks."""

from __future__ import annotations

from ansible_collections.horaedb.cluster.plugins.filter.status import FilterModule


def test_without_secrets_masks_the_login_in_a_proxy_url() -> None:
    """The archive of support.yml must not contain the user and password from a URL."""
    masked = FilterModule().filters()["without_secrets"]("Environment=HTTPS_PROXY=http://ann:pass-1234@proxy:3128 NO_PROXY=db1")
    assert masked == "Environment=HTTPS_PROXY=http://********@proxy:3128 NO_PROXY=db1"
