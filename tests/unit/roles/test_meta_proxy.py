"""The proxy's configuration, and the script that reloads it."""

from __future__ import annotations

import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
from collections.abc import Sequence

import pytest
from jinja2 import Environment

from tests.unit.helpers.model_inventory import good

TEMPLATES = pathlib.Path(__file__).resolve().parents[3] / "roles" / "meta_proxy" / "templates"
# Each call of `sleep` activates the next state of the names. After the last state, it ends the loop and the proxy.
PROGRAMS = {
    "getent": '''for address in $(sed -n "s/^$2=//p" current); do echo "$address  STREAM $2"; echo "$address  DGRAM"; done''',
    "sleep": '''until [ -e started ]; do /bin/sleep 0.01; done
[ -s states ] || { touch finished; exit 1; }; head -n 1 states | tr ' ' '\\n' >current; sed -i 1d states''',
}
PROXY = """
import os, signal, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR2])
open("started", "w").close()
while not os.path.exists("finished"):
    time.sleep(0.01)
print("signalled" if signal.sigpending() else "untouched")
"""


def render(template: str, names: Sequence[str] = ()) -> str:
    environment = Environment(trim_blocks=True, keep_trailing_newline=True)
    environment.filters.update(from_json=json.loads, quote=shlex.quote, bool=bool)
    topology = json.dumps(good().to_dict())
    variables = {"meta_proxy_port": 12379, "__meta_proxy_names": names, "__meta_proxy_metrics_ports": [12391], "lookup": lambda *_terms: topology}
    return environment.from_string((TEMPLATES / template).read_text()).render(variables, meta_proxy_check_writes=True)


def test_each_section_has_a_unique_name() -> None:
    """haproxy 3.3 and later refuse a frontend and a backend of the same name."""
    names = re.findall(r"^(?:frontend|backend|listen) (\S+)", render("haproxy.cfg.j2"), re.MULTILINE)
    assert names and len(names) == len(set(names))


@pytest.mark.parametrize("line", ["init-addr libc,none", "master-worker", "hard-stop-after"])
def test_only_a_proxy_with_names_tolerates_missing_addresses_and_reloads(line: str) -> None:
    assert line in render("haproxy.cfg.j2", ["meta1"]) and line not in render("haproxy.cfg.j2")


@pytest.mark.parametrize(
    ("states", "reloads"),
    [
        pytest.param(["a=192.0.2.1 b=192.0.2.2"] * 3, [], id="no change"),
        pytest.param(["a=192.0.2.1 a=192.0.2.2", "a=192.0.2.2 a=192.0.2.1"], [], id="another order"),
        pytest.param(["a=192.0.2.1 b=192.0.2.2", "a=192.0.2.1", "", "a=192.0.2.1 b=192.0.2.2"], [], id="an outage of DNS"),
        pytest.param(["a=192.0.2.1", "a=192.0.2.11", "a=192.0.2.11", "a=192.0.2.1"], ["192.0.2.11 a", "192.0.2.1 a"], id="a new address, and back"),
        pytest.param(["", "", "b=192.0.2.2"], ["192.0.2.2 b"], id="no name resolves at the start"),
    ],
)
def test_the_proxy_is_reloaded_once_for_each_new_address(tmp_path: pathlib.Path, states: list[str], reloads: list[str]) -> None:
    for name, text in PROGRAMS.items():
        (tmp_path / name).write_text("#!/bin/sh\n%s\n" % text)
        (tmp_path / name).chmod(0o755)
    (tmp_path / "current").write_text(states[0].replace(" ", "\n") + "\n")
    (tmp_path / "states").write_text("".join(state + "\n" for state in states[1:]))
    output = subprocess.check_output(
        ["sh", "-c", render("follow_names.sh.j2", ["a", "b"]), "follow_names.sh", sys.executable, "-c", PROXY],
        cwd=tmp_path,
        env={"PATH": str(tmp_path) + os.pathsep + os.defpath},
        text=True,
        timeout=60,
    )
    assert [line.rpartition(": ")[2] for line in output.splitlines()] == [*reloads, "signalled" if reloads else "untouched"]
