# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Read the cluster from a host like the module cluster_info, but without Ansible's module code.

Sending, unpacking and compiling that code takes a host longer than reading the cluster, and every playbook begins with this step. The program is sent to the
standard input of the host's Python, like Ansible's modules, and writes no files on the host.
"""

from __future__ import annotations

import base64
import json
import pathlib
import zlib
from collections.abc import Mapping
from typing import Any

from ansible_collections.horaedb.cluster.plugins import module_utils
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote.interpreter import python_of

ROOT = pathlib.Path(module_utils.__path__[0])
# The direct and indirect imports of cluster_info. A test checks the list.
PACKAGES = ("errors.py", "common", "model", "api", "records", "health", "scheduling", "verification")
_PROGRAM = """
import base64, importlib.util, json, sys, zlib

def unpacked(text):
    return json.loads(zlib.decompress(base64.b64decode(text)).decode())

class Sent:
    sources = unpacked("%(sources)s")
    def find_spec(self, name, path=None, target=None):
        if name in self.sources:
            return importlib.util.spec_from_loader(name, self, is_package=not self.sources[name])
    def create_module(self, spec):
        return None
    def exec_module(self, module):
        exec(compile(self.sources[module.__name__], module.__name__, "exec"), module.__dict__)

sys.meta_path.insert(0, Sent())
from %(utils)s.verification.cluster_info import cluster_info
print("%(begin)s", json.dumps(cluster_info(unpacked("%(params)s"))), "%(end)s", sep="\\n")
"""


def read_cluster(action: Any, request: Mapping[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
    """Read the cluster from the host of the task. `action`: its ActionBase. `request`: options of the module cluster_info, whose result is returned.

    If this isn't possible or fails, run the module itself, which reports the error.
    """
    if action._connection.is_pipelining_enabled():
        params = {name: request.get(name, spec.get("default")) for name, spec in options.READ_ARGUMENTS.items()}
        # If the host's command ends before it has read all input, ssh reports the host as unreachable.
        result = action._low_level_execute_command(python_of(action, variables) + " || cat >/dev/null", in_data=program(params))
        try:
            return dict(json.loads(output.output_of(result)))
        except output.NoOutput as error:
            if error.needs_terminal:
                # The module would fail for the same reason, with a confusing message about JSON.
                return {"failed": True, "msg": "The cluster can't be read from this host: %s. %s" % (error, error.remedy)}
        except (TypeError, ValueError):
            pass
    return dict(action._execute_module(module_name="horaedb.cluster.cluster_info", module_args=dict(request), task_vars=variables))


def program(params: Mapping[str, Any]) -> bytes:
    """Return the program, which prints the result of cluster_info. `params`: all options of that module."""
    names = module_utils.__name__.split(".")
    sources = {".".join(names[:count]): "" for count in range(1, len(names) + 1)}
    for package in PACKAGES:
        for path in [ROOT / package] if package.endswith(".py") else (ROOT / package).glob("*.py"):
            parts = path.relative_to(ROOT).with_suffix("").parts
            sources[".".join([*names, *(part for part in parts if part != "__init__")])] = path.read_text(encoding="utf-8")
    values = {"sources": _packed(sources), "params": _packed(params), "utils": module_utils.__name__, "begin": output.BEGIN, "end": output.END}
    return (_PROGRAM % values).encode()


def _packed(value: Any) -> str:
    return base64.b64encode(zlib.compress(json.dumps(value).encode(), 1)).decode()
