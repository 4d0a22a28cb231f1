"""Read the collection's keys in the cluster's etcd, and HoraeMeta's entry of the cluster."""

from __future__ import annotations

import base64
import json
from collections import Counter
from collections.abc import Sequence
from typing import Any
from urllib.parse import urljoin

from tests.support.cluster import NAME, RECORD, Cluster
from tests.support.traffic import Refused, get, post

FOLDER = "/ansible/horaedb.cluster/%s/" % NAME
LOCK = FOLDER + "lock"
JOURNAL = FOLDER + "journal/"
DOWNTIMES = FOLDER + "downtimes"

# An operation of another controller.
FOREIGN: dict[str, object] = {
    "id": "0123456789ab",
    "what": "upgrade.yml",
    "who": "mallory",
    "controller": "elsewhere.example.com",
    "since": "2026-11-24T03:00:00Z",
    "machine": "of-another-machine",
    "pid": 4711,
    "started": "1",
    "ttl": 600,
}


def agreed(answers: Sequence[str | None], members: int) -> str | None:
    """Return the member that more than half of all members report as leader."""
    vote_counts = Counter(name for name in answers if name)
    name, votes = vote_counts.most_common(1)[0] if vote_counts else (None, 0)
    return name if votes > members // 2 else None


def leader(cluster: Cluster) -> str | None:
    """Return the member that most members report as leader, even if some members are down."""
    return agreed([_named_by(cluster, address) for address in cluster.members.values()], len(cluster.members))


def _named_by(cluster: Cluster, address: str) -> str | None:
    try:
        url = str(get("http://%s:8080/debug/leader" % address, timeout=0.5)["data"])  # type: ignore[index]
    except (Refused, KeyError, TypeError):
        return None
    return next((host for host, member_address in cluster.members.items() if url in ("http://%s:2379" % member_address, "http://%s:2379" % host)), None)


class Keys:
    """The collection's keys in etcd. Works while some members are down."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster

    def _request(self, path: str, body: dict[str, object]) -> dict[str, Any]:
        """Send a request to the first member that answers."""
        last_error = Refused("there is no member")
        for address in self._cluster.members.values():
            try:
                return dict(post("http://%s:2379/v3/%s" % (address, path), body))  # type: ignore[call-overload, no-any-return]
            except Refused as refused:
                last_error = refused
        raise last_error

    def below(self, prefix: str) -> dict[str, Any]:
        """Return the JSON values of all keys with this prefix, by the rest of the key."""
        entries = self._request("kv/range", _below(prefix)).get("kvs", [])
        return {_text(entry["key"])[len(prefix) :]: json.loads(_text(entry["value"])) for entry in entries}

    def delete_below(self, prefix: str) -> None:
        self._request("kv/deleterange", _below(prefix))

    def lock(self) -> Any:
        """Return the owner of the lock, or None."""
        return self.below(LOCK).get("")

    def put_lock(self, value: dict[str, object], seconds: int) -> None:
        """Take the lock as another controller."""
        lease = self._request("lease/grant", {"TTL": str(seconds)})["ID"]
        self._request("kv/put", {"key": _base64(LOCK), "value": _base64(json.dumps(value)), "lease": lease})

    def record_elsewhere(self, shard: int, host: str) -> None:
        """Change the record as if the data node on `host` had had the shard."""
        [record] = self.below(RECORD).values()
        [name] = [name for name, node_host in self._cluster.named.items() if node_host == host]
        record["shards"][str(shard)] = name
        self._request("kv/put", {"key": _base64(RECORD), "value": _base64(json.dumps(record))})

    def shard_locks(self) -> dict[int, int]:
        """Return the remaining seconds of each shard's lock."""
        prefix = "/horaedb/%s/shards/" % NAME
        locks = self._request("kv/range", _below(prefix)).get("kvs", [])
        return {int(_text(entry["key"])[len(prefix) :]): int(self._request("lease/timetolive", {"ID": entry["lease"]}).get("TTL", 0)) for entry in locks}

    def journal(self) -> list[Any]:
        """Return the journal, oldest entry first."""
        return [entry for _key, entry in sorted(self.below(JOURNAL).items())]

    def downtimes(self) -> dict[str, Any]:
        """Return the recorded downtimes by inventory host."""
        return dict(self.below(DOWNTIMES).get("", {}))

    def topology_type(self) -> str:
        [entry] = [cluster for cluster in get(self._api("clusters"))["data"] if cluster["Name"] == NAME]  # type: ignore[index]
        return str(entry["TopologyType"])

    def view(self) -> dict[int, str]:
        """Return the shard map: the data node's host for each shard. Raise Refused while there is no leader."""
        entries = post(self._api("getNodeShards"), {"ClusterName": NAME})["data"]["NodeShards"] or []  # type: ignore[index]
        return {entry["ShardInfo"]["ID"]: self._cluster.named[entry["ShardNode"]["NodeName"]] for entry in entries}

    def differs(self, view: dict[int, str]) -> str | None:
        """Return how the shard map differs from `view`, or None."""
        try:
            current = self.view()
        except Refused as refused:
            return str(refused)
        return None if current == view else "the view is %s instead of %s" % (current, view)

    def missing_heartbeats(self) -> str | None:
        """Return the shards that no data node has reported to this leader yet, or None. It can't forget them until then."""
        shards = get(urljoin(self._api(""), "/debug/diagnose/%s/shards" % NAME))["data"]["unregisteredShards"]
        return "the leader has had no heartbeat with the shards %s" % shards if shards else None

    def _api(self, path: str) -> str:
        leader_host = leader(self._cluster)
        if leader_host is None:
            raise Refused("the members don't agree who leads")
        return "http://%s:8080/api/v1/%s" % (self._cluster.members[leader_host], path)

    def problem(self) -> str | None:
        """Return what an operation has left behind in etcd, or None."""
        try:
            if lock := self.lock():
                return "the operation lock is held: %s" % lock
            if downtimes := self.downtimes():
                return "downtimes are noted: %s" % downtimes
            if (kind := self.topology_type()) != "static":
                return "the topology type is %s" % kind
        except (Refused, ValueError) as error:
            return str(error)
        return None


def _below(prefix: str) -> dict[str, object]:
    """Return etcd's range of all keys with this prefix."""
    return {"key": _base64(prefix), "range_end": _base64(prefix[:-1] + chr(ord(prefix[-1]) + 1))}


def _base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _text(encoded: str) -> str:
    return base64.b64decode(encoded).decode()
