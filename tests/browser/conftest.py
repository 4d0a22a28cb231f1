"""The fake cluster of the unit tests, from which the report pages are generated."""

from tests.unit.conftest import make_world, world

__all__ = ["make_world", "world"]
