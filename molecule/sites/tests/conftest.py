"""One cluster for all tests of this scenario. The first test deploys it."""

from __future__ import annotations

import pytest

# pytest finds fixtures by their names in this file, so ruff reports them as unused (F401).
from tests.support.operated import load, machines, on  # noqa: F401
from tests.support.operator import Operator
from tests.support.site import Site


@pytest.fixture(scope="session")
def operator(inventory, tmp_path_factory):
    return Operator(Site(inventory, tmp_path_factory.mktemp("inventories")))
