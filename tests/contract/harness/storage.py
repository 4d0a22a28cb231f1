"""Shared storage for the clusters: moto's S3 server, and Kafka, which is real for real data nodes."""

from __future__ import annotations

import contextlib
import logging
import pathlib
import threading
from typing import Any, Dict, Iterator, List

from moto.core import DEFAULT_ACCOUNT_ID
from moto.s3.models import s3_backends

from lab.kafka import OLDEST_JAVA, can_run
from tests.support import brokers, objects

# By default, the output of each failed test would contain every request.
logging.getLogger("werkzeug").setLevel(logging.WARNING)


class KafkaUnavailable(Exception):
    """Real data nodes need a real Kafka, but there is none."""


class Bucket:
    def __init__(self, store: objects.Objects, keys: objects.Keys, name: str) -> None:
        self._store, self._keys, self.name = store, keys, name
        store.bucket(name)

    def settings(self) -> Dict[str, Any]:
        """Return the settings for [analytic.storage.object_store]."""
        return self._store.table(self._keys, self.name)

    def objects(self) -> List[str]:
        return self._store.names(self.name)

    @contextlib.contextmanager
    def missing(self) -> Iterator[None]:
        """Remove the bucket with its contents for all clients, for the duration of the block."""
        buckets = s3_backends[DEFAULT_ACCOUNT_ID]["aws"].buckets
        removed_bucket = buckets.pop(self.name)
        try:
            yield
        finally:
            buckets[self.name] = removed_bucket


class Store:
    """One server for all scenarios, because moto's state belongs to the process, and one bucket per cluster."""

    def __init__(self) -> None:
        self._cleanup = contextlib.ExitStack()
        self._store = self._cleanup.enter_context(objects.objects())
        self._keys = self._store.user("horaedb", *objects.EVERYTHING)
        self._lock = threading.Lock()

    def bucket(self, name: str) -> Bucket:
        with self._lock:
            return Bucket(self._store, self._keys, name)

    def close(self) -> None:
        self._cleanup.close()


@contextlib.contextmanager
def kafka(folder: pathlib.Path, real: bool) -> Iterator[str]:
    """Run a broker and yield its host:port. The simulators only check its connection.
    Each cluster has its own broker, because topic names don't contain the cluster.
    """
    if not real:
        with brokers.Broker() as fake_broker:
            yield fake_broker.name
    elif can_run():
        folder.mkdir()
        with brokers.kafka(folder) as name:
            yield name
    else:
        raise KafkaUnavailable(
            "real data nodes on Kafka need a real broker: install java (%d or newer) and mvn, then run `make contract`" % OLDEST_JAVA
        )
