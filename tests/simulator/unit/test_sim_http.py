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

CREATE = "CREATE TABLE demo (name string TAG, value double NOT NULL, t timestamp NOT NULL, TIMESTAMP KEY(t)) ENGINE=Analytic WITH (enable_ttl='false')"
INSERT = "INSERT INTO demo(t, name, value) VALUES (1, 'a', 2)"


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


def test_a_write_block_rejects_writes_but_allows_reads(tmp_path: pathlib.Path) -> None:
    node = api(tmp_path)
    post(node, "/sql", CREATE)
    lists = {"operation": "Set", "write_block_list": ["demo"], "read_block_list": [], "block_rules": []}
    assert post(node, "/admin/block", lists).status == 200
    assert post(node, "/sql", INSERT).status == 400
    assert post(node, "/sql", "SELECT * FROM demo").status == 200
    assert post(node, "/admin/block", dict(lists, write_block_list=[])).status == 200
    assert post(node, "/sql", INSERT).status == 200


def test_a_block_request_with_missing_fields_is_rejected(tmp_path: pathlib.Path) -> None:
    assert post(api(tmp_path), "/admin/block", {"operation": "Set"}).status == 400


@pytest.mark.parametrize(("user", "status"), [("ops:secret", 200), ("ops:wrong", 401), (None, 401)])
def test_auth_covers_sql_and_leaves_the_debug_pages_open(tmp_path: pathlib.Path, user: Optional[str], status: int) -> None:
    (tmp_path / "users").write_text("ops,secret\n")
    node = api(tmp_path, '[server.auth]\nenable = true\nauth_type = "file"\nsource = "%s"\n' % (tmp_path / "users"))
    headers = {"authorization": "Basic " + base64.b64encode(user.encode()).decode()} if user else {}
    assert post(node, "/sql", "SHOW TABLES", headers).status == status
    assert node.routes(Request("GET", "/debug/config", b"")).status == 200


def test_the_shards_debug_page_fails_without_horaemeta(tmp_path: pathlib.Path) -> None:
    assert api(tmp_path).routes(Request("GET", "/debug/shards", b"")).status == 400


@pytest.mark.parametrize(
    ("owner", "here"),
    [("127.0.0.1:8831", True), ("127.9.9.9:8831", True), ("127.0.0.1:8832", False), ("10.0.0.1:8831", False), ("a.b:8831", False)],
)
def test_any_loopback_address_with_the_nodes_port_counts_as_local(tmp_path: pathlib.Path, owner: str, here: bool) -> None:
    shards = ShardSet(LocalWal(str(tmp_path)), LocalStore(str(tmp_path)))
    assert Engine("10.0.0.2:8831", shards, None, {})._is_here(owner) is here
