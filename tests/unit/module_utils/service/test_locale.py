"""Hosts with another language."""

from __future__ import annotations

import locale

from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import TargetHost


def test_errors_of_the_system_are_in_english() -> None:
    """Otherwise a noexec mount or a wrong architecture gets no remedy. C.UTF-8 stands for any other locale, because every machine has it."""
    locale.setlocale(locale.LC_MESSAGES, "C.UTF-8")
    TargetHost(module=None)
    assert locale.setlocale(locale.LC_MESSAGES) == "C"
