"""Connect tests with scenarios."""

from __future__ import annotations

from typing import Any, Callable, TypeVar

import pytest

F = TypeVar("F", bound=Callable[..., Any])


def duration(seconds: int) -> Callable[[F], F]:
    """Set the approximate duration of a scenario. The longest scenarios start first."""

    def mark(scenario: F) -> F:
        scenario.seconds = seconds  # type: ignore[attr-defined]
        return scenario

    return mark


def uses_scenario(scenario: Callable[..., Any]) -> pytest.MarkDecorator:
    """Mark a test of this scenario's results, which it gets from the fixture `results`."""
    return pytest.mark.scenario.with_args(scenario)
