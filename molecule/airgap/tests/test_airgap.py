"""A bundle is built on a machine with a network and installed on a host without one. The tests run in the order of this file."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from lab import environment, recipe
from lab.inventory import NO_PRIVATE_USERS
from tests.support import oci, playbook
from tests.support.cluster import Cluster
from tests.support.inventory import hostvars
from tests.support.playbook import Run
from tests.support.rows import Rows

PATH_IN_IMAGE = "/usr/bin/horaedb-server"
# An address on none of the machine's networks, so that the kernel itself has to report it as unreachable.
EXTERNAL_ADDRESS = "192.0.2.1"


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("bundle")


def build_bundle(inventory: Path, folder: Path) -> Run:
    """Build the bundle with the playbook. HoraeDB comes from an image archive, the wheels from the lab's cache."""
    layout = folder / "layout"
    if not layout.exists():
        program = Path(os.environ.get("HORAE_DB_BIN") or playbook.ROOT / "build" / "horaedb-server")
        image = oci.Layout(layout)
        image.image([oci.layer(oci.member(PATH_IN_IMAGE, program.read_bytes()))])
        image.archive(folder / "horaedb.tar")
    run_env = {
        "XDG_CACHE_HOME": str(folder / "cache"),
        "PIP_NO_INDEX": "1",
        "PIP_FIND_LINKS": str(environment.wheels_path(recipe.default_distro())),
    }
    variables = {
        "horaedb_cluster_bundle": str(folder / "horaedb-bundle.tar"),
        "horaedb_cluster_bundle_python": environment.PYTHONS[recipe.default_distro()],
        "horaedb_binary": "oci-archive:%s" % (folder / "horaedb.tar"),
    }
    return playbook.run("playbooks/bundle.yml", inventory, variables=variables, environment=run_env)


def test_a_bundle_is_built_only_once(inventory: Path, folder: Path) -> None:
    run = build_bundle(inventory, folder)
    assert (run.rc, run.changed) == (0, 1), run.output
    second_run = build_bundle(inventory, folder)
    assert (second_run.rc, second_run.changed) == (0, 0), second_run.output


@pytest.fixture(scope="module")
def offline_host(inventory: Path, folder: Path, on: Callable[[str], Any]) -> Any:
    """The host without a default route. It has the bundle and an inventory that lists only this host."""
    host = on("alone")
    address = hostvars(inventory)["alone"]["ansible_host"]
    local_vars = {"ansible_connection": "local", "ansible_host": address, "ansible_python_interpreter": "/usr/bin/python3"}
    groups = {group: {"hosts": {"alone": {}}} for group in ("horaemeta", "horaedb")}
    (folder / "hosts.json").write_text(json.dumps({"all": {"vars": {**local_vars, **NO_PRIVATE_USERS}, "children": groups}}))
    for name in ("horaedb-bundle.tar", "hosts.json"):
        copy_to_host(inventory, folder / name)
    host.check_output("ip route del default")
    return host


def copy_to_host(inventory: Path, path: Path) -> None:
    host_vars = hostvars(inventory)["alone"]
    options = host_vars["ansible_ssh_common_args"].split()
    target = "%s@%s:/root/" % (host_vars["ansible_user"], host_vars["ansible_host"])
    subprocess.run(["scp", "-q", *options, "-i", host_vars["ansible_ssh_private_key_file"], str(path), target], check=True, timeout=60)


def test_the_host_is_offline(offline_host: Any) -> None:
    """Confirms that the host has no network. Otherwise the tests below would prove nothing."""
    result = offline_host.run("python3 -c 'import socket; socket.create_connection((\"%s\", 80), 3)'", EXTERNAL_ADDRESS)
    assert result.rc != 0 and "Network is unreachable" in result.stderr, result
    assert offline_host.run("getent hosts example.com").rc != 0


def test_three_commands_deploy_a_cluster(offline_host: Any, cluster: Cluster) -> None:
    """The installation downloads nothing: no wheel, role, binary or package."""
    offline_host.check_output("tar -xf horaedb-bundle.tar")
    offline_host.check_output("horaedb-bundle/install.sh")
    first_run = deploy(offline_host)
    assert first_run.rc == 0, first_run.stdout + first_run.stderr
    cluster.assert_whole()
    rows = Rows(cluster)
    rows.write()
    rows.assert_kept()


def test_a_second_run_changes_nothing(offline_host: Any) -> None:
    second_run = deploy(offline_host)
    assert second_run.rc == 0 and "changed=0" in second_run.stdout, second_run.stdout


def deploy(offline_host: Any) -> Any:
    return offline_host.run("cd horaedb-bundle && venv/bin/ansible-playbook -i /root/hosts.json -e @artifacts.yml horaedb.cluster.site")
