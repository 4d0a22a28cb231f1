"""Failed starts and their logs, and normal exits."""

from __future__ import annotations

import os
import pathlib
import signal
import subprocess
import time
from dataclasses import dataclass
from typing import Any, Dict, List, Optional

from harness.cluster import UNUSED_ADDRESS, Cluster, to_toml
from harness.web import send_request

from stories.helpers import Results
from stories.markers import duration

SECRET = "s3cret-that-must-not-leak"


@dataclass(frozen=True)
class Outcome:
    """The result of a process. `code` is None if it was still running after `seconds`."""

    code: Optional[int]
    out: str
    err: str
    seconds: float


def run_process(command: List[str], environment: Optional[Dict[str, str]] = None) -> Outcome:
    started = time.monotonic()
    process = subprocess.Popen(
        command,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        env=dict(os.environ, **environment or {}),
    )
    try:
        out, err = process.communicate(timeout=15)
        code: Optional[int] = process.returncode
    except subprocess.TimeoutExpired:
        process.kill()
        out, err = process.communicate()
        code = None
    return Outcome(code, out, err, time.monotonic() - started)


class ConfigRunner:
    """Writes configurations of a data node that differ from a good one in one setting."""

    def __init__(self, context: Any, cluster: Cluster) -> None:
        self._root: pathlib.Path = context.root
        self._binary: str = context.binaries.db
        self._cluster = cluster

    def db(self, text: str, environment: Optional[Dict[str, str]] = None) -> Outcome:
        path = self._root / "try.toml"
        path.write_text(text)
        return run_process([self._binary, "-c", str(path)], environment)

    def config_text(self, **changes: Dict[str, Any]) -> str:
        return to_toml(self._cluster.node_config(0, **changes))

    def config_with_wal(self, table: Dict[str, Any]) -> str:
        return to_toml(dict(self._cluster.node_config(0), **{"analytic.wal": table}))


@duration(40)
def data_nodes(context: Any) -> Results:
    # With a TTL of 60 s no lock gets close to its end. Reacquiring such a lock would end the last node started here, which isn't restarted.
    cluster = context.cluster(members=1, nodes=1, node_count=1, proxy=False, lock_ttl=60).start()
    runner = ConfigRunner(context, cluster)
    free_ports = {"http_port": 0, "grpc_port": 0, "mysql_port": 0, "postgresql_port": 0}
    results: Results = {
        "missing file": run_process([context.binaries.db, "-c", "/nonexistent.toml"]),
        "malformed": runner.db('[node]\naddr = "x\nsecret = "%s"\n' % SECRET),
        "unknown root table": runner.db(runner.config_text() + "\n[cluster_delpoyment]\nx = 1\n"),
        "bad duration": runner.db(runner.config_text(cluster_deployment__meta_client={"lease": "3"})),
        "bad enum": runner.db(runner.config_text(analytic__wal={"type": "local"})),
        "no type": runner.db(runner.config_text().replace('type = "Local"\n', "", 1)),
        "unknown flag": run_process([context.binaries.db, "--frobnicate"]),
        "version": run_process([context.binaries.db, "-V"]),
        "no wal": runner.db(runner.config_text().replace("[analytic.wal]", "[analytic.nothing]").replace('type = "Local"\n', 'kind = "Local"\n', 1)),
        "RocksDB": runner.db(runner.config_with_wal({"type": "RocksDB"})),
        "RocksDB with a key": runner.db(runner.config_with_wal({"type": "RocksDB", "data_dir": "/nowhere"})),
        "no cluster name": runner.db(runner.config_text(cluster_deployment__meta_client={"cluster_name": ""})),
        "unknown cluster": runner.db(runner.config_text(cluster_deployment__meta_client={"cluster_name": "nope"}, server=free_ports)),
        "cluster name by environment": runner.db(runner.config_text(), {"CLUSTER_NAME": "nope"}),
        "no scheme in meta_addr": runner.db(runner.config_text(cluster_deployment__meta_client={"meta_addr": UNUSED_ADDRESS})),
        "meta away": runner.db(runner.config_text(cluster_deployment__meta_client={"meta_addr": "http://" + UNUSED_ADDRESS})),
        "port in use": runner.db(runner.config_text()),
        "bind address by name": runner.db(runner.config_text(server={"bind_addr": "localhost"})),
        "data dir not writable": runner.db(runner.config_text(analytic__wal={"data_dir": "/proc/nothing"})),
        "log of a good start": cluster.nodes[0].log(),
        "effective config": send_request("GET", cluster.db(0) + "/debug/config").text,
    }
    node_with_typos = cluster.node(0, supervised=False, analytic__wal={"data_dirr": "/x"}, server={"deploy_mode": "x"})
    cluster.nodes[0].stop()
    node_with_typos.start()
    cluster.nodes[0] = node_with_typos
    cluster.wait_ready()
    results["typo below the root"] = node_with_typos.is_running()
    started = time.monotonic()
    results["SIGTERM"] = node_with_typos.stop(signal.SIGTERM), time.monotonic() - started
    return results


@duration(15)
def members(context: Any) -> Results:
    cluster = context.cluster(members=1, nodes=0)
    binary, valid_config = context.binaries.meta, cluster.root / "m1" / "horaemeta.toml"
    malformed_config = cluster.root / "bad.toml"
    malformed_config.write_text("[log\n")
    results: Results = {
        "missing file": run_process([binary, "--config", "/nonexistent.toml"]),
        "malformed": run_process([binary, "--config", str(malformed_config)]),
        "version": run_process([binary, "--version"]),
        "topology type": run_process([binary, "--config", str(valid_config)], {"TOPOLOGY_TYPE": "statik"}),
    }
    ignored_settings = {"default-http-port": 1, "node-name": "from-the-file"}
    cluster.members[0] = cluster.member(0, environment={"NODE_NAME": "m1"}, **ignored_settings)
    cluster.start_members()
    results["log"] = cluster.members[0].log()
    results["name"] = send_request("GET", cluster.api(0) + "/api/v1/etcd/member").body["data"]["members"][0]["name"]
    results["announcement"] = send_request("GET", cluster.api(0) + "/debug/simulator")
    return results
