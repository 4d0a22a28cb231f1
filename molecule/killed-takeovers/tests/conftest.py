"""Each test starts its own cluster by hand on the same six hosts."""

# pytest finds fixtures by their names in this file, so ruff reports them as unused (F401).
from tests.support.by_hand import by_hand  # noqa: F401
from tests.support.remote import machines  # noqa: F401
