"""The simulators refuse the configurations that the real daemons refuse, and reveal the same secrets."""

from __future__ import annotations

import pathlib
from typing import Dict

import horaedb.config as db
import horaemeta.config as meta
import pytest
import tomllib

DB = """
[node]
addr = "192.0.2.1"
[analytic.wal]
type = "Local"
data_dir = "/d"
[cluster_deployment]
mode = "WithMeta"
[cluster_deployment.meta_client]
cluster_name = "c"
meta_addr = "http://192.0.2.9:2379"
"""
S3 = '[analytic.storage.object_store]\ntype = "S3"\nregion = "r"\nkey_id = "k"\nkey_secret = "s"\nendpoint = "e"\nbucket = "b"\nprefix = "p"\n'


def load_db(tmp_path: pathlib.Path, text: str) -> db.Config:
    path = tmp_path / "c.toml"
    path.write_text(text)
    return db.load(str(path), {})


def load_meta(tmp_path: pathlib.Path, text: str, environment: Dict[str, str] = {}) -> meta.Config:  # noqa: B006
    path = tmp_path / "c.toml"
    path.write_text(text)
    return meta.load(str(path), environment)


@pytest.mark.parametrize(
    ("text", "environment"), [("http-port = 'x'\n", {}), ("a = \n", {}), ("", {"HTTP_PORT": "x"}), ("", {"ENABLE_SCHEDULE": "y"})]
)
def test_horaemeta_rejects_an_invalid_file_or_environment_variable(tmp_path: pathlib.Path, text: str, environment: Dict[str, str]) -> None:
    with pytest.raises(meta.ConfigError):
        load_meta(tmp_path, text, environment)


@pytest.mark.parametrize(
    ("addition", "words"),
    [
        ('[server.forward]\nconnect_timeout = "3s1h"\n', "duration"),
        ("[server.forward]\nconnect_timeout = 3\n", "duration"),
        ('[server.forward]\nconnect_timeout = "3S"\n', "duration"),
        ('[server]\nhttp_max_body_size = "1g"\n', "size"),
        ('[server]\nhttp_port = "5440"\n', "invalid type"),
        ("[server.auth]\nenable = true\n", "missing field `auth_type`"),
        ('[analytic.storage.object_store]\ntype = "s3"\n', "unknown variant `s3`"),
        ('[analytic.storage.object_store]\ntype = "Local"\n', "missing field `data_dir`"),
        ("[analytic.storage.object_store]\nmax_retries = 1\n", "missing field `type`"),
    ],
)
def test_horaedb_rejects_an_invalid_configuration_with_the_reason(tmp_path: pathlib.Path, addition: str, words: str) -> None:
    with pytest.raises(db.ConfigError, match=words):
        load_db(tmp_path, DB + addition)


def test_the_horaedb_config_dump_is_toml_with_secrets_and_defaults(tmp_path: pathlib.Path) -> None:
    dumped = tomllib.loads(load_db(tmp_path, DB + S3).dump())
    assert dumped["analytic"]["storage"]["object_store"]["key_secret"] == "s"
    assert dumped["cluster_deployment"]["etcd_client"]["shard_lock_lease_ttl_sec"] == 30
