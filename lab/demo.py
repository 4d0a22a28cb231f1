"""`make demo`: six hosts with a complete cluster, its status, and a query to paste."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Mapping, Sequence
from pathlib import Path

from lab import binaries, environment, hosts, packages, recipe
from lab.console import LabError, announce
from lab.model import Host, Lab
from lab.paths import ROOT

LAB = Lab("demo")
MEMBERS = tuple(Host(f"meta{number}", ("horaemeta",)) for number in (1, 2, 3))
NODES = tuple(Host(f"db{number}", ("horaedb",)) for number in (1, 2, 3))
INVENTORY = ROOT / "inventories" / "lab" / "hosts.yml"
UPSTREAM, TAG = "docker.io/apache", "v2.1.0"
HTTP_PORT = 5440
QUERY_TIMEOUT = 30
BANNER_LINE = "=" * 100
# The hosts of a lab can't be reached through a proxy.
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def kind_banner(simulators: bool) -> str:
    if simulators:
        text = (
            "SIMULATORS of HoraeMeta and HoraeDB run in this demo, over a real etcd: HoraeDB publishes no binaries.\n"
            f"To run the real ones from upstream's images: python3 -m lab down demo && make demo IMAGES={UPSTREAM}"
        )
    else:
        text = "REAL BINARIES run in this demo."
    return f"{BANNER_LINE}\n{text}\n{BANNER_LINE}"


def query_command(address: str, statement: str) -> str:
    body = json.dumps({"query": statement})
    directly = "--noproxy '*' " if os.environ.get("http_proxy") else ""
    return f"curl -s {directly}-H 'content-type: application/json' -d {shlex.quote(body)} http://{address}:{HTTP_PORT}/sql"


def _is_simulator(address: str) -> bool:
    """Check the running process, not the installed file, because the process answers the queries."""
    try:
        with OPENER.open(f"http://{address}:{HTTP_PORT}/debug/simulator", timeout=QUERY_TIMEOUT) as answer:
            return bool(json.load(answer).get("simulator"))
    except urllib.error.HTTPError as error:
        if error.code == 404:
            return False
        raise LabError(f"the data node at {address} answers /debug/simulator with HTTP {error.code}") from error
    except OSError as error:
        raise LabError(f"the data node at {address} does not answer: {error}") from error


def image_variables(prefix: str) -> dict[str, object]:
    """Return the variables for the images below `prefix`. As in docker, a registry on this machine needs no TLS."""
    variables: dict[str, object] = {f"{daemon}_binary": f"docker://{prefix.rstrip('/')}/{daemon}-server:{TAG}" for daemon in ("horaemeta", "horaedb")}
    if re.match(r"(localhost|127\.0\.0\.1)([:/]|$)", prefix):
        variables["horaedb_cluster_registry_tls_verify"] = False
    return variables


def refuse_other_daemons(record: Path, kind: str) -> None:
    """Refuse to switch a deployed demo between simulators and real daemons, which can't read each other's data."""
    if record.exists() and record.read_text(encoding="utf-8") != kind:
        raise LabError(f"the demo was deployed with {record.read_text(encoding='utf-8')}; remove it first: python3 -m lab down demo")


def _play(playbook: Path, bin_folder: Path, variables: Mapping[str, str], options: Sequence[str] = ()) -> None:
    command = [str(bin_folder / "ansible-playbook"), "-i", str(INVENTORY.parent), str(playbook), *options]
    announce(f"\n$ ansible-playbook -i {INVENTORY.parent.relative_to(ROOT)} {playbook.relative_to(ROOT)} {shlex.join(options)}".rstrip())
    result = subprocess.run(command, cwd=ROOT, env=variables, check=False)
    if result.returncode != 0:
        raise LabError(f"{playbook.relative_to(ROOT)} failed; the hosts are still there: `python3 -m lab list`, and the same command resumes from here")


def run(images: str | None = None) -> None:
    started = time.monotonic()
    bin_folder = environment.ensure("demo", (environment.VENV, environment.ENGINE))
    if images and shutil.which("skopeo") is None:
        packages.install({"skopeo": "the collection pulls images with it"})
    binary_paths = {} if images else binaries.ensure(str(bin_folder / "python"))
    record, kind = LAB.folder / "daemons", "real daemons" if images or binary_paths else "simulators"
    refuse_other_daemons(record, kind)
    hosts.up(LAB, [*MEMBERS, *NODES], recipe.default_distro(), INVENTORY)
    variables = {**environment.variables(bin_folder), **binary_paths}
    _play(ROOT / "site.yml", bin_folder, variables, ["-e", json.dumps(image_variables(images))] if images else [])
    record.write_text(kind, encoding="utf-8")
    _play(ROOT / "playbooks" / "status.yml", bin_folder, variables)
    address = hosts.find(LAB, NODES[0].name).address
    announce("\n" + kind_banner(_is_simulator(address)))
    announce(f"\nReady after {time.monotonic() - started:.0f} s. Try this query:\n")
    announce("  " + query_command(address, "SELECT * FROM horaedb_cluster_smoke LIMIT 5"))
    announce("\nA shell on a host: python3 -m lab ssh demo db1      Remove everything: make clean, or only the hosts: python3 -m lab down demo")
