"""HoraeMeta's response envelope, and its surprising responses."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import BadAnswer, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place

from tests.unit.helpers.cluster_world import Server


class FakeMember:
    """A server that records requests and always returns the same answer."""

    def __init__(self) -> None:
        self.status, self.document = 200, object()
        self.requests: list[tuple[str, str, object]] = []
        self._server = Server(self._answer)
        self.api = HoraeMeta(Place("http://127.0.0.1:%d" % self._server.port), Client(1))
        self.stop = self._server.stop

    def _answer(self, *request: object) -> tuple[int, object]:
        self.requests.append(request)
        return self.status, self.document


@pytest.fixture
def member() -> Iterator[FakeMember]:
    fake_member = FakeMember()
    yield fake_member
    fake_member.stop()


@pytest.mark.parametrize("document", [{"status": "error", "error": "e"}, [], "success", None, {}])
def test_a_response_without_the_status_success_is_an_error(member: FakeMember, document: object) -> None:
    member.document = document
    with pytest.raises(BadAnswer, match="without success"):
        member.api.clusters()


def test_null_data_means_no_leader_and_no_clusters(member: FakeMember) -> None:
    """A new leader can return null, which is neither an error nor the name of a leader."""
    member.document = {"status": "success", "data": None}
    assert (member.api.leader_url(), member.api.clusters()) == ("", ())


@pytest.mark.parametrize("data", [[{"Name": "c"}], [1], "c", {"a": 1}])
def test_clusters_in_an_unknown_format_are_reported(member: FakeMember, data: object) -> None:
    member.document = {"status": "success", "data": data}
    with pytest.raises(BadAnswer, match="returned an unknown format"):
        member.api.clusters()


@pytest.mark.parametrize(
    ("status", "document", "dynamic"),
    [
        (200, {"status": "success", "data": False}, True),
        (500, {"status": "error", "error": "get enable schedule", "msg": "(#500)invalid topology type, cause:<nil>"}, False),
    ],
)
def test_the_scheduler_type_is_derived_from_the_response(member: FakeMember, status: int, document: object, dynamic: bool) -> None:
    member.status, member.document = status, document
    assert member.api.schedules_dynamically("c") is dynamic


def test_a_failed_scheduler_request_is_an_error(member: FakeMember) -> None:
    """If any error counted as a static scheduler, a repair would leave the dynamic scheduler running."""
    member.status, member.document = 500, {"status": "error", "error": "cluster not found"}
    with pytest.raises(BadAnswer):
        member.api.schedules_dynamically("c")
