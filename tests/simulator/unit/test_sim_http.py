from __future__ import annotations

import base64
import json
import pathlib
from typing import Any, Dict, Optional

import pytest
from common.http import Request, Response
from horaedb.config import load
from horaedb.engine import Engine
from horaedb.http_api import HttpApi
from horaedb.shards import ShardSet
from horaedb.store import LocalStore
from horaedb.wal import LocalWal


def api(root: pathlib.Path, text: str = "") -> HttpApi:
    """A node without HoraeMeta whose only shard is open."""
    shards = ShardSet(LocalWal(str(root)), LocalStore(str(root)))
    shards.open(0, 0, [])
    (root / "c.toml").write_text(text)
    config = load(str(root / "c.toml"), {})
    return HttpApi(config, shards, Engine("127.0.0.1:8831", shards, None, config["limiter"]))


def post(api: HttpApi, path: str, body: Any, headers: Optional[Dict[str, str]] = None) -> Response:
    raw = body.encode() if isinstance(body, str) else json.dumps(body).encode()
    return api.routes(Request("POST", path, raw, headers or {}))


@pytest.mark.parametrize(("user", "status"), [("ops:secret", 200), ("ops:wrong", 401), (None, 401)])
def test_auth_covers_sql_and_leaves_the_debug_pages_open(tmp_path: pathlib.Path, user: Optional[str], status: int) -> None:
    (tmp_path / "users").write_text("ops,secret\n")
    node = api(tmp_path, '[server.auth]\nenable = true\nauth_type = "file"\nsource = "%s"\n' % (tmp_path / "users"))
    headers = {"authorization": "Basic " + base64.b64encode(user.encode()).decode()} if user else {}
    assert post(node, "/sql", "SHOW TABLES", headers).status == status
    assert node.routes(Request("GET", "/debug/config", b"")).status == 200
