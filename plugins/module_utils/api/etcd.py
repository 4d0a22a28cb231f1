# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""A client for HoraeMeta's embedded etcd, through the JSON gateway on the client port.

The gateway writes numbers as strings, omits fields that are zero, and uses base64 for keys and values.
"""

from __future__ import annotations

import base64
import time
from dataclasses import dataclass
from typing import Any, Callable, Dict, Iterable, List, Mapping, Optional, Tuple, TypeVar

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import (
    AnyPlace,
    CallFailed,
    Client,
    Daemon,
    Unreachable,
    parse_answer,
)
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Member, Topology

Read = TypeVar("Read")
Done = TypeVar("Done")

# A stream of base64 pieces (etcd_snapshot.py).
SNAPSHOT = "/v3/maintenance/snapshot"

# Seconds for which a step repeats its requests while no member of a running cluster gives a valid answer. After the start of
# a single member, /v3/kv/range gave no answer for more than 2 s. HoraeMeta 2.1.0 sometimes crashes 3 s after its start
# (SIGSEGV, caused by an early heartbeat of a data node) and is restarted. A killed leader is replaced after 16 s.
PATIENCE = 45.0
RETRY_INTERVAL = 0.5

# The value may change between two requests. If that happens more often than this, something else is wrong.
RACES = 5


@dataclass(frozen=True)
class Status:
    """The state of one member. `term`: number of the election. `size`: of the database, in bytes."""

    member_id: int
    leader_id: int
    applied: int
    learner: bool
    version: str
    term: int = 0
    size: int = 0
    # Number of changes to the database so far.
    revision: int = 0


@dataclass(frozen=True)
class EtcdMember:
    """An entry of the member list.

    A member that was added but never started has no name yet. An initial member that never started has its name from the
    configuration of the other members, but no client URL, because a member registers that itself.
    """

    id: int
    name: str
    learner: bool
    peer_urls: Tuple[str, ...] = ()
    client_urls: Tuple[str, ...] = ()

    def is_at(self, member: Member) -> bool:
        """Compare the peer URL, because a renamed member keeps its old name until its restart."""
        return member.peer_url in self.peer_urls

    @property
    def started(self) -> bool:
        """True if the member has started before. etcd then refuses to create it again from an empty directory."""
        return bool(self.client_urls)


@dataclass(frozen=True)
class Stored:
    """A value and the revision of its last change, which `replace` compares. `lease` is 0 for a permanent value.

    HoraeMeta's own values aren't text. `raw` has their bytes.
    """

    value: str
    revision: int
    lease: int = 0

    @property
    def raw(self) -> bytes:
        return self.value.encode(errors="surrogateescape")


class Etcd:
    """The etcd of one member. Every method raises http.CallFailed if it gets no valid answer."""

    def __init__(self, place: AnyPlace, client: Client) -> None:
        self._daemon = Daemon(place, client)

    @property
    def url(self) -> str:
        """The base URL of the last request."""
        return self._daemon.url

    def health(self) -> None:
        """Raise an error unless the member is healthy and sees a quorum."""
        answer = self._daemon.call("GET", "/health")
        document = answer.json()
        if not isinstance(document, dict) or document.get("health") != "true":
            raise answer.bad("reports that it isn't healthy: %s" % answer.text)

    def status(self) -> Status:
        """Return the member's status. Works on learners and without a quorum."""
        return self._request("/v3/maintenance/status", {}, _parse_status)

    def members(self) -> Tuple[EtcdMember, ...]:
        """The quorum's list of members.

        Without `linearizable`, a member that is cut off would return its own outdated list. Such a member and a learner fail instead.
        """
        return self._request("/v3/cluster/member/list", {"linearizable": True}, lambda answer: tuple(_parse_member(entry) for entry in answer["members"]))

    def remove_member(self, member_id: int) -> None:
        """Remove a member by its ID, because a member that never started has no name."""
        self._request("/v3/cluster/member/remove", {"ID": str(member_id)}, lambda answer: answer["header"])

    def update_member(self, member_id: int, peer_url: str) -> None:
        """Change the peer URL that the other members use. The member itself only reads it from its configuration."""
        self._request("/v3/cluster/member/update", {"ID": str(member_id), "peerURLs": [peer_url]}, lambda answer: answer["header"])

    def move_leader(self, member_id: int) -> None:
        """Hand etcd's leadership from this member to another one. HoraeMeta's leadership follows."""
        self._request("/v3/maintenance/transfer-leadership", {"targetID": str(member_id)}, lambda answer: answer)

    def add_learner(self, peer_url: str) -> None:
        """Add a member without a vote, so that the quorum doesn't change while it catches up."""
        self._request("/v3/cluster/member/add", {"peerURLs": [peer_url], "isLearner": True}, lambda answer: answer["member"])

    def count(self) -> int:
        """Return the number of keys on this member. Works without a quorum."""
        body = {"key": _base64("\0"), "range_end": _base64("\0"), "count_only": True, "serializable": True}
        return self._request("/v3/kv/range", body, lambda answer: int(answer.get("count", 0)))

    def get(self, key: str) -> Optional[Stored]:
        return self._request("/v3/kv/range", {"key": _base64(key)}, _first)

    def get_many(self, *keys: str) -> List[Optional[Stored]]:
        """Read several keys with one request."""
        body = {"success": [{"request_range": {"key": _base64(key)}} for key in keys]}
        return self._request("/v3/kv/txn", body, lambda answer: [_first(response["response_range"]) for response in answer["responses"]])

    def range(self, prefix: str, by_creation: bool = False) -> Dict[str, Stored]:
        """Return all keys that begin with `prefix`, sorted by name or by the time of their creation."""
        order = {"sort_target": "CREATE", "sort_order": "ASCEND"} if by_creation else {}
        return self._request("/v3/kv/range", {"key": _base64(prefix), "range_end": _base64(_prefix_end(prefix)), **order}, _stored_by_key)

    def between(self, first: str, last: str) -> Dict[str, Stored]:
        """Return all keys from `first` to `last`, both included, in their order."""
        return self._request("/v3/kv/range", {"key": _base64(first), "range_end": _base64(last + "\0")}, _stored_by_key)

    def put(self, key: str, value: str, lease: int = 0) -> None:
        self._request("/v3/kv/put", {"key": _base64(key), "value": _base64(value), "lease": str(lease)}, lambda answer: answer["header"])

    def put_and_delete(self, key: str, value: str, obsolete_keys: Iterable[str]) -> None:
        """Write a key and delete other keys in one transaction."""
        steps = [{"request_put": {"key": _base64(key), "value": _base64(value)}}]
        steps += [{"request_delete_range": {"key": _base64(obsolete)}} for obsolete in obsolete_keys]
        self._request("/v3/kv/txn", {"success": steps}, lambda answer: answer["header"])

    def replace(self, key: str, value: str, revision: int, lease: int = 0) -> bool:
        """Write the value if `revision` was the key's last change (0: if the key doesn't exist). Return False otherwise."""
        put = {"request_put": {"key": _base64(key), "value": _base64(value), "lease": str(lease)}}
        return self._request("/v3/kv/txn", _if_unchanged(key, revision, put), lambda answer: answer.get("succeeded") is True)

    def replace_many(self, key: str, revision: int, values: Mapping[str, bytes]) -> bool:
        """Write all values in one transaction if `revision` was the last change of `key`. Return False otherwise."""
        puts = [{"request_put": {"key": _base64(name), "value": base64.b64encode(value).decode()}} for name, value in values.items()]
        return self._request("/v3/kv/txn", _if_unchanged(key, revision, *puts), lambda answer: answer.get("succeeded") is True)

    def change(self, key: str, transform: Callable[[Optional[str]], Optional[str]]) -> None:
        """Replace the value with the result of `transform(value)`; None keeps it. Start again if the value has changed in the meantime."""
        for _race in range(RACES):
            stored = self.get(key)
            value = transform(stored.value if stored else None)
            if value is None or self.replace(key, value, stored.revision if stored else 0):
                return
        raise Unreachable(key, "it changed %d times during the attempts to write it" % RACES)

    def create(self, key: str, value: str, lease: int = 0) -> bool:
        """Write the value if the key doesn't exist. Return False otherwise."""
        return self.replace(key, value, 0, lease)

    def delete(self, key: str) -> None:
        self._request("/v3/kv/deleterange", {"key": _base64(key)}, lambda answer: answer["header"])

    def remove(self, key: str, revision: int) -> bool:
        """Delete the key if `revision` was its last change. Return False otherwise."""
        delete = {"request_delete_range": {"key": _base64(key)}}
        return self._request("/v3/kv/txn", _if_unchanged(key, revision, delete), lambda answer: answer.get("succeeded") is True)

    def grant(self, seconds: int) -> int:
        """Create a lease. Its keys are deleted if it isn't renewed for this many seconds."""
        return self._request("/v3/lease/grant", {"TTL": str(seconds)}, lambda answer: int(answer["ID"]))

    def keepalive(self, lease: int) -> int:
        """Renew a lease. Return its time in seconds, 0 if it has already expired."""
        return self._request("/v3/lease/keepalive", {"ID": str(lease)}, lambda answer: int(answer["result"].get("TTL", 0)))

    def time_to_live(self, lease: int) -> Tuple[int, int]:
        """Return the remaining and the granted seconds of a lease; less than 1 and 0 if it has expired."""
        return self._request("/v3/lease/timetolive", {"ID": str(lease)}, lambda answer: (int(answer.get("TTL", 0)), int(answer.get("grantedTTL", 0))))

    def revoke(self, lease: int) -> None:
        """End a lease and delete its keys."""
        self._request("/v3/lease/revoke", {"ID": str(lease)}, lambda answer: answer["header"])

    def _request(self, path: str, body: Any, parse: Callable[[Any], Read]) -> Read:
        answer = self._daemon.call("POST", path, body)
        return parse_answer(answer.url, answer.json(), parse)


class Patience:
    """A time limit for repeated requests, shared by all requests of a step. It starts at the first of several consecutive failures.

    silent: hosts of members that didn't answer. They are tried last, because each attempt takes the full timeout.
    """

    def __init__(self, seconds: Optional[float] = None, silent: Iterable[str] = ()) -> None:
        """Use PATIENCE if `seconds` is None."""
        self.silent = set(silent)
        self._seconds = PATIENCE if seconds is None else seconds
        self._end: Optional[float] = None

    def again(self) -> bool:
        """Wait before the next attempt. Return False if the time is up."""
        now = time.monotonic()
        self._end = self._end or now + self._seconds
        if now + RETRY_INTERVAL > self._end:
            return False
        time.sleep(RETRY_INTERVAL)
        return True

    def answered(self) -> None:
        self._end = None

    def give_up(self) -> None:
        self._seconds = 0


def through_any(topology: Topology, timeout: float, action: Callable[[Etcd], Done], patience: Optional[Patience] = None) -> Done:
    """Call `action` with the etcd of the first member that answers. Raises the last member's CallFailed.

    Members without a quorum return an error and are skipped too. `action` must be safe to repeat, because an unanswered request may have been carried out.
    """
    patience = patience or Patience(0)
    while True:
        failure: CallFailed = Unreachable("etcd", "there is no member")
        for member in sorted(topology.members, key=lambda member: member.host in patience.silent):
            try:
                result = action(Etcd(member.etcd, Client(timeout)))
            except CallFailed as error:
                failure = error
                if isinstance(error, Unreachable):
                    patience.silent.add(member.host)
            else:
                patience.silent.discard(member.host)
                patience.answered()
                return result
        if not patience.again():
            raise failure


def _parse_status(answer: Any) -> Status:
    return Status(
        member_id=int(answer["header"]["member_id"]),
        leader_id=int(answer.get("leader", 0)),
        applied=int(answer.get("raftAppliedIndex", 0)),
        learner=answer.get("isLearner") is True,
        version=str(answer.get("version", "")),
        term=int(answer.get("raftTerm", 0)),
        size=int(answer.get("dbSize", 0)),
        revision=int(answer["header"].get("revision", 0)),
    )


def _parse_member(answer: Any) -> EtcdMember:
    return EtcdMember(
        id=int(answer["ID"]),
        name=str(answer.get("name", "")),
        learner=answer.get("isLearner") is True,
        peer_urls=tuple(str(url) for url in answer.get("peerURLs", ())),
        client_urls=tuple(str(url) for url in answer.get("clientURLs", ())),
    )


def _parse_stored(entry: Any) -> Stored:
    return Stored(base64.b64decode(entry.get("value", "")).decode(errors="surrogateescape"), int(entry["mod_revision"]), int(entry.get("lease", 0)))


def _first(answer: Any) -> Optional[Stored]:
    return next((_parse_stored(entry) for entry in answer.get("kvs", [])), None)


def _stored_by_key(answer: Any) -> Dict[str, Stored]:
    return {base64.b64decode(entry["key"]).decode(): _parse_stored(entry) for entry in answer.get("kvs", [])}


def _if_unchanged(key: str, revision: int, *operations: Any) -> Any:
    return {
        "compare": [{"key": _base64(key), "target": "MOD", "result": "EQUAL", "mod_revision": str(revision)}],
        "success": operations,
    }


def _prefix_end(prefix: str) -> str:
    """Return the first key after all keys with this prefix. Its last character must not be the highest code point."""
    return prefix[:-1] + chr(ord(prefix[-1]) + 1)


def _base64(text: str) -> str:
    return base64.b64encode(text.encode(errors="surrogateescape")).decode()
