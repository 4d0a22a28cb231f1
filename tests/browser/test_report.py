"""The page of report.yml in a real browser: wide and narrow, light and dark, with the keyboard, and printed."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.status.page import page as written
from playwright.sync_api import Browser, Page, sync_playwright

from tests.unit.helpers.cluster_world import World
from tests.unit.plugin_utils.status.test_page import entries
from tests.unit.plugin_utils.status.test_status import status

WIDE, NARROW = {"width": 1280, "height": 900}, {"width": 390, "height": 800}
# Lists the texts whose WCAG contrast with the page background is below 4.5. SVG text takes its colour from `fill` instead of `color`.
CONTRAST = """() => {
  const parse = colour => colour.match(/[\\d.]+/g).map(Number);
  const light = colour => { const [r, g, b] = parse(colour).map(c => { c /= 255; return c <= 0.03928 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4 });
    return 0.2126 * r + 0.7152 * g + 0.0722 * b };
  const paper = light(getComputedStyle(document.body).backgroundColor);
  const weak = [];
  for (const one of document.querySelectorAll('h1, h2, p, a, th, td, svg text:not(.number)')) {
    if (!one.textContent.trim()) continue;
    const style = getComputedStyle(one), ink = light(one.namespaceURI.endsWith('svg') ? style.fill : style.color);
    const contrast = (Math.max(ink, paper) + 0.05) / (Math.min(ink, paper) + 0.05);
    if (contrast < 4.5) weak.push(one.textContent + ': ' + contrast.toFixed(1));
  }
  return weak;
}"""
SIDEWAYS = "() => document.documentElement.scrollWidth - document.documentElement.clientWidth"


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with sync_playwright() as playwright:
        chromium = playwright.chromium.launch(executable_path=shutil.which("chromium"), args=["--no-sandbox"])
        yield chromium
        chromium.close()


@pytest.fixture
def opened(browser: Browser, world: World, tmp_path: Path) -> Iterator[Callable[..., Page]]:
    """Yield a function that opens the report of a cluster with findings, a hung member, a forgotten shard and operations.
    The page must not fetch anything, log to the console or raise an error.
    """
    document: dict[str, Any] = status(world, journal=entries("it broke", "and again"))
    document["nodes"][0].update(recorded_shards=[0, 3, 6], shards=[0, 3])
    document["members"][1].update(healthy=False, state="hung")
    document["findings"] = [{"severity": "error", "host": "db1", "what": "shard 6 is forgotten", "remedy": "Run horaedb.cluster.repair."}]
    file = tmp_path / "report.html"
    file.write_text(written(document), encoding="utf-8")
    complaints: list[str] = []

    def open_page(**options: Any) -> Page:
        page = browser.new_page(**options)
        page.on("console", lambda message: complaints.append(message.text))
        page.on("pageerror", lambda error: complaints.append(str(error)))
        page.on("request", lambda request: None if request.url == file.as_uri() else complaints.append(request.url))
        page.goto(file.as_uri())
        return page

    yield open_page
    assert complaints == []


@pytest.mark.parametrize("colours", ["light", "dark"])
@pytest.mark.parametrize("size", [WIDE, NARROW])
def test_the_page_has_enough_contrast_and_needs_no_horizontal_scrolling(
    opened: Callable[..., Page], colours: str, size: dict[str, int]
) -> None:
    page = opened(viewport=size, color_scheme=colours)
    for name in ("meta1", "db3"):
        assert page.locator("svg").get_by_text(name, exact=True).is_visible()
    assert page.get_by_text("Run horaedb.cluster.repair.").is_visible()
    assert page.evaluate(CONTRAST) == []
    assert page.evaluate(SIDEWAYS) <= 0


def test_the_keyboard_can_reach_and_scroll_the_members_table(opened: Callable[..., Page]) -> None:
    page = opened(viewport=NARROW)
    names = page.locator("nav a").all_inner_texts()
    assert {"Findings", "Topology", "Members", "Data nodes"} <= set(names)
    for _link in range(names.index("Members") + 1):
        page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    assert page.evaluate("location.hash") == "#members"
    page.keyboard.press("Tab")
    box = page.get_by_role("region", name="Members")
    assert box.evaluate("one => one === document.activeElement && one.scrollWidth > one.clientWidth")
    page.keyboard.press("ArrowRight")
    page.wait_for_function("one => one.scrollLeft > 0", arg=box.element_handle())


def test_the_printed_page_is_white_and_fits_an_a4_sheet(opened: Callable[..., Page]) -> None:
    """The dark colour scheme must not print a black sheet, and tables must not be cut off at the margin."""
    page = opened(viewport=WIDE, color_scheme="dark")
    page.emulate_media(media="print")
    assert page.evaluate("getComputedStyle(document.body).backgroundColor") == "rgb(255, 255, 255)"
    assert not page.locator("nav").is_visible()
    assert page.evaluate(CONTRAST) == []
    page.set_viewport_size({"width": 718, "height": 1000})
    assert page.evaluate(SIDEWAYS) <= 0, "an A4 sheet is so broad between its margins"
    assert page.pdf(format="A4").startswith(b"%PDF")
