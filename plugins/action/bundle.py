# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Create the archive for a site without a network. Runs on the controller only."""

from __future__ import annotations

import json
import os
import pathlib
import re
import sys
import tempfile
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.container_image import named
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.controller_settings import (
    DOWNLOAD_VARIABLES,
    download_settings_of,
    hosts_by_binary,
    on_controller,
    os_errors_as_refused,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.fetch_binary import Artifact, source_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.bundle import archive, parts
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.variables import ROLES, Variables


class ActionModule(ActionBase):
    """Runs in check mode too, but doesn't write the archive."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(
            {
                "dest": {"type": "path", "required": True},
                "python_version": {"type": "str"},
            }
        )
        try:
            result.update(self._build(args, Variables(self._task, task_vars or {}, self._loader)))
        except (AnsibleError, Refused) as error:
            result.update(failed=True, msg=str(error))
        return result

    def _build(self, args: dict[str, Any], reader: Variables) -> dict[str, Any]:
        dest = pathlib.Path(os.path.abspath(args["dest"]))
        if not dest.parent.is_dir() or dest.is_dir():
            raise Refused("dest: %s can't be a file: choose a name in a folder that exists." % dest)
        python = str(args["python_version"] or "%d.%d" % sys.version_info[:2])
        if not re.match(r"3\.[0-9]+\Z", python):
            raise Refused("python_version: %r is not the version of a Python, such as 3.11." % python)
        root = ROLES.parent
        requirements = root / "requirements.txt"
        with os_errors_as_refused():
            sources = {role: self._source(reader, role) for role in ("horaemeta", "horaedb")}
            programs = {role: source.local() for role, source in sources.items()}
            with tempfile.TemporaryDirectory(prefix="horaedb-bundle-") as name:
                scratch = pathlib.Path(name)
                wheels = parts.wheels(requirements, python, scratch)
                collection = parts.collection(root, scratch)
                items = archive.items_of(programs, wheels, collection, requirements.read_bytes(), python)
                changed = archive.write(items, dest, self._task.check_mode)
        return {
            "changed": changed,
            "dest": str(dest),
            "files": sorted(item.name for item in items),
            "warnings": [remark for source in sources.values() for remark in source.remarks()],
        }

    def _source(self, reader: Variables, role: str) -> Artifact:
        hosts = reader.hosts(role, None)
        method = role + "_install_method"
        container_hosts = [host for host in hosts if reader.of(host, {method: "binary"})[method] != "binary"]
        if container_hosts:
            raise Refused(
                "%s: a bundle carries programs, and %s would need the image itself. Save it with skopeo copy docker://... oci-archive:..., copy it to "
                "the site, and set it in %s_binary; or use -e %s=binary." % (method, ", ".join(container_hosts), role, method)
            )
        hosts_by_source = hosts_by_binary(reader, role, hosts)
        if not hosts_by_source:
            raise Refused("%s_binary is set for no host: give the inventory of the site with -i, or the variable with -e." % role)
        if len(hosts_by_source) > 1:
            listing = "; ".join("%s on %s" % (named(json.loads(text)["src"]), ", ".join(source_hosts)) for text, source_hosts in hosts_by_source.items())
            raise Refused(
                "%s_binary: one bundle has one program for all hosts, and there are: %s. Use -e %s_binary=..." % (role, listing, role)
            )
        [(text, source_hosts)] = hosts_by_source.items()
        try:
            settings = download_settings_of(reader.of(source_hosts[0], DOWNLOAD_VARIABLES))
            return source_of(json.loads(text), lambda path: on_controller(path, self._find_needle), settings)
        except Refused as refused:
            raise Refused("%s It is set by %s_binary and %s_checksum." % (refused, role, role)) from None
