# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The state of a cluster as a single HTML page without other files."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any
from xml.etree import ElementTree
from xml.etree.ElementTree import Element, SubElement

from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import ERROR
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status import table
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.drawing import drawing

_STYLE = """
:root { color-scheme: light dark; --paper: #fff; --ink: #1c2330; --quiet: #5a6475; --line: #d5dae2; --box: #f5f7fa;
  --good: #1f7a5c; --warn: #9a5b00; --bad: #b3261e; --off: #7a8494; --on: #fff }
@media (prefers-color-scheme: dark) { :root { --paper: #14181f; --ink: #e6eaf0; --quiet: #a3adbb; --line: #363e4b; --box: #1d232d;
  --good: #5cc9a0; --warn: #f0b354; --bad: #ff8a80; --off: #8c96a5; --on: #10141a } }
* { box-sizing: border-box }
body { margin: 0 auto; padding: 1.5rem; max-width: 76rem; background: var(--paper); color: var(--ink); font: 15px/1.5 system-ui, sans-serif }
h1 { margin: 0; font-size: 1.6rem; overflow-wrap: anywhere } h2 { margin: 2rem 0 .6rem; font-size: 1.1rem } p { margin: .2rem 0 }
nav { display: flex; flex-wrap: wrap; gap: 0 1rem } a { color: inherit }
a:focus-visible, .wide:focus-visible { outline: 3px solid var(--warn); outline-offset: 2px }
.quiet { color: var(--quiet) } .good { color: var(--good) } .warn { color: var(--warn) } .bad { color: var(--bad) } .good, .warn, .bad { font-weight: 600 }
.wide { overflow-x: auto } table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums }
th, td { padding: .35rem .9rem .35rem 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: top; white-space: nowrap }
td.text { white-space: normal; min-width: 9rem; overflow-wrap: anywhere } th { color: var(--quiet); font-weight: 500 }
svg { display: block; font: 12px system-ui, sans-serif } svg text { fill: var(--ink) } svg .quiet { fill: var(--quiet) } svg .host { font-weight: 600 }
.box { fill: var(--box); stroke: var(--line) } .box.leads { stroke: var(--good); stroke-width: 2.5 } .box.sick { stroke: var(--bad); stroke-width: 2.5 }
.wire { stroke: var(--line); stroke-width: 1.5; fill: none }
.served { fill: var(--good) } .moved { fill: var(--warn) } .away { fill: var(--off) }
.forgotten { fill: none; stroke: var(--bad); stroke-width: 2; stroke-dasharray: 3 2 }
svg text.number { fill: var(--on); font-size: 10px; text-anchor: middle } svg text.number.lost { fill: var(--bad) }
@media print {
  :root { color-scheme: light; --paper: #fff; --ink: #000; --quiet: #444; --line: #bbb; --box: #fff;
    --good: #1f7a5c; --warn: #9a5b00; --bad: #b3261e; --off: #7a8494; --on: #fff }
  body { max-width: none; padding: 0 } nav { display: none } section { break-inside: avoid } .wide { overflow: visible }
  svg { max-width: 100%; height: auto } table { font-size: 8pt } th, td { padding-right: .5rem; white-space: normal }
  * { print-color-adjust: exact; -webkit-print-color-adjust: exact }
}
"""
_LEGEND = (
    ("served", "served"),
    ("moved", "served elsewhere than recorded"),
    ("away", "its node isn't healthy"),
    ("forgotten", "forgotten by HoraeMeta"),
)


def page(document: Mapping[str, Any]) -> str:
    state = table.health(document)
    html = Element("html", lang="en")
    head = _add(html, "head")
    _add(head, "meta", charset="utf-8")
    _add(head, "meta", name="viewport", content="width=device-width, initial-scale=1")
    _add(head, "title", "%s: %s" % (document["cluster"], state))
    _add(head, "style", _STYLE)
    body = _add(html, "body")
    header = _add(body, "header")
    _add(header, "h1", document["cluster"])
    _add(header, "p", state, css_class="good" if document["healthy"] else "bad")
    _add(header, "p", table.about(document))
    _add(header, "p", "State at %s" % document["at"], css_class="quiet")
    if document["simulator"]:
        _add(header, "p", "These are simulators, not HoraeDB.", css_class="warn")
    nav, main = _add(body, "nav"), _add(body, "main")
    nav.set("aria-label", "Parts of this page")
    for name, content in _sections(document).items():
        anchor = name.lower().replace(" ", "-")
        _add(nav, "a", name, href="#" + anchor)
        section = _add(main, "section", id=anchor)
        _add(section, "h2", name)
        section.extend(content)
    return "<!DOCTYPE html>\n" + ElementTree.tostring(html, encoding="unicode", method="html") + "\n"


def _sections(document: Mapping[str, Any]) -> dict[str, list[Element]]:
    operations = [journal.JournalEntry.from_json(json.dumps(entry)) for entry in document["journal"]]
    sections = {
        "Findings": [_findings(document["findings"])],
        "Topology": [_scrollable("Topology", drawing(document)), _legend()],
        "Members": [_table("Members", table.MEMBERS, map(table.member_row, document["members"]))],
        "Data nodes": [_table("Data nodes", table.NODES, table.node_rows(document))],
        "Services": [_table("Services", ("host", "service", "state", "version", "generation"), _services(document))],
        "Operations": [_table("Operations", ("since", "what", "who", "result", "seconds", ""), map(_operation, reversed(operations)), 6)],
        "Outages of the leader": [_paragraph(outage) for outage in document["cures"]] or [_paragraph("There is no recorded outage.")],
    }
    return sections if operations else {name: content for name, content in sections.items() if name != "Operations"}


def _services(document: Mapping[str, Any]) -> Iterator[Sequence[str]]:
    """Yield the daemons and their helper services. Services with the same generation have the same program, configuration and unit."""
    for group, names in (("members", {"service": "horaemeta", "keeper": "shard_keeper"}), ("nodes", {"service": "horaedb", "proxy": "meta_proxy"})):
        for daemon in document[group]:
            for field, name in names.items():
                if service := daemon[field]:
                    yield daemon["host"], name, "runs" if service["active"] else "stopped", table.version(service) or "-", service["generation"] or "-"


def _findings(findings: Sequence[Mapping[str, Any]]) -> Element:
    if not findings:
        return _paragraph("There are no findings.")
    rows = [("problem" if finding["severity"] == ERROR else "warning", finding["host"] or "", finding["what"], finding["remedy"]) for finding in findings]
    return _table("Findings", ("", "host", "what", "what to do"), rows, 3)


def _operation(entry: journal.JournalEntry) -> Sequence[str]:
    operation = entry.operation
    seconds = "%.0f" % (journal.time_of(entry.ended) - journal.time_of(operation.since)).total_seconds() if entry.ended else ""
    message = journal.headline(entry.message) if entry.message and entry.result != journal.OK else ""
    details = "; ".join([*journal.changes(entry.before, entry.after), *([message] if message else [])])
    return operation.since, operation.what, "%s on %s" % (operation.who, operation.controller), entry.result, seconds, details


_TONES = {
    **dict.fromkeys(("healthy", "ok"), "good"),
    **dict.fromkeys(("warning", "interrupted", "stopped"), "warn"),
    **dict.fromkeys(("problem", "failed", "NOT HEALTHY", "HANGS"), "bad"),
}


def _table(name: str, heads: Iterable[str], rows: Iterable[Sequence[str]], text: int = 99) -> Element:
    """text: the first column with sentences, which may wrap."""
    element = Element("table")
    header_row = _add(_add(element, "thead"), "tr")
    for head in heads:
        _add(header_row, "th", head, scope="col")
    body = _add(element, "tbody")
    for row in rows:
        line = _add(body, "tr")
        for number, cell in enumerate(row, 1):
            _add(line, "td", cell, css_class=_TONES.get(cell) or ("text" if number >= text else ""))
    return _scrollable(name, element)


def _scrollable(name: str, content: Element) -> Element:
    """Make wide content scrollable, also with the keyboard."""
    box = Element("div", {"class": "wide", "tabindex": "0", "role": "region", "aria-label": name})
    box.append(content)
    return box


def _legend() -> Element:
    line = Element("p", {"class": "quiet"})
    line.text = "Shards: "
    for kind, text in _LEGEND:
        mark = _add(line, "svg", width="14", height="14", style="display: inline; vertical-align: -2px")
        _add(mark, "rect", x="1", y="1", width="12", height="12", rx="2", css_class=kind)
        mark.tail = " %s   " % text
    return line


def _paragraph(text: str) -> Element:
    paragraph = Element("p")
    paragraph.text = text
    return paragraph


def _add(parent: Element, tag: str, text: str = "", css_class: str = "", **attributes: str) -> Element:
    attributes["class"] = css_class
    element = SubElement(parent, tag, {name: value for name, value in attributes.items() if value})
    element.text = text or None
    return element
