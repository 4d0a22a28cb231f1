"""One cluster for all tests of this scenario, which run in the order of their file names."""

from __future__ import annotations

# pytest finds fixtures by their names in this file, so ruff reports them as unused (F401).
from tests.support.operated import away, keys, left_whole, load, machines, on, operator, places, running  # noqa: F401
