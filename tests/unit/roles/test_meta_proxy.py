"""The proxy's configuration."""

from __future__ import annotations

import json
import pathlib
import re

from jinja2 import Environment

from tests.unit.helpers.model_inventory import good

TEMPLATE = pathlib.Path(__file__).resolve().parents[3] / "roles" / "meta_proxy" / "templates" / "haproxy.cfg.j2"


def render_config() -> str:
    environment = Environment(trim_blocks=True, keep_trailing_newline=True)
    environment.filters["from_json"] = json.loads
    topology = json.dumps(good().to_dict())
    return environment.from_string(TEMPLATE.read_text()).render(meta_proxy_port=12379, lookup=lambda *_terms: topology)


def test_each_section_has_a_unique_name() -> None:
    """haproxy 3.3 and later refuse a frontend and a backend of the same name."""
    names = re.findall(r"^(?:frontend|backend|listen) (\S+)", render_config(), re.MULTILINE)
    assert names and len(names) == len(set(names))
