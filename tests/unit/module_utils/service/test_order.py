"""A difference in order only needs a restart if the order has a meaning."""

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import FURTHER

from tests.unit.helpers.daemon_fakes import converge, options


@pytest.mark.parametrize(
    ("name", "template", "is_same"),
    [
        ("a.toml", 'initial-cluster = "{0}=http://{0},{1}=http://{1}"\n', True),
        ("a.toml", 'server_addrs = [\n    "{0}",\n    "{1}",\n]\n', True),
        ("a.toml", "[{0}]\n{0} = 1\n{1} = 1\n\n[{1}]\nx = 1\ny = 1\n", True),
        ("haproxy.cfg", "backend a\n    server {0}\n    server {1}\n", True),
        ("follow_names.sh", "    for name in {0} {1}; do\n", True),
        ("unit", "{0}=1\n{1}=1\n", True),
        ("unit", "ExecStartPre={0}\nExecStartPre={1}\n", False),
        ("a.toml", "[a]\n{0} = 1\n[b]\n{1} = 1\n", False),
        ("a.toml", "[[a]]\n{0} = 1\n[[a]]\n{1} = 1\n", False),
        ("a.toml", 'a = [\n    "{0}",\n]\nb = [\n    "{1}",\n]\n', False),
        ("haproxy.cfg", "backend a\n    server {0}\nbackend b\n    server {1}\n", False),
    ],
)
def test_another_order(host, name, template, is_same):
    for words in ("yx", "xy"):
        text, values = template.format(*words), options(state="restarted", ready=None)
        if name == "unit":
            values["unit"] += FURTHER + "\n" + text
        else:
            values["configs"] = [*values["configs"], {"name": name, "content": text}]
        result = converge(host, values)
    assert result["changed"] != is_same
