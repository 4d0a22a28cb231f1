"""The closing line only reports a success after the write-read test has passed."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.horaedb.cluster.plugins.action import cluster_ready


@pytest.mark.parametrize(
    ("operation", "result", "callback", "printed"),
    [
        pytest.param({"id": "1"}, {"proved": True}, "default", True, id="tested"),
        pytest.param({"id": "1"}, {"proved": False}, "default", False, id="check mode"),
        pytest.param({"id": "1"}, {"failed": True}, "default", False, id="failed"),
        pytest.param(None, {"proved": True}, "default", False, id="the operation continues"),
        pytest.param({"id": "1"}, {"proved": True}, "json", False, id="output for programs"),
    ],
)
def test_the_closing_line(monkeypatch, operation, result, callback, printed):
    lines = []
    monkeypatch.setattr(cluster_ready.normal.ActionModule, "run", lambda *_arguments: result)
    monkeypatch.setattr(cluster_ready.constants, "DEFAULT_STDOUT_CALLBACK", callback)
    monkeypatch.setattr(cluster_ready.Display(), "display", lambda line, **_options: lines.append(line))
    action = object.__new__(cluster_ready.ActionModule)
    action._task = SimpleNamespace(args={"operation": operation})
    assert action.run() == result
    assert len(lines) == printed
