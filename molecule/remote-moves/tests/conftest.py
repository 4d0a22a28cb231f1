"""S3 and Kafka for the cluster."""

# pytest finds fixtures by their names in this file, so ruff reports them as unused (F401).
from tests.support.remote import machines, storage  # noqa: F401
