"""`make demo`: it names the kind of its daemons, matches the sample inventory, and works behind a proxy."""

from __future__ import annotations

import http.server
import pathlib
import shlex
import subprocess
import sys
import threading

import pytest
import yaml
from yamllint.config import YamlLintConfig

from lab import demo, environment
from lab.console import LabError


def test_the_demo_prints_the_kind_of_daemons_and_a_query_command() -> None:
    assert "SIMULATORS" in demo.kind_banner(True)
    assert "REAL BINARIES" in demo.kind_banner(False)
    words = shlex.split(demo.query_command("192.0.2.1", "SELECT 'it''s'"))
    assert words[-1] == "http://192.0.2.1:5440/sql"
    assert "content-type: application/json" in words
    assert words[words.index("-d") + 1] == '{"query": "SELECT \'it\'\'s\'"}'


def test_the_linters_ignore_the_inventory_of_the_demo() -> None:
    """Its lines are too long, so `make test` would fail after `make demo`. ansible-lint reads the same file."""
    assert YamlLintConfig(file=str(demo.ROOT / ".yamllint")).is_file_ignored(str(demo.INVENTORY.relative_to(demo.ROOT)))


def test_the_demo_has_the_images_and_the_firewall_of_the_sample_inventory() -> None:
    sample = yaml.safe_load((demo.ROOT / "inventories/cluster/group_vars/all/main.yml").read_text())
    images = {name: sample[name].replace("docker://", "docker://docker.io/") for name in ("horaemeta_binary", "horaedb_binary")}
    assert demo.image_variables(demo.UPSTREAM) == images
    assert yaml.safe_load((demo.INVENTORY.parent / "group_vars/all.yml").read_text())["horaedb_cluster_firewall"] == sample["horaedb_cluster_firewall"]


@pytest.mark.parametrize(("prefix", "is_verified"), [("127.0.0.1:5000/apache", False), ("localhost", False), ("localhost.example.com/apache", True)])
def test_the_demo_requires_tls_from_registries_on_other_machines(prefix: str, is_verified: bool) -> None:
    assert demo.image_variables(prefix).get("horaedb_cluster_registry_tls_verify", True) is is_verified


def test_the_demo_does_not_switch_between_simulators_and_real_daemons(tmp_path: pathlib.Path) -> None:
    record = tmp_path / "daemons"
    demo.refuse_other_daemons(record, "real daemons")
    record.write_text("simulators")
    demo.refuse_other_daemons(record, "simulators")
    with pytest.raises(LabError, match="lab down demo"):
        demo.refuse_other_daemons(record, "real daemons")


class SimulatorsPage(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"simulator": true}')


def test_the_demo_bypasses_the_proxy_for_its_hosts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise the demo's last step and the printed query fail behind a proxy."""
    monkeypatch.delenv("no_proxy", raising=False)
    monkeypatch.delenv("http_proxy", raising=False)
    assert "--noproxy" not in demo.query_command("192.0.2.1", "SHOW TABLES")
    # Nothing listens on this port.
    monkeypatch.setenv("http_proxy", "http://127.0.0.1:9")
    assert "--noproxy '*' " in demo.query_command("192.0.2.1", "SHOW TABLES")
    with http.server.HTTPServer(("127.0.0.1", 0), SimulatorsPage) as server:
        monkeypatch.setattr(demo, "HTTP_PORT", server.server_port)
        threading.Thread(target=server.handle_request, daemon=True).start()
        assert demo._is_simulator("127.0.0.1")


@pytest.mark.parametrize(("name", "locale"), [("LC_ALL", "C"), ("LANG", "xx_XX.UTF-8")])
def test_ansible_starts_with_any_locale(monkeypatch: pytest.MonkeyPatch, name: str, locale: str) -> None:
    """ssh may pass on a locale that this machine doesn't have, which would stop the demo at its first playbook."""
    monkeypatch.delenv("LC_ALL", raising=False)
    monkeypatch.setenv(name, locale)
    subprocess.run([sys.executable, "-c", "import ansible.cli"], env=environment.variables(pathlib.Path(sys.executable).parent), check=True)
