"""Fixtures for the tests of object stores and Kafka."""

from __future__ import annotations

import socket

import pytest


@pytest.fixture(autouse=True)
def no_dns_for_invalid_names(monkeypatch):
    """Reject names in the domain .invalid without a query to this machine's resolver."""
    resolve = socket.getaddrinfo

    def getaddrinfo(host, *arguments, **options):
        if str(host).endswith(".invalid"):
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        return resolve(host, *arguments, **options)

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
