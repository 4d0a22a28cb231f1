"""The daemons' former addresses, from the file of the previous keeper."""

from __future__ import annotations

import json
import pathlib

import pytest

from tests.unit.helpers.keeper_world import decisions, places, settings


def member(name: str, host: int, api: int = 8080, etcd: int = 2379) -> decisions.Member:
    address = "http://192.0.2.%d:" % host
    return decisions.Member.at(name, "%s%d" % (address, api), "%s%d" % (address, etcd), "%s%d" % (address, etcd))


def former_urls(folder: pathlib.Path, *configurations: list[decisions.Member]) -> dict[str, str]:
    """Start a keeper with each list of members. Return URL -> former URL of the last keeper."""
    for members in configurations:
        places.Places(settings(member=members[0], others=tuple(members[1:]), addresses_file=str(folder / "addresses.json"))).save()
    return {place.url: place.former for entry in members for place in (entry.api, entry.etcd) if place.former}


FORMER_API_URL = {"http://192.0.2.11:8081": "http://192.0.2.11:8080"}
CASES = [
    ("another port", [member("m1", 11)], [member("m1", 11, 8081)], FORMER_API_URL),
    ("another port and name", [member("m1", 11), member("m2", 12)], [member("n1", 11, 8081), member("n2", 12)], FORMER_API_URL),
    # The names moved to other hosts. The keeper must not kill its own member because of another host's answers.
    ("renumbered members", [member("m1", 11), member("m2", 12), member("m3", 13)], [member("m1", 12), member("m2", 13)], {}),
    ("another host", [member("m1", 11)], [member("m1", 14, 8081)], {}),
    ("a port that another daemon gets", [member("m1", 11)], [member("m1", 11, 8081, 8080)], {"http://192.0.2.11:8080": "http://192.0.2.11:2379"}),
]


@pytest.mark.parametrize(("before", "after", "expected"), [case[1:] for case in CASES], ids=[case[0] for case in CASES])
def test_daemons_are_matched_by_host(tmp_path: pathlib.Path, before: list[decisions.Member], after: list[decisions.Member], expected: dict[str, str]) -> None:
    """A renamed member must be found at its former port, and another host's daemon must never be polled in its place."""
    assert former_urls(tmp_path, before, after) == expected


def test_the_address_file_of_an_earlier_release_is_read(tmp_path: pathlib.Path) -> None:
    """Otherwise the first run after an upgrade has no working keeper if it also changes ports."""
    saved = {"m1 api": "http://192.0.2.11:8080", "m1 etcd": "http://192.0.2.11:2379", "m1 leads": "http://192.0.2.11:2379"}
    (tmp_path / "addresses.json").write_text(json.dumps(saved))
    assert former_urls(tmp_path, [member("n1", 11, 8081)]) == FORMER_API_URL


def test_a_member_is_recognized_by_its_host_at_any_client_port(tmp_path: pathlib.Path) -> None:
    """Other members may report the leader with an older client port. A healthy leader must not be killed for that."""
    before, after = [member("m1", 11, etcd=2389), member("m2", 12)], [member("m1", 11, etcd=2399), member("m2", 12)]
    former_urls(tmp_path, before, after)
    configured_url = settings(member=after[0], others=(after[1],)).configured_url
    assert [configured_url("http://192.0.2.11:%d" % port) for port in (2379, 2389, 2399)] == [after[0].advertised.url] * 3
    assert configured_url("http://192.0.2.12:2379") == after[1].advertised.url and configured_url("") == ""
