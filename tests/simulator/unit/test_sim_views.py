"""The simulator's shard map in etcd: as in the real daemon, an update checks the map's version but not the leader."""

from __future__ import annotations

import base64
from typing import Any

import pytest
from common.etcd import EtcdError
from horaemeta.model import STABLE, View
from horaemeta.store import Store, leader_key


class Keys:
    """An etcd that supports one kind of transaction: compare, then put."""

    def __init__(self) -> None:
        self.values: dict[str, str] = {}
        self.created: dict[str, str] = {}

    def txn(self, success: list[dict[str, Any]], compare: list[dict[str, Any]]) -> bool:
        for item in compare:
            key = base64.b64decode(item["key"]).decode()
            matches = self.values.get(key) == item["value"] if item["target"] == "VALUE" else self.created.get(key, "0") == item["create_revision"]
            if not matches:
                return False
        for item in success:
            self.values[base64.b64decode(item["request_put"]["key"]).decode()] = item["request_put"]["value"]
        return True


def test_a_former_leader_can_update_an_unchanged_shard_map() -> None:
    """The real daemon doesn't check the leader here. If the simulator did, no test would show that a leader that was cut off must be killed."""
    keys = Keys()
    store = Store(keys, "/horaedb", 10)  # type: ignore[arg-type]
    keys.created[leader_key("/horaedb")] = "7"
    store.begin_term(7)
    first = View()
    store.save_view(1, first)
    del keys.created[leader_key("/horaedb")]
    with pytest.raises(EtcdError, match="no longer leads"):
        store.save_view(1, first)
    store.save_view(1, first.changed([(0, "db1")], STABLE), first)
    with pytest.raises(EtcdError, match="cluster view may have been modified"):
        store.save_view(1, first.changed([(0, "db2")], STABLE), first)
