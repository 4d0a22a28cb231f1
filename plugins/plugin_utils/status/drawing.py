# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Draw a cluster: the members at the top, the data nodes with their shards below. The page's style sets the colours by class."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from math import ceil
from typing import Any
from xml.etree.ElementTree import Element, SubElement

from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import table

WIDTH, GAP, HEAD, WIRES, STORAGE = 176, 16, 62, 36, 30
BOXES_PER_ROW = 6
CELL = 20
CELLS_PER_ROW = (WIDTH - 2 * 8) // CELL


def drawing(document: Mapping[str, Any]) -> Element:
    members, nodes = list(document["members"]), list(document["nodes"])
    mapped = {shard for node in nodes for shard in node["shards"]}
    # Without the shard map, the forgotten shards are unknown.
    cells = [list(_cells(node, mapped)) if document["view_known"] else [] for node in nodes]
    node_height = HEAD + 8 + CELL * max((ceil(len(node_cells) / CELLS_PER_ROW) for node_cells in cells), default=0)
    columns = min(BOXES_PER_ROW, max(len(members), len(nodes), 1))
    width = columns * (WIDTH + GAP) - GAP + 4
    members_height = ceil(len(members) / BOXES_PER_ROW) * (HEAD + GAP) - GAP
    storage_top = members_height + WIRES + ceil(len(nodes) / BOXES_PER_ROW) * (node_height + GAP)
    height = storage_top + STORAGE if document["topology_type"] == "dynamic" else storage_top - GAP
    label = "%d members and %d data nodes with %s shards" % (len(members), len(nodes), len(mapped) if document["view_known"] else "unknown")
    svg = Element("svg", {"width": str(width), "height": str(height + 4), "viewBox": "-2 -2 %d %d" % (width, height + 4), "role": "img", "aria-label": label})
    _wires(svg, members_height, members, nodes)
    for index, member in enumerate(members):
        _box(svg, _place(index, HEAD, 0), HEAD, member, "%s, %s" % (table.role(member), member["state"]), member["leads"])
    for index, (node, shards) in enumerate(zip(nodes, cells)):
        left, top = _place(index, node_height, members_height + WIRES)
        state = "away on purpose" if node["downtime"] else "healthy" if node["healthy"] else "not healthy"
        _box(svg, (left, top), node_height, node, "data node, %s" % state, False)
        for number, (shard, kind) in enumerate(shards):
            _shard(svg, left + 8 + number % CELLS_PER_ROW * CELL, top + HEAD + number // CELLS_PER_ROW * CELL, shard, kind)
    if document["topology_type"] == "dynamic":
        _storage(svg, storage_top, width - 4)
    return svg


def _storage(svg: Element, top: int, width: int) -> None:
    SubElement(svg, "rect", {"class": "box", "x": "0", "y": str(top), "width": str(width), "height": str(STORAGE), "rx": "6"})
    text = SubElement(svg, "text", {"class": "quiet", "x": str(width // 2), "y": str(top + 19), "text-anchor": "middle"})
    text.text = "object store and log that all data nodes share"


def _cells(node: Mapping[str, Any], mapped: set[int]) -> Iterator[tuple[int, str]]:
    """Yield each shard of the node with its class, and the recorded shards that no node has."""
    recorded = node["recorded_shards"]
    for shard in sorted({*node["shards"], *(set(recorded or ()) - mapped)}):
        if shard not in mapped:
            yield shard, "forgotten"
        elif not node["healthy"]:
            yield shard, "away"
        else:
            yield shard, "served" if recorded is None or shard in recorded else "moved"


def _place(index: int, height: int, top: int) -> tuple[int, int]:
    row, column = divmod(index, BOXES_PER_ROW)
    return column * (WIDTH + GAP), top + row * (height + GAP)


def _wires(svg: Element, members_height: int, members: Sequence[Any], nodes: Sequence[Any]) -> None:
    """Draw one line between the rows, with a branch to every adjacent box."""
    middle = members_height + WIRES // 2
    last = (len(members) - 1) % BOXES_PER_ROW + 1 if members else 0
    above, beneath = [_middle(column) for column in range(last)], [_middle(column) for column in range(min(BOXES_PER_ROW, len(nodes)))]
    lines = ["M%d %dV%d" % (x, members_height, middle) for x in above] + ["M%d %dV%d" % (x, middle, members_height + WIRES) for x in beneath]
    if ends := above + beneath:
        lines.append("M%d %dH%d" % (min(ends), middle, max(ends)))
    SubElement(svg, "path", {"class": "wire", "d": "".join(lines)})


def _middle(column: int) -> int:
    return column * (WIDTH + GAP) + WIDTH // 2


def _box(svg: Element, position: tuple[int, int], height: int, entry: Mapping[str, Any], state: str, leads: bool) -> None:
    left, top = position
    kind = "box" + (" sick" if not entry["healthy"] else " leads" if leads else "")
    SubElement(svg, "rect", {"class": kind, "x": str(left), "y": str(top), "width": str(WIDTH), "height": str(height), "rx": "6"})
    lines = (("host", entry["host"]), ("quiet", table.address(entry)), ("", state))
    for number, (style, text) in enumerate(lines):
        line = SubElement(svg, "text", {"class": style, "x": str(left + 8), "y": str(top + 18 + 17 * number)})
        line.text = text if len(text) <= 26 else text[:25] + "…"


def _shard(svg: Element, left: int, top: int, shard: int, kind: str) -> None:
    cell = SubElement(svg, "g")
    SubElement(cell, "title").text = "shard %d: %s" % (shard, kind)
    SubElement(cell, "rect", {"class": kind, "x": str(left), "y": str(top), "width": str(CELL - 3), "height": str(CELL - 3), "rx": "3"})
    number = SubElement(cell, "text", {"class": "number" + (" lost" if kind == "forgotten" else ""), "x": "%.1f" % (left + (CELL - 3) / 2), "y": str(top + 12)})
    number.text = str(shard)
