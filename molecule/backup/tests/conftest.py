"""pytest finds a fixture by its name."""

from tests.support.operated import machines  # noqa: F401
from tests.support.workload import disks, site  # noqa: F401
