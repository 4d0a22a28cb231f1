"""Adoption of daemons that were installed by hand: reading their setup, and deriving variables that reproduce their configuration."""

from __future__ import annotations

import os
import pathlib
import signal
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
import tomli_w
import tomllib
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.installed_daemon import InstalledDaemon, parse, script
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.variables import adopted
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import horaedb_config, horaemeta_config

from tests.unit.helpers.guarded import judged
from tests.unit.helpers.model_inventory import Case

DB = """\
[node]
addr = "192.0.2.21"

[server]
bind_addr = "0.0.0.0"
http_port = 6440
deploy_mode = "Cluster"
timeout = "30s"

[server.auth]
enable = false
auth_type = "file"
source = ""

[logger]
level = "info"

[analytic.wal]
type = "Local"
data_dir = "/data/horaedb"

[analytic.storage]
mem_cache_capacity = "1GiB"
disk_cache_dir = "/data/horaedb/cache"

[analytic.storage.object_store]
type = "S3"
region = "r"
key_id = "canary-id"
key_secret = "canary-secret"
endpoint = "https://user:canary-url@s3.example.com"
bucket = "b"
prefix = "p"

[cluster_deployment]
mode = "WithMeta"

[cluster_deployment.meta_client]
cluster_name = "defaultCluster"
meta_addr = "http://192.0.2.99:2379"
lease = "5s"

[cluster_deployment.etcd_client]
server_addrs = ["192.0.2.11:2379"]
"""
META = """\
node-name = "m1"
addr = "192.0.2.11"
data-dir = "/data/horaemeta"
default-http-port = 8080
initial-cluster = "m1=http://192.0.2.11:2380"
advertise-client-urls = "http://192.0.2.11:12379"
advertise-peer-urls = "http://192.0.2.11:12380"
default-cluster-node-count = 1
etcd-start-timeout-ms = 30000
"""


def adopt(daemon: str, text: str, show_secrets: bool = False, **fields: Any) -> Any:
    return adopted(daemon, InstalledDaemon(config="/etc/x.toml", hostname="host1", text=text, **fields), "2.1.0", defaults(daemon), show_secrets)


def test_a_data_node_setup_becomes_variables_with_secrets_in_a_vault() -> None:
    environment = {
        "HORAEDB_SERVER_ADDR": "192.0.2.31",
        "HORAEDB_DEFAULT_CATALOG": "ceresdb",
        "PATH": "/bin",
        "AWS_SECRET_ACCESS_KEY": "canary-env",
    }
    adoption = adopt(
        "horaedb",
        DB,
        environment=environment,
        unit_variables=frozenset({"AWS_SECRET_ACCESS_KEY"}),
        user="horae",
        limit_nofile="100000",
        unit="horaedb-server.service",
    )
    assert adoption.variables == {
        "horaedb_server_addr": "192.0.2.31",
        "horaedb_http_port": 6440,
        "horaedb_meta_endpoint": "http://192.0.2.99:2379",
        "horaedb_data_dir": "/data/horaedb",
        "horaedb_object_store": {
            "type": "S3",
            "region": "r",
            "key_id": "{{ vault_horaedb_analytic_storage_object_store_key_id }}",
            "key_secret": "{{ vault_horaedb_analytic_storage_object_store_key_secret }}",
            "endpoint": "{{ vault_horaedb_analytic_storage_object_store_endpoint }}",
            "bucket": "b",
            "prefix": "p",
        },
        "horaedb_user": "horae",
        "horaedb_limit_nofile": 100000,
        "horaedb_settings": {
            "server": {"timeout": "30s", "auth": {"enable": False, "auth_type": "file", "source": ""}},
            "analytic": {"storage": {"mem_cache_capacity": "1GiB"}},
            "cluster_deployment": {"meta_client": {"lease": "5s"}},
        },
        "horaedb_environment": {"HORAEDB_DEFAULT_CATALOG": "ceresdb", "AWS_SECRET_ACCESS_KEY": "{{ vault_horaedb_aws_secret_access_key }}"},
    }
    assert "canary" not in str(adoption)
    assert [finding["path"] for finding in adoption.findings] == ["server.deploy_mode"]
    assert any("server.deploy_mode" in note for note in adoption.notes)
    assert (
        "Put the value of analytic.storage.object_store.key_secret into a vault as vault_horaedb_analytic_storage_object_store_key_secret."
        in adoption.notes
    )


def test_the_password_of_a_proxy_is_a_secret() -> None:
    """The variable's name doesn't reveal that its URL contains a password."""
    proxy = {"HTTPS_PROXY": "http://bob:canary@proxy:3128", "HTTP_PROXY": "http://proxy:3128"}
    adoption = adopt("horaedb", DB, environment=proxy, unit_variables=frozenset(proxy))
    assert adoption.variables["horaedb_environment"] == {
        "HTTPS_PROXY": "{{ vault_horaedb_https_proxy }}",
        "HTTP_PROXY": "http://proxy:3128",
    }
    assert "canary" not in str(adoption)
    assert adopt("horaedb", DB, True, environment=proxy, unit_variables=frozenset(proxy)).variables["horaedb_environment"] == proxy


STORE = '[analytic.storage.object_store]\ntype = "Local"\ndata_dir = "/data/horaedb"\n'
WAL = '[analytic.wal]\ntype = "Local"\ndata_dir = "/data/horaedb"\n'


@pytest.mark.parametrize(
    ("text", "store", "wal"),
    [
        (STORE + '[analytic.wal]\ntype = "RocksDB"\n', ("Local", "/data/horaedb"), ("RocksDB", "/tmp/horaedb")),
        (STORE, ("Local", "/data/horaedb"), ("RocksDB", "/tmp/horaedb")),
        (WAL, ("Local", "/tmp/horaedb"), ("Local", "/data/horaedb")),
    ],
)
def test_an_unset_data_directory_keeps_the_daemon_default(text: str, store: tuple[str, str], wal: tuple[str, str]) -> None:
    """If the file names only the WAL's or the object store's directory, the other data is still in the daemon's default directory."""
    variables = adopt("horaedb", text).variables
    assert "horaedb_data_dir" not in variables
    for name, (kind, folder) in (("horaedb_object_store", store), ("horaedb_wal", wal)):
        assert variables[name] == {"type": kind, "data_dir": folder}


def test_secrets_are_shown_on_request() -> None:
    store = adopt("horaedb", DB, show_secrets=True).variables["horaedb_object_store"]
    assert (store["key_secret"], store["endpoint"]) == ("canary-secret", "https://user:canary-url@s3.example.com")


def test_a_member_setup_becomes_variables() -> None:
    adoption = adopt("horaemeta", META, environment={"HTTP_PORT": "9090"}, user="root")
    assert adoption.variables == {
        "horaemeta_address": "192.0.2.11",
        "horaemeta_client_port": 12379,
        "horaemeta_peer_port": 12380,
        "horaemeta_node_name": "m1",
        "horaemeta_data_dir": "/data/horaemeta",
        "horaemeta_http_port": 9090,
        "horaemeta_default_cluster_node_count": 1,
        "horaemeta_user": "root",
        "horaemeta_settings": {"etcd-start-timeout-ms": 30000},
    }
    assert any("runs as root" in note for note in adoption.notes)


def test_a_daemon_installed_by_the_collection_has_nothing_to_adopt() -> None:
    """The notes must not advise stopping the collection's own unit or setting variables that this unit sets."""
    adoption = adopt("horaemeta", 'data-dir = "/srv/meta"\n', unit="horaemeta.service", environment={"HORAE_GENERATION": "0123456789ab"})
    assert "horaemeta_environment" not in adoption.variables
    assert any("there is nothing to adopt" in note for note in adoption.notes)
    assert not any("Stop and disable" in note for note in adoption.notes)


def test_upstream_defaults_that_differ_from_the_collection_become_variables() -> None:
    adoption = adopt("horaemeta", "")
    assert adoption.variables == {
        "horaemeta_node_name": "horaemeta-host1",
        "horaemeta_data_dir": "/tmp/horaemeta",
        "horaemeta_default_cluster_node_count": 2,
    }


def test_adopting_a_generated_file_reproduces_the_same_file() -> None:
    variables = {
        "horaedb_http_port": 6440,
        "horaedb_data_dir": "/data/db",
        "horaedb_meta_endpoint": "http://192.0.2.99:2379",
        "horaedb_settings": {
            "logger": {"level": "warn"},
            "limiter": {"rules": [{"type": "AnyQuery"}]},
            "cluster_deployment": {"meta_client": {"lease": "4s"}},
        },
    }
    for daemon, host, host_vars in (
        ("horaedb", "db1", variables),
        ("horaemeta", "meta1", {"horaemeta_settings": {"lease-sec": 9, "log": {"level": "warn"}}}),
    ):
        before = render_config(daemon, host, host_vars)
        adoption = adopt(daemon, tomli_w.dumps(before))
        assert render_config(daemon, host, adoption.variables) == before
        assert tomllib.loads(tomli_w.dumps(before)) == before
        group_changes = {"nodes": {host: adoption.variables}} if daemon == "horaedb" else {"members": {host: adoption.variables}}
        assert [finding.rule for finding in judged(**group_changes) if finding.rule.startswith(("settings.", "environment."))] == []


def render_config(daemon: str, host: str, variables: dict[str, Any]) -> dict[str, Any]:
    if daemon == "horaemeta":
        topology = Case("", {}, members={host: variables}).built().topology
        return horaemeta_config(topology, host, variables.get("horaemeta_settings"))
    topology = Case("", {}, nodes={"*": {"horaedb_meta_endpoint": variables["horaedb_meta_endpoint"]}, host: variables}).built().topology
    names = ("horaedb_settings", "horaedb_object_store", "horaedb_wal")
    return horaedb_config(topology, host, *(variables.get(name) for name in names))


FAKE_TOOLS = {
    "pgrep": 'cat "$STATE/pid" 2>/dev/null',
    "systemctl": 'case $1 in cat) cat "$STATE/$2" ;; show) cat "$STATE/pid" 2>/dev/null || echo 0 ;; esac',
    "hostname": "echo host1",
}


@pytest.fixture
def fake_tools(tmp_path: pathlib.Path) -> dict[str, str]:
    """An environment with fakes of pgrep and systemctl that read their results from files in STATE."""
    folder = tmp_path / "bin"
    folder.mkdir()
    for name, text in FAKE_TOOLS.items():
        (folder / name).write_text("#!/bin/sh\n%s\n" % text)
        (folder / name).chmod(0o755)
    return {"PATH": "%s:%s" % (folder, os.environ["PATH"]), "STATE": str(tmp_path)}


@pytest.fixture
def process(tmp_path: pathlib.Path, fake_tools: dict[str, str]) -> Iterator[None]:
    """A process that looks like a data node started by hand."""
    (tmp_path / "by hand.toml").write_text(DB)
    (tmp_path / "program").write_text('echo $$ > "$STATE/pid"\nread never\n')
    program = ["sh", str(tmp_path / "program"), "--config", str(tmp_path / "by hand.toml")]
    running = subprocess.Popen(program, stdin=subprocess.PIPE, env={**fake_tools, "ETCD_ADDRS": "192.0.2.1:2379"}, start_new_session=True)
    try:
        while not (tmp_path / "pid").exists() or not (tmp_path / "pid").read_text():
            os.sched_yield()
        yield
    finally:
        os.killpg(running.pid, signal.SIGKILL)
        running.wait()


def inspect_daemon(fake_tools: dict[str, str], daemon: str = "horaedb", unit: str = "", config: str = "") -> InstalledDaemon:
    result = subprocess.run(
        ["/bin/sh", "-c", script(daemon, unit, config)], env=fake_tools, capture_output=True, text=True, timeout=30, check=False
    )
    return parse(result.stdout)


@pytest.mark.usefixtures("process")
def test_a_running_process_is_read(fake_tools: dict[str, str], tmp_path: pathlib.Path) -> None:
    installed = inspect_daemon(fake_tools)
    assert (installed.config, installed.text, installed.hostname) == (str(tmp_path / "by hand.toml"), DB, "host1")
    assert installed.environment["ETCD_ADDRS"] == "192.0.2.1:2379"
    assert installed.user and installed.command.startswith("sh /")


def test_the_unit_of_a_stopped_daemon_is_read(fake_tools: dict[str, str], tmp_path: pathlib.Path) -> None:
    (tmp_path / "meta.toml").write_text(META)
    (tmp_path / "more").write_text("# a comment\nHTTP_PORT='9090'\n")
    (tmp_path / "old.service").write_text(
        '[Service]\nUser=horae\nEnvironment="A=b c" LEASE_SEC=9\nEnvironmentFile=-%s\nLimitNOFILE=4096\n'
        "ExecStart=/usr/bin/horaemeta-server --config=%s\n" % (tmp_path / "more", tmp_path / "meta.toml")
    )
    installed = inspect_daemon(fake_tools, "horaemeta", unit="old.service")
    assert installed.text == META
    assert installed.environment == {"A": "b c", "LEASE_SEC": "9", "HTTP_PORT": "9090"} and installed.unit_variables == set(installed.environment)
    assert (installed.user, installed.limit_nofile, installed.unit) == ("horae", "4096", "old.service")


def test_an_explicit_config_path_is_read_without_a_unit_or_process(fake_tools: dict[str, str], tmp_path: pathlib.Path) -> None:
    (tmp_path / "it's.toml").write_text("a = 1")
    installed = inspect_daemon(fake_tools, config=str(tmp_path / "it's.toml"))
    assert (installed.text, installed.unit, installed.environment) == ("a = 1", "", {})


def test_a_missing_unit_gives_an_empty_result(fake_tools: dict[str, str]) -> None:
    installed = inspect_daemon(fake_tools, unit="none.service")
    assert (installed.text, installed.config) == ("", "")


def test_unexpected_output_raises_value_error() -> None:
    for output in ("", "sudo: a password is required\n", "hostname !!!"):
        with pytest.raises(ValueError):
            parse(output)


def test_shell_warnings_and_greetings_are_ignored() -> None:
    noise = "sh: warning: setlocale: LC_ALL: cannot change locale (de_DE.UTF-8)\nGrüße von host1\n"
    assert parse(noise + "hostname aG9zdDE=\n" + noise).hostname == "host1"
