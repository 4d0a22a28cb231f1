"""The simulator's object store with moto's S3, which checks signatures."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from horaedb.store import BucketStore, StoreError

from tests.support.objects import EVERYTHING, Objects, objects


@pytest.fixture(scope="module")
def s3() -> Iterator[Objects]:
    with objects() as server:
        server.bucket("sim")
        yield server


def test_objects_are_stored_only_with_valid_credentials_and_bucket(s3: Objects) -> None:
    table = s3.table(s3.user("sim", *EVERYTHING), "sim")
    store = BucketStore(table, 5)
    store.put("2/4.json", b"rows")
    assert (store.get("2/4.json"), store.get("2/5.json")) == (b"rows", None)
    assert s3.names("sim") == ["production/2/4.json"]
    for wrong in ({"key_secret": "other"}, {"key_id": ""}, {"bucket": "nowhere"}):
        with pytest.raises(StoreError):
            BucketStore({**table, **wrong}, 5).put("2/4.json", b"rows")
