"""The HTML source of the page of report.yml. tests/browser/test_report.py checks the rendered page."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any
from xml.etree import ElementTree

from ansible_collections.horaedb.cluster.plugins.module_utils.health.read import observe
from ansible_collections.horaedb.cluster.plugins.module_utils.records.journal import JournalEntry
from ansible_collections.horaedb.cluster.plugins.module_utils.verification import verify
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import page, table

from tests.unit.helpers.cluster_world import World
from tests.unit.plugin_utils.status.test_status import ANN, status

HTML_INJECTION = "<script>alert(1)</script> & \"more\""


def entries(*messages: str) -> list[dict[str, Any]]:
    return [json.loads(JournalEntry(replace(ANN, who=HTML_INJECTION), "failed", message, "2026-12-18T12:00:01Z").to_json()) for message in messages]


def test_the_page_is_self_contained_and_shows_hosts_shards_and_operations(world: World) -> None:
    html = page.page(status(world, journal=entries("it broke")))
    for host in world.topology.hosts:
        assert html.count(">%s<" % host) == 4, "once drawn, once in a table, and with each of its two services"
    assert html.count(">meta_proxy<") == html.count(">shard_keeper<") == 3
    assert html.count('class="served"') == 8 + 1 and "8 of 8 shards mapped" in html and "There are no findings." in html
    assert "it broke" in html and "61" in html
    assert "http:" not in html.replace("http://192.0.2.", "") and "src=" not in html and "@import" not in html


def test_text_from_the_journal_is_escaped(world: World) -> None:
    html = page.page(status(world, journal=entries(HTML_INJECTION)))
    assert "<script" not in html and html.count("&lt;script&gt;alert(1)") == 2


def test_moved_forgotten_and_unavailable_shards_are_drawn_differently(world: World) -> None:
    report = status(world)
    db1, db2, db3 = report["nodes"]
    db1["recorded_shards"], db1["shards"] = [0, 3, 6], [0]
    db2["recorded_shards"], db2["shards"], db3["healthy"] = [1, 4, 7], [1, 3, 4, 7], False
    svg = ElementTree.tostring(page.drawing(report), encoding="unicode")
    kinds = ("served", "served", "away", "moved", "served", "away", "forgotten", "served")
    assert [kind for shard, kind in enumerate(kinds) if "shard %d: %s<" % (shard, kind) not in svg] == []


def test_an_unknown_shard_map_does_not_show_shards_as_forgotten(world: World) -> None:
    """The leader may fail to return the shard map for a moment."""
    observation = observe(world.topology)
    verify.write_record(world.topology, observation, verify.assignment_of(world.topology, observation), 1.0)
    world.broken["/api/v1/getNodeShards"] = (500, {"status": "error", "error": "not yet"})
    report = status(world)
    assert [node["recorded_shards"] for node in report["nodes"]] == [[0, 3, 6], [1, 4, 7], [2, 5]] and not report["view_known"]
    html = page.page(report)
    assert ": forgotten<" not in html and "shard map unknown, leader meta1" in html
    assert all(row[4] == "-" for row in table.node_rows(report))


def test_the_page_renders_when_the_whole_cluster_is_down(world: World) -> None:
    world.stop()
    html = page.page(status(world, dict.fromkeys(world.topology.hosts), snapshot=None))
    assert "NOT HEALTHY" in html and "shard map unknown, leader unknown" in html
