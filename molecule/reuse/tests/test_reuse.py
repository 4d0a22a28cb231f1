"""The published collection in another project. The tests run in the order of this file: fresh hosts, then deployed ones."""

from __future__ import annotations

import json
import re
import tarfile
from collections.abc import Callable
from typing import Any

import pytest

from tests.support import fingerprint, manual
from tests.support.cluster import Cluster, Ported, until
from tests.support.load import Writer
from tests.support.playbook import ROOT
from tests.support.rows import Rows
from tests.support.services import process

KEEPERS = ("keeper1", "keeper2", "keeper3")
STORES = ("store1", "store2")
DAEMONS = {**dict.fromkeys(KEEPERS, ("horaemeta", "horaedb-shard-keeper")), **dict.fromkeys(STORES, ("horaedb-meta-proxy", "horaedb"))}
WITH_VARIABLES = ("--inventory", "our_groups.json", "--extra-vars", "@tsdb.yml")


@pytest.fixture(scope="module")
def user_cluster(repository: Any) -> Cluster:
    return Cluster.of(repository.folder / "hosts.json", "tsdb_meta", "tsdb_data")


def test_the_archive_contains_only_files_for_operators(repository: Any) -> None:
    """build_ignore in galaxy.yml excludes every folder for developers, and none that operators need."""
    with tarfile.open(repository.archive) as archive:
        members = archive.getmembers()
    top_level_names = {member.name.split("/")[0] for member in members}
    assert top_level_names <= {
        "CHANGELOG.rst",
        "CODE_OF_CONDUCT.md",
        "CONTRIBUTING.md",
        "FILES.json",
        "LICENSE",
        "LICENSES",
        "MANIFEST.json",
        "README.md",
        "REUSE.toml",
        "SECURITY.md",
        "ansible.cfg",
        "bindep.txt",
        "changelogs",
        "docs",
        "inventories",
        "meta",
        "playbooks",
        "plugins",
        "requirements.txt",
        "roles",
        "site.yml",
    }
    assert {"playbooks", "plugins", "roles", "meta", "docs"} <= top_level_names
    assert [member.name for member in members if member.issym() or member.islnk() or "__pycache__" in member.name] == []
    assert "inventories/lab" not in {member.name for member in members}


def test_topology_check_works_in_a_custom_playbook(repository: Any, user_cluster: Cluster) -> None:
    """topology_check uses the given hosts instead of our group names, and needs no connection to them."""
    run = repository.run("check.yml", {"horaemeta_default_cluster_node_count": 1})
    assert run.rc == 0, run.output
    topology = json.loads((repository.folder / "topology.json").read_text())
    assert [member["address"] for member in topology["members"]] == list(user_cluster.members.values())
    assert [node["address"] for node in topology["nodes"]] == [user_cluster.nodes["store1"]]
    refused = repository.run("check.yml", {"horaemeta_default_cluster_node_count": 5})
    assert refused.rc != 0, refused.output
    assert "count.static" in refused.output


@pytest.fixture(scope="module")
def fresh(on: Callable[[str], Any]) -> fingerprint.Fingerprint:
    return fingerprint.take({host: on(host) for host in DAEMONS})


@pytest.mark.usefixtures("fresh")
@pytest.mark.parametrize("role", ["horaemeta", "meta_proxy", "horaedb"])
def test_a_role_alone_refuses_a_wrong_node_count(repository: Any, role: str) -> None:
    """A role must not rely on the checks in site.yml: a node or the whole cluster would get no shards."""
    run = repository.run("role.yml", {"role": role, "horaemeta_default_cluster_node_count": 3})
    assert run.rc != 0, run.output
    assert "count.static" in run.output and "horaemeta_default_cluster_node_count to 2" in run.output, run.output


def test_refused_runs_have_changed_nothing(on: Callable[[str], Any], fresh: fingerprint.Fingerprint) -> None:
    assert fingerprint.differences(fresh, fingerprint.take({host: on(host) for host in DAEMONS})) == []


def test_a_custom_playbook_deploys_a_cluster(repository: Any, user_cluster: Cluster) -> None:
    """The roles need neither site.yml, our ansible.cfg nor our group names."""
    run = repository.run("deploy.yml")
    assert run.rc == 0, run.output
    # The roles alone don't wait until the cluster is healthy.
    until(user_cluster.problem, 30)
    rows = Rows(user_cluster)
    rows.write()
    rows.assert_kept()


def test_a_second_run_of_the_custom_playbook_changes_nothing(repository: Any) -> None:
    run = repository.run("deploy.yml")
    assert (run.rc, run.changed) == (0, 0), run.output


def test_site_from_the_installed_collection_finds_nothing_to_do(repository: Any, user_cluster: Cluster, on: Callable[[str], Any]) -> None:
    """site.yml runs by its collection name, and deploys the same cluster as the roles alone."""
    before = {(host, name): process(on(host), name) for host, names in DAEMONS.items() for name in names}
    with pytest.raises(KeyError):
        user_cluster.record()
    site = ("horaedb.cluster.site", None, *WITH_VARIABLES)
    run = repository.run(*site)
    assert run.rc == 0, run.output
    assert run.changed == 1, "expected one change, the new record:\n" + run.output
    assert {key: process(on(key[0]), key[1]) for key in before} == before
    user_cluster.assert_whole()
    second_run = repository.run(*site)
    assert (second_run.rc, second_run.changed) == (0, 0), second_run.output


def test_the_playbooks_in_the_readmes_of_the_roles_run(repository, user_cluster):
    readmes = sorted(ROOT.glob("roles/*/README.md"))
    for readme in readmes:
        (repository.folder / "example.yml").write_text(re.search(r"```yaml\n(.*?)```", readme.read_text(), re.DOTALL)[1])
        run = repository.run("example.yml", None, *WITH_VARIABLES)
        assert run.rc == 0 and run.recap, (readme, run.output)
    assert readmes
    user_cluster.assert_whole()


def test_a_playbook_with_sudo_rolls_a_port_that_site_then_needs(repository, user_cluster):
    """`become` and all variables are only in the user's plays."""
    with Writer(Ported(user_cluster.members, user_cluster.nodes, other_http_port=5555)) as writer:
        run = repository.run("port.yml", None, "--user", "ops")
        assert run.rc == 0 and "Success: " in run.output, run.output
    assert writer.assert_kept()
    second_run = repository.run("port.yml", None, "--user", "ops")
    assert (second_run.rc, second_run.changed) == (0, 0), second_run.output
    refused = repository.run("horaedb.cluster.site", None, *WITH_VARIABLES)
    assert refused.rc != 0 and "this run lacks them: horaedb_cluster_firewall, horaedb_http_port." in refused.output, refused.output


def test_the_wrapper_role_of_the_manual_passes_its_molecule_scenario(repository, on):
    files = {block.file: block.text for block in manual.blocks("yaml") if block.file.startswith(("./roles/", "./molecule/"))}
    result = repository.molecule(files, {"horaedb_http_port": 5555, "horaedb_cluster_firewall": True})
    assert result.returncode == 0, result.stdout + result.stderr
    assert on("store1").check_output("systemctl show --value --property=LimitNOFILE horaedb") == "131072"
