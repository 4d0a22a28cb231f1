"""The modules config_check and config_adopt and the playbook adopt.yml, run through Ansible on this machine."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys

import pytest

from tests.unit.plugin_utils.adopt.test_variables import DB, META

ROOT = pathlib.Path(__file__).resolve().parents[3]


def ansible(folder: pathlib.Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    (folder / "ansible.cfg").write_text("[defaults]\n")
    (folder / "hosts.yml").write_text(
        "horaemeta: {hosts: {m1: }}\nhoraedb: {hosts: {d1: }}\n"
        "all: {vars: {ansible_connection: local, ansible_python_interpreter: %s}}\n" % sys.executable
    )
    return subprocess.run(
        [sys.executable, "-m", "ansible", arguments[0], "-i", "hosts.yml", *arguments[1:]],
        cwd=folder,
        env={
            **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".collections"),
            "ANSIBLE_LOCAL_TEMP": str(folder / "local"),
            "ANSIBLE_REMOTE_TEMP": str(folder / "remote"),
            "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
        },
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


def check(folder: pathlib.Path, arguments: str) -> subprocess.CompletedProcess[str]:
    return ansible(folder, "adhoc", "d1", "-vvv", "--check", "-m", "horaedb.cluster.config_check", "-a", arguments)


def test_a_file_with_mistakes_is_refused_and_shows_no_secret(tmp_path: pathlib.Path) -> None:
    (tmp_path / "db.toml").write_text(DB)
    run = check(tmp_path, "daemon=horaedb path=%s/db.toml" % tmp_path)
    assert run.returncode != 0
    assert "[settings.unknown] %s/db.toml:7: server.deploy_mode " % tmp_path in run.stdout
    assert "canary" not in run.stdout + run.stderr
    assert "Traceback" not in run.stdout + run.stderr
    assert (tmp_path / "db.toml").read_text() == DB


def test_a_valid_file_passes_and_refuse_false_only_reports_errors(tmp_path: pathlib.Path) -> None:
    (tmp_path / "db.toml").write_text(DB.replace('deploy_mode = "Cluster"\n', ""))
    (tmp_path / "meta.toml").write_text(META)
    assert check(tmp_path, "daemon=horaedb path=%s/db.toml" % tmp_path).returncode == 0
    run = check(tmp_path, "daemon=horaemeta refuse=false path=%s/meta.toml" % tmp_path)
    assert run.returncode == 0, run.stdout
    assert "default-http-port" in run.stdout


@pytest.mark.parametrize(
    ("arguments", "sentence"),
    [
        ("daemon=horaedb path=/nowhere/db.toml", "/nowhere/db.toml: It can't be read:"),
        ("daemon=horaedb content='a = '", "content: "),
        ("daemon=horaedb content='' version=newest", "version is 'newest'"),
        ("daemon=horaedb", "one of the following is required: path, content"),
    ],
)
def test_unreadable_input_or_invalid_options_get_a_clear_error(tmp_path: pathlib.Path, arguments: str, sentence: str) -> None:
    run = check(tmp_path, arguments)
    assert run.returncode != 0
    assert sentence in run.stdout + run.stderr, run.stdout + run.stderr
    # Match the full phrase: Ansible 2.19 and later also use the word "Traceback" to show where a task failed.
    assert "Traceback (most recent call last)" not in run.stdout + run.stderr


def test_adopt_prints_the_variables_and_changes_nothing(tmp_path: pathlib.Path) -> None:
    (tmp_path / "db.toml").write_text(DB)
    (tmp_path / "meta.toml").write_text(META)
    paths = "horaedb_adopt_config=%s/db.toml horaemeta_adopt_config=%s/meta.toml" % (tmp_path, tmp_path)
    run = ansible(tmp_path, "playbook", str(ROOT / "playbooks" / "adopt.yml"), "-e", paths)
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
        in ansible(tmp_path, "playbook", str(ROOT / "playbooks" / "adopt.yml"), "-e", paths + " horaedb_cluster_adopt_secrets=true").stdout
    )


def test_adopt_names_the_missing_file_and_the_variables_to_set(tmp_path: pathlib.Path) -> None:
    run = ansible(tmp_path, "adhoc", "d1", "-m", "horaedb.cluster.config_adopt", "-a", "daemon=horaedb config=/nowhere/x.toml")
    assert run.returncode != 0
    assert all(word in run.stdout for word in ("/nowhere/x.toml", "horaedb_adopt_config=", "horaedb_adopt_unit="))
