"""Another project's repository, with its own playbooks and group names, without our ansible.cfg, and with the collection as it is published."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass

import pytest

from lab.inventory import NO_PRIVATE_USERS
from tests.support import playbook
from tests.support.playbook import ROOT

PLAYBOOKS = {
    "check.yml": """
- name: Check a cluster with one data node
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Check the topology
      horaedb.cluster.topology_check:
        members: "{{ groups['tsdb_meta'] }}"
        nodes: "{{ groups['tsdb_data'][:1] }}"
        live: false
      register: checked
    - name: Save the topology
      ansible.builtin.copy:
        content: "{{ checked.topology | to_json }}"
        dest: "{{ playbook_dir }}/topology.json"
        mode: "0600"
""",
    "deploy.yml": """
- name: Deploy the members
  hosts: tsdb_meta
  vars_files: [tsdb.yml]
  roles:
    - horaedb.cluster.horaemeta
    - horaedb.cluster.shard_keeper

- name: Deploy the data nodes
  hosts: tsdb_data
  vars_files: [tsdb.yml]
  roles:
    - horaedb.cluster.meta_proxy
    - horaedb.cluster.horaedb
""",
    "port.yml": """
- name: Admit the hosts
  hosts: tsdb_meta:tsdb_data
  become: true
  vars: {horaedb_cluster_firewall: true}
  vars_files: [tsdb.yml]
  roles: [horaedb.cluster.access]

- name: Change the port
  hosts: tsdb_data
  become: true
  vars_files: [tsdb.yml]
  roles:
    - {role: horaedb.cluster.horaedb, horaedb_http_port: 5555}

- ansible.builtin.import_playbook: horaedb.cluster.site
""",
    "role.yml": """
- name: Run a single role
  hosts: "{{ 'tsdb_meta' if role == 'horaemeta' else 'tsdb_data' }}"
  gather_facts: false
  vars_files: [tsdb.yml]
  tasks:
    - name: Include the role
      ansible.builtin.include_role:
        name: "horaedb.cluster.{{ role }}"
""",
}
VARIABLES = {
    "horaemeta_group": "tsdb_meta",
    "horaedb_group": "tsdb_data",
    "horaemeta_binary": "artifacts/horaemeta-server",
    "horaedb_binary": "artifacts/horaedb-server",
    "horaemeta_default_cluster_node_count": 2,
    **NO_PRIVATE_USERS,
}
# The plays of site.yml use these groups, whatever the roles' variables contain.
OUR_GROUPS = {"horaemeta": {"children": {"tsdb_meta": {}}}, "horaedb": {"children": {"tsdb_data": {}}}}


@dataclass(frozen=True)
class Repository:
    folder: pathlib.Path
    archive: pathlib.Path

    def run(self, name: str, variables: Mapping[str, object] | None = None, *arguments: str) -> playbook.Run:
        inventory = self.folder / "hosts.json"
        return playbook.run(name, inventory, *arguments, variables=variables, environment=_ansible_env(self.folder), cwd=self.folder)

    def molecule(self, files, variables):
        """Run the scenario in these files on the project's hosts, with all variables in its inventory."""
        programs = {name: str(self.folder / VARIABLES[name]) for name in ("horaemeta_binary", "horaedb_binary")}
        hosts = {**json.loads((self.folder / "hosts.json").read_text()), **OUR_GROUPS, "all": {"vars": {**VARIABLES, **programs, **variables}}}
        for name, text in {**files, "test-inventory/hosts.json": json.dumps(hosts)}.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text)
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("MOLECULE_", "ANSIBLE_"))} | _ansible_env(self.folder)
        return subprocess.run(["molecule", "test"], cwd=self.folder, env=environment, capture_output=True, text=True, timeout=600, check=False)


@pytest.fixture(scope="session")
def repository(inventory: pathlib.Path, tmp_path_factory: pytest.TempPathFactory) -> Repository:
    folder = tmp_path_factory.mktemp("foreign")
    (folder / "empty.cfg").touch()
    _galaxy(folder, "build", str(ROOT))
    [archive] = folder.glob("horaedb-cluster-*.tar.gz")
    _galaxy(folder, "install", archive.name, "--offline", "--collections-path", "collections")
    for name, text in PLAYBOOKS.items():
        (folder / name).write_text("---" + text)
    (folder / "tsdb.yml").write_text(json.dumps(VARIABLES))
    (folder / "artifacts").mkdir()
    for daemon, variable in (("horaemeta-server", "HORAE_META_BIN"), ("horaedb-server", "HORAE_DB_BIN")):
        shutil.copy(os.environ.get(variable) or ROOT / "build" / daemon, folder / "artifacts" / daemon)
    (folder / "hosts.json").write_text(json.dumps(_hosts(inventory)))
    (folder / "our_groups.json").write_text(json.dumps(OUR_GROUPS))
    return Repository(folder, archive)


def _ansible_env(folder: pathlib.Path) -> dict[str, str]:
    """Return environment variables that select Ansible's defaults, regardless of the machine and the checkout."""
    return {"ANSIBLE_CONFIG": str(folder / "empty.cfg"), "ANSIBLE_COLLECTIONS_PATH": str(folder / "collections"), "ANSIBLE_REMOTE_USER": "root"}


def _galaxy(folder: pathlib.Path, *arguments: str) -> None:
    process_env = dict(os.environ, **_ansible_env(folder))
    command = ["ansible-galaxy", "collection", *arguments]
    result = subprocess.run(command, cwd=folder, env=process_env, capture_output=True, text=True, timeout=120)
    assert result.returncode == 0, result.stdout + result.stderr


def _hosts(inventory: pathlib.Path) -> dict[str, object]:
    """Return the project's inventory: how to reach the hosts, and its own groups."""
    result = subprocess.run(["ansible-inventory", "-i", str(inventory), "--list"], check=True, capture_output=True, text=True, timeout=60)
    hostvars = json.loads(result.stdout)["_meta"]["hostvars"]

    def group(prefix: str) -> dict[str, object]:
        hosts = {
            host: {name: value for name, value in values.items() if name.startswith("ansible_") and name != "ansible_user"}
            for host, values in hostvars.items()
            if host.startswith(prefix)
        }
        return {"hosts": hosts}

    return {"tsdb_meta": group("keeper"), "tsdb_data": group("store")}
