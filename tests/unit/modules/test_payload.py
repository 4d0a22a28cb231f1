"""The payload sent to a host for each module execution. Together with the executions that molecule/default counts, it determines a run's traffic."""

from __future__ import annotations

import json
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[3]
# About 190 KB of each payload are Ansible's own code.
MAX_KILOBYTES = {"daemon": 345, "operation": 265, "cluster_ready": 280, "cluster_info": 265}
# Runs in a separate process, because Ansible's collection finder stays installed permanently.
MEASURE_SCRIPT = """
import json, sys
from ansible.utils.collection_loader._collection_finder import _AnsibleCollectionFinder
_AnsibleCollectionFinder(paths=[sys.argv[1] + "/.collections"])._install()
from ansible.executor.module_common import modify_module
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

def size(name):
    return len(modify_module(
        module_name="ansible_collections.horaedb.cluster.plugins.modules." + name,
        module_path="%s/plugins/modules/%s.py" % (sys.argv[1], name),
        module_args={},
        templar=Templar(loader=DataLoader()),
        task_vars={"ansible_python_interpreter": "/usr/bin/python3"},
        module_compression="ZIP_DEFLATED",
    ).b_module_data)

print(json.dumps({name: size(name) for name in sys.argv[2:]}))
"""


def test_module_payloads_stay_within_their_size_limits() -> None:
    """A module that every run executes must not import half of the collection for one function."""
    process = subprocess.run([sys.executable, "-c", MEASURE_SCRIPT, str(ROOT), *MAX_KILOBYTES], check=True, capture_output=True, text=True, timeout=60)
    sizes = json.loads(process.stdout)
    assert {name: size for name, size in sizes.items() if size > MAX_KILOBYTES[name] * 1000} == {}
