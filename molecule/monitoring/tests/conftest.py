"""One cluster for all tests of this scenario, which run in their order."""

# pytest finds fixtures by their names in this file, so ruff reports them as unused (F401).
from tests.support.monitored import files, prometheus, site, webhook  # noqa: F401
from tests.support.operated import machines  # noqa: F401
