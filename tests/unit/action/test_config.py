"""The modules config_check and config_adopt and the playbook adopt.yml, run through Ansible on this machine."""

from __future__ import annotations

import pathlib
import subprocess
import sys

import pytest

from tests.unit.action.playbook_runner import ROOT, ansible
from tests.unit.plugin_utils.adopt.test_variables import DB, META


def run_with_inventory(folder: pathlib.Path, tool: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    (folder / "hosts.yml").write_text(
        "horaemeta: {hosts: {m1: }}\nhoraedb: {hosts: {d1: }}\n"
        "all: {vars: {ansible_connection: local, ansible_python_interpreter: %s}}\n" % sys.executable
    )
    return ansible(folder, tool, "-i", "hosts.yml", *arguments)


def run_config_check(folder: pathlib.Path, arguments: str) -> subprocess.CompletedProcess[str]:
    return run_with_inventory(folder, "adhoc", "d1", "-vvv", "--check", "-m", "horaedb.cluster.config_check", "-a", arguments)


def test_a_file_with_mistakes_is_refused_and_shows_no_secret(tmp_path: pathlib.Path) -> None:
    (tmp_path / "db.toml").write_text(DB)
    run = run_config_check(tmp_path, "daemon=horaedb path=%s/db.toml" % tmp_path)
    assert run.returncode != 0
    assert "[settings.unknown] %s/db.toml:7: server.deploy_mode " % tmp_path in run.stdout
    assert "canary" not in run.stdout + run.stderr
    assert "Traceback" not in run.stdout + run.stderr
    assert (tmp_path / "db.toml").read_text() == DB


def test_a_valid_file_passes_and_refuse_false_only_reports_errors(tmp_path: pathlib.Path) -> None:
    (tmp_path / "db.toml").write_text(DB.replace('deploy_mode = "Cluster"\n', ""))
    (tmp_path / "meta.toml").write_text(META)
    assert run_config_check(tmp_path, "daemon=horaedb path=%s/db.toml" % tmp_path).returncode == 0
    run = run_config_check(tmp_path, "daemon=horaemeta refuse=false path=%s/meta.toml" % tmp_path)
    assert run.returncode == 0, run.stdout
    assert "default-http-port" in run.stdout


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ("daemon=horaedb path=/nowhere/db.toml", "/nowhere/db.toml: It can't be read:"),
        ("daemon=horaedb content='a = '", "content: "),
        ("daemon=horaedb content='' version=newest", "version is 'newest'"),
        ("daemon=horaedb", "one of the following is required: path, content"),
    ],
)
def test_unreadable_input_or_invalid_options_get_a_clear_error(tmp_path: pathlib.Path, arguments: str, message: str) -> None:
    run = run_config_check(tmp_path, arguments)
    assert run.returncode != 0
    assert message in run.stdout + run.stderr, run.stdout + run.stderr
    # Match the full phrase: Ansible 2.19 and later also use the word "Traceback" to show where a task failed.
    assert "Traceback (most recent call last)" not in run.stdout + run.stderr


def test_adopt_prints_the_variables_and_changes_nothing(tmp_path: pathlib.Path) -> None:
    (tmp_path / "db.toml").write_text(DB)
    (tmp_path / "meta.toml").write_text(META)
    paths = "horaedb_adopt_config=%s/db.toml horaemeta_adopt_config=%s/meta.toml" % (tmp_path, tmp_path)
    run = run_with_inventory(tmp_path, "playbook", str(ROOT / "playbooks" / "adopt.yml"), "-e", paths)
    assert run.returncode == 0, run.stdout + run.stderr
    for words in (
        "horaemeta_default_cluster_node_count: 1",
        "horaedb_meta_endpoint: http://192.0.2.99:2379",
        "{{ vault_horaedb_analytic_storage_object_store_key_secret }}",
        "[settings.unknown] %s/db.toml:7: server.deploy_mode" % tmp_path,
        "[settings.unknown] %s/meta.toml:4: default-http-port" % tmp_path,
    ):
        assert words in run.stdout, run.stdout
    assert "canary" not in run.stdout
    assert run.stdout.count("changed=0") == 2
    assert (
        "canary-secret"
        in run_with_inventory(tmp_path, "playbook", str(ROOT / "playbooks" / "adopt.yml"), "-e", paths + " horaedb_cluster_adopt_secrets=true").stdout
    )


def test_adopt_names_the_missing_file_and_the_variables_to_set(tmp_path: pathlib.Path) -> None:
    run = run_with_inventory(tmp_path, "adhoc", "d1", "-m", "horaedb.cluster.config_adopt", "-a", "daemon=horaedb config=/nowhere/x.toml")
    assert run.returncode != 0
    assert all(word in run.stdout for word in ("/nowhere/x.toml", "horaedb_adopt_config=", "horaedb_adopt_unit="))
