"""HoraeMeta's response envelope, and its surprising responses."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api.horaemeta import HoraeMeta
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import BadAnswer, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Place

from tests.unit.helpers.cluster_world import Server


@pytest.fixture
def member_answering():
    """A function that returns the API of a member with the same answer to every request."""
    server = Server(lambda *_request: (404, None))

    def set_answer(document, status=200):
        server.answer = lambda *_request: (status, document)
        return HoraeMeta(Place(server.url), Client(1))

    yield set_answer
    server.stop()


@pytest.mark.parametrize("document", [{"status": "error", "error": "e"}, [], "success", None, {}])
def test_a_response_without_the_status_success_is_an_error(member_answering, document: object) -> None:
    with pytest.raises(BadAnswer, match="without success"):
        member_answering(document).clusters()


def test_null_data_means_no_leader_and_no_clusters(member_answering) -> None:
    """A new leader can return null, which is neither an error nor the name of a leader."""
    member = member_answering({"status": "success", "data": None})
    assert (member.leader_url(), member.clusters()) == ("", ())


@pytest.mark.parametrize("data", [[{"Name": "c"}], [1], "c", {"a": 1}])
def test_clusters_in_an_unknown_format_are_reported(member_answering, data: object) -> None:
    member = member_answering({"status": "success", "data": data})
    with pytest.raises(BadAnswer, match="returned an unknown format"):
        member.clusters()


@pytest.mark.parametrize(
    ("status", "document", "dynamic"),
    [
        (200, {"status": "success", "data": False}, True),
        (500, {"status": "error", "error": "get enable schedule", "msg": "(#500)invalid topology type, cause:<nil>"}, False),
    ],
)
def test_the_scheduler_type_is_derived_from_the_response(member_answering, status: int, document: object, dynamic: bool) -> None:
    assert member_answering(document, status).schedules_dynamically("c") is dynamic


def test_a_failed_scheduler_request_is_an_error(member_answering) -> None:
    """If any error counted as a static scheduler, a repair would leave the dynamic scheduler running."""
    member = member_answering({"status": "error", "error": "cluster not found"}, 500)
    with pytest.raises(BadAnswer):
        member.schedules_dynamically("c")
