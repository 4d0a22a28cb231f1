"""Plugins run in the same process as Ansible, which is under the GPL, so each plugin must be offered under the GPL too."""

from __future__ import annotations

import pathlib

PLUGINS = pathlib.Path(__file__).resolve().parents[2] / "plugins"
# Split in two, because reuse would take the complete string for the licence of this file.
OFFER = "# SPDX-License-" + "Identifier: Apache-2.0 OR GPL-3.0-or-later"


def test_every_plugin_is_offered_under_the_gpl() -> None:
    """Without the header, REUSE.toml would put a file under Apache-2.0 only."""
    code = [path for path in sorted(PLUGINS.rglob("*.py")) if path.stat().st_size]
    assert code
    assert [str(path.relative_to(PLUGINS)) for path in code if OFFER not in path.read_text(encoding="utf-8").splitlines()[:6]] == []
