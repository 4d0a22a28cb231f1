"""A real single-member etcd on loopback, to test the records that the collection keeps in the cluster's etcd."""

from __future__ import annotations

import contextlib
import pathlib
import shutil
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology

from tests.support.brokers import free_port
from tests.unit.helpers.cluster_world import MEMBER


@contextlib.contextmanager
def etcd(folder: pathlib.Path) -> Iterator[int]:
    """Run etcd and yield its client port."""
    program = shutil.which("etcd")
    assert program, "the unit tests need etcd on PATH: run them with `make unit` or `python3 -m lab tool`"
    client, peer = free_port(), free_port()
    urls = ["http://127.0.0.1:%d" % port for port in (client, peer)]
    command = [program, "--data-dir", str(folder / "etcd"), "--listen-client-urls", urls[0], "--advertise-client-urls", urls[0]]
    command += ["--listen-peer-urls", urls[1], "--initial-advertise-peer-urls", urls[1], "--initial-cluster", "default=" + urls[1]]
    with (folder / "etcd.log").open("wb") as log:
        process = subprocess.Popen(command, stdout=log, stderr=subprocess.STDOUT)
        try:
            _wait(urls[0] + "/health", process)
            yield client
        finally:
            process.kill()
            process.wait()


def topology(*client_ports: int) -> Topology:
    """Return a topology with one member per etcd client port. The members' other fields are placeholders."""
    members = tuple(replace(MEMBER, host="meta%d" % number, client_port=port) for number, port in enumerate(client_ports, 1))
    return Topology("defaultCluster", "static", 8, 1, "/horaedb", "proxy", 12379, members, ())


def _wait(url: str, process: subprocess.Popen[bytes]) -> None:
    deadline = time.monotonic() + 30
    while True:
        assert process.poll() is None, "etcd has ended"
        with contextlib.suppress(OSError), urllib.request.urlopen(url, timeout=1) as answer:
            if b'"true"' in answer.read():
                return
        assert time.monotonic() < deadline, "etcd isn't healthy after 30 s"
        time.sleep(0.05)
