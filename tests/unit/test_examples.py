"""The examples in the README and the docs work as written. The standalone scenario runs the commands that need hosts."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
import sys

import pytest
import yaml
from ansible.cli.playbook import PlaybookCLI
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import argument_specs, inventory_rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS

from tests.support import certificate, manual
from tests.support.playbook import ROOT

INSTALL_FILES = [block for block in manual.blocks() if block.page == "install.md" and block.file]
VARIABLES = [block for block in manual.blocks("yaml") if block not in INSTALL_FILES and not block.text.startswith(("plugin:", "- "))]
COMMANDS = [shlex.split(line) for block in manual.blocks("sh") for line in block.text.splitlines() if re.match(r"\S*ansible-playbook ", line)]
INSTALLATIONS = [block for block in manual.blocks("sh") if "ansible-galaxy" in block.text]
# Names of tables, metrics and modules that look like variables.
OTHER_NAMES = re.compile(r"horaedb_(crash_\w+|cluster|cluster_|cluster_smoke\w*|shard_keeper_\w*|data_keeper_(flush_failed|protected|missing_files))$|horaemeta_leader$")


class Folder:
    """The operator's folder of docs/install.md, with the files that other pages refer to."""

    def __init__(self, path):
        self.path = path
        tls = certificate.variables()
        files = {block.file: block.text for block in INSTALL_FILES}
        files.update({"tls/db.crt": tls["horaedb_tls_certificate"], "tls/db.key": tls["horaedb_tls_key"], "program": "#!/bin/sh\n"})
        files.update({"hooks/%s.yml" % name: "- ansible.builtin.debug:\n" for name in ("drain", "undrain", "page")})
        for name, text in {**files, ".horaedb-vault-password": "secret"}.items():
            self.write(name, text)

    def write(self, name, text):
        (self.path / name).parent.mkdir(parents=True, exist_ok=True)
        (self.path / name).write_text(text)

    def run(self, *command):
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "XDG_"))}
        environment.update(HOME=str(self.path), ANSIBLE_COLLECTIONS_PATH=str(ROOT / ".collections"))
        environment["PATH"] = os.path.dirname(sys.executable) + os.pathsep + environment["PATH"]
        result = subprocess.run(command, cwd=self.path, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=240, check=False)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def validate(self):
        """Run validate.yml with local programs, because the test downloads nothing."""
        return self.run("ansible-playbook", "horaedb.cluster.validate", "-e", "horaemeta_binary=program horaedb_binary=program")


@pytest.fixture
def folder(tmp_path):
    return Folder(tmp_path)


@pytest.mark.parametrize("block", INSTALLATIONS, ids=str)
def test_the_collection_is_installed_from_a_clone(folder, block):
    """ansible-galaxy must not read the clone's ansible.cfg, or it tries to install the collection over the clone."""
    for name in ("ansible.cfg", "galaxy.yml", "README.md", "meta/runtime.yml", "inventories/cluster/hosts.yml"):
        folder.write("clone/" + name, (ROOT / name).read_text())
    shutil.copytree(ROOT / ".collections", folder.path / "clone/.collections", symlinks=True)
    prepare = "unset ANSIBLE_COLLECTIONS_PATH; rm ansible.cfg; cd clone; git init; git add .; git -c user.name=a -c user.email=a@example.com commit -m a"
    commands = [line for line in block.text.splitlines() if not line.startswith(("python3 ", "pip ", "editor ", "ansible-playbook "))]
    folder.run("bash", "-ec", "\n".join([prepare, *commands]))
    assert (folder.path / ".ansible/collections/ansible_collections/horaedb/cluster/MANIFEST.json").exists()


def test_the_example_inventory_is_valid_with_its_vault(folder):
    [encrypt] = [block for block in manual.blocks("sh") if "ansible-vault" in block.text]
    folder.run("bash", "-ec", encrypt.text)
    assert (folder.path / "inventory/group_vars/all/vault.yml").read_text().startswith("$ANSIBLE_VAULT")
    assert "12 shards" in folder.validate()


@pytest.mark.parametrize("block", VARIABLES, ids=str)
def test_example_variables_are_valid_in_the_example_inventory(folder, block):
    assert isinstance(yaml.safe_load(block.text), dict)
    folder.write("inventory/group_vars/all/zz.yml", block.text)
    if "_binary" in block.text:
        assert "SUCCESS" in folder.run("ansible", "meta1", "-m", "horaedb.cluster.topology_check", "-a", "live=false variables=true")
    else:
        assert "is valid" in folder.validate()


def test_the_playbooks_in_the_commands_load(folder):
    names = {name for command in COMMANDS for name in parse(command).args}
    assert len(names) > 20
    assert folder.run("ansible-playbook", "--syntax-check", "cluster.yml", *sorted(names)).count("playbook: ") == len(names) + 1


def parse(command):
    cli = PlaybookCLI(command)
    cli.init_parser()
    return cli.parser.parse_args(command[1:])


@pytest.mark.parametrize("command", COMMANDS, ids=shlex.join)
def test_the_options_of_a_command_are_valid(command):
    options = parse(command)
    assert options.subset is None or options.subset + ":" in next(block.text for block in INSTALL_FILES if block.file == "inventory/hosts.yml")
    for text in [text for text in options.extra_vars if not text.startswith("@")]:
        for name, value in (yaml.safe_load(text) if text.startswith("{") else dict([text.split("=", 1)])).items():
            assert argument_specs.option_findings("", name, INPUTS[name], {"db1": value}) == []


def test_all_commands_are_valid_shell():
    subprocess.run(["bash", "-n"], input="".join(block.text for block in manual.blocks("sh")), text=True, check=True)


@pytest.mark.parametrize("page", [page for page in manual.PAGES if page.name not in ("rules.md", "inputs.md", "CONTRIBUTING.md")], ids=lambda page: page.name)
def test_every_variable_in_a_page_exists(page):
    names = set(re.findall(r"\b(?:horaedb|horaemeta|meta_proxy|shard_keeper)_\w*[a-z]\b", page.read_text(encoding="utf-8")))
    assert {name for name in names - inventory_rules.known_variables() if not OTHER_NAMES.match(name)} == set()
