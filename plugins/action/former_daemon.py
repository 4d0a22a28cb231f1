# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Examine a daemon that takeover.yml replaces. In the first run, also derive its variables and fetch its program."""

from __future__ import annotations

import base64
import gzip
import hashlib
import itertools
import os
import shlex
from collections.abc import Mapping
from typing import Any
from urllib.parse import urlsplit

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.action.procedure import NO_CLUSTER
from ansible_collections.horaedb.cluster.plugins.action.show import refusal
from ansible_collections.horaedb.cluster.plugins.module_utils.common import atomic_write, file_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import TakeoverRefused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt import config_file, installed_daemon, takeover_variables
from ansible_collections.horaedb.cluster.plugins.plugin_utils.adopt.variables import adopted
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import Variables, defaults
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import check, keys

# Ansible skips hidden folders when it reads a folder as the inventory.
PROGRAMS = ".programs"
# MiB for each command. The module `fetch` would hold three copies of a program of 1 GiB in the host's memory.
CHUNK = 4
WITHOUT_META = (
    "HoraeDB runs without HoraeMeta. Such a server numbers its tables itself and keeps their list in its own files, which a cluster doesn't read. "
    "Deploy a cluster on other hosts and copy the rows (docs/migration.md)"
)


class ActionModule(ActionBase):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec({"daemon": {"type": "str", "required": True, "choices": ["horaedb", "horaemeta"]}})
        self._variables, self._daemon = task_vars or {}, args["daemon"]
        self._host = self._variables["inventory_hostname"]
        try:
            resumed = self._run_procedure("resume_former")
            return dict(result, changed=resumed["changed"], **(self._examine() if resumed["former"] else {"former": {}}))
        except Failure as error:
            return dict(result, **refusal("%s: %s." % (self._host, str(error).rstrip("."))))

    def _examine(self) -> dict[str, Any]:
        daemon = self._daemon
        installed = installed_daemon.parse(self._shell(installed_daemon.script(daemon, "", "")))
        if installed.config and not installed.text:
            raise TakeoverRefused("%s is empty or can't be read. Restore the file that %s was started with" % (installed.config, daemon))
        adoption = adopted(daemon, installed, None, defaults(daemon), show_secrets=False)
        tree = config_file.parsed(check.pick(daemon, check.newest(daemon)), installed.text)
        if daemon == "horaedb" and tree.get("cluster_deployment", {}).get("mode") != "WithMeta":
            raise TakeoverRefused(WITHOUT_META)
        storage = takeover_variables.storage_keys(daemon, {**defaults(daemon), **adoption.variables})
        directories = {key: path for key, path in storage.items() if key.endswith("dir")}
        reader = Variables(self._task, self._variables, self._loader)
        # Preflight refuses values of another type later.
        choices = reader.of(self._host, {"horaedb_takeover_include": [], "horaedb_takeover_exclude": []}).values()
        include, exclude = (list(map(str, names)) if isinstance(names, list) else [] for names in choices)
        former = self._run_procedure("examine_former", directories=directories, include=include, exclude=exclude)["former"]
        if daemon == "horaedb" and former["version"] not in keys.versions(daemon):
            raise TakeoverRefused(
                "HoraeDB has the version %s, but this collection knows the configuration and the files of %s. Run such a version first"
                % (former["version"] or "unknown", ", ".join(keys.versions(daemon)))
            )
        folder = self._variables["hostvars"][reader.hosts("horaemeta", None)[0]].get("inventory_dir")
        if not folder or not os.path.isdir(folder):
            raise TakeoverRefused("the inventory has no folder for the variables. Pass a file or a folder with -i")
        result = {
            "former": former,
            "folder": folder,
            "has_plan": os.path.exists(os.path.join(folder, takeover_variables.PLAN)),
            "runs": {**storage, **former["directories"], "user": former["owner"]},
            "meta_host": urlsplit(adoption.variables.get("horaedb_meta_endpoint", "")).hostname or "",
            "notes": adoption.omissions,
        }
        return {**result, **self._first_run(reader, adoption.variables, result)}

    def _first_run(self, reader: Variables, adopted_variables: Mapping[str, Any], result: Mapping[str, Any]) -> dict[str, Any]:
        """Return the variables to write, unless an earlier run has written them."""
        daemon, folder = self._daemon, result["folder"]
        if os.path.exists(os.path.join(folder, "group_vars", reader.group("horaemeta"), takeover_variables.FILE)):
            return {}
        for name in ("group_vars/" + reader.group(daemon), "host_vars/" + self._host):
            for path in filter(os.path.isfile, (os.path.join(folder, name + suffix) for suffix in ("", *constants.YAML_FILENAME_EXTENSIONS))):
                raise TakeoverRefused("the new folder %s would hide %s. Move that file into the folder, as main.yml" % (name, path))
        address = reader.ssh_address(self._host)
        variables = takeover_variables.for_takeover(daemon, adopted_variables, result["former"], self._host, address)
        names, for_this_run = reader.names(self._host), {}
        if daemon + "_binary" not in names:
            path, digest = self._fetch(result["former"]["program"], os.path.join(constants.DEFAULT_LOCAL_TMP if self._task.check_mode else folder, PROGRAMS))
            for_this_run[daemon + "_binary"] = path
            variables[daemon + "_binary"] = "{{ inventory_dir }}/%s/%s" % (PROGRAMS, os.path.basename(path))
            variables[daemon + "_checksum"] = "sha256:" + digest
            if result["runs"].get("analytic.wal.type") == "RocksDB":
                variables["horaedb_wal_rocksdb_built"] = True
        defined = reader.of(self._host, {name: None for name in variables if name in names})
        notes = ["The inventory's %s replaces the daemon's current value." % name for name, value in defined.items() if value != variables[name]]
        return {
            "variables": {name: value for name, value in variables.items() if name not in defined},
            "for_this_run": for_this_run,
            "notes": [*result["notes"], *notes],
            "host": self._host,
            "group": reader.group(daemon),
        }

    def _fetch(self, program: str, folder: str) -> tuple[str, str]:
        """Copy the program to the controller, once for all hosts that run it. Return its path and digest."""
        source = shlex.quote(program)
        digest = self._shell("sha256sum <%s" % source)[:64]
        path = os.path.join(folder, "%s-server-%s" % (self._daemon, digest[:12]))
        os.makedirs(folder, exist_ok=True)
        with file_lock.locked(os.path.join(constants.DEFAULT_LOCAL_TMP, "takeover.lock"), timeout=3600):
            if not os.path.exists(path):
                with atomic_write.replacing(path, lambda temporary: os.chmod(temporary, 0o755)) as stream:
                    received = hashlib.sha256()
                    for chunk in itertools.takewhile(bool, (self._read_chunk(source, number) for number in itertools.count())):
                        received.update(chunk)
                        stream.write(chunk)
                    if received.hexdigest() != digest:
                        raise TakeoverRefused("%s can't be copied to the controller. Set %s_binary to a copy of the program" % (program, self._daemon))
        return path, digest

    def _read_chunk(self, source: str, number: int) -> bytes:
        command = "dd if=%s bs=%dM skip=%d count=1 iflag=fullblock status=none | gzip -1 | base64" % (source, CHUNK, number)
        return gzip.decompress(base64.b64decode(self._shell(command)))

    def _shell(self, script: str) -> str:
        return output.output_of(self._low_level_execute_command(output.framed(script), executable="/bin/sh"))

    def _run_procedure(self, name: str, **options: Any) -> dict[str, Any]:
        arguments = {"name": name, "options": {"daemon": self._daemon, **options}, "host": self._host, "topology": NO_CLUSTER.to_dict()}
        result: dict[str, Any] = self._execute_module("horaedb.cluster.procedure", arguments, task_vars=self._variables)
        if result.get("failed"):
            raise TakeoverRefused(result["msg"])
        return result
