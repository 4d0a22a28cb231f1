# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Inventory files that Ansible leaves out. It only warns about unreadable files, and doesn't mention ignored variable files."""

from __future__ import annotations

import itertools
import os
import pathlib
import re
from collections.abc import Collection, Iterator, Mapping

from ansible import constants
from ansible.inventory.manager import IGNORED, InventoryManager
from ansible.utils.path import unfrackpath
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals

# The default inventory may be missing.
_DEFAULT = "/etc/ansible/hosts"
# PEM, or a YAML list whose first item is a dictionary. An inventory is never a list.
_OTHER_FILE = re.compile(rb"^-----BEGIN |\A((---|#.*)?\r?\n)*- +[\w.]+:\s", re.MULTILINE)
_BYTE_ORDER_MARKS = (b"\xef\xbb\xbf", b"\xff\xfe", b"\xfe\xff")


def unread_files(inventory: InventoryManager) -> list[str]:
    """Return the inventory files that Ansible couldn't read completely. Their hosts or variables are missing from the run."""
    processed = ansible_internals.processed_sources(inventory)
    # Ansible stores absolute paths.
    sources = [source if "," in source else unfrackpath(source, follow=False) for source in ansible_internals.sources(inventory)]
    files = [file for source in sources for file in _files(source)]
    # If an INI file begins with a host, the byte order mark becomes part of its name.
    misnamed = [host.vars.get("inventory_file") for name, host in inventory.hosts.items() if re.match("\ufeff[^#;]", name)]
    return [file for file in files if file in misnamed or file not in processed and (file != _DEFAULT or os.path.exists(file))]


def _files(source: str) -> Iterator[str]:
    if not os.path.isdir(source):
        yield source
        return
    for name in sorted(os.listdir(source)):
        if not IGNORED.search(os.fsencode(name)):
            yield from itertools.filterfalse(_is_other_file, _files(os.path.join(source, name)))


def _is_other_file(path: str) -> bool:
    """Return True for a task file or a certificate, which operators keep in the inventory's folder. Ansible warns about them, but they have no hosts."""
    try:
        with open(path, "rb") as stream:
            head = stream.read(4096)
    except OSError:
        return False
    return _OTHER_FILE.search(head) is not None


def remedy(file: str) -> str:
    """Return the remedy for a file that Ansible can't read."""
    try:
        content = pathlib.Path(file).read_bytes()
    except OSError:
        return "Correct the path, or the permissions of the file."
    if content.startswith(_BYTE_ORDER_MARKS):
        return "It begins with a byte order mark: save it as UTF-8 without BOM."
    try:
        content.decode("utf-8")
    except UnicodeDecodeError:
        return "It has characters that aren't UTF-8: save it as UTF-8."
    extension = os.path.splitext(file)[1]
    if extension != extension.lower():
        return "Write its extension in lower case: %s." % extension.lower()
    return "Ansible's warning above has the reason. Correct the file, or move it out of the inventory."


def hidden_variable_files(inventory: InventoryManager, names: Mapping[str, Collection[str]]) -> Iterator[tuple[str, str]]:
    """Yield the variable files that Ansible ignores, each with the file or folder that it would read.

    Of `all/`, `all.yml`, `all.yaml` and `all.json` Ansible reads the first that exists. It never reads `All.yml`, `all.YML` or `all.yml.txt`.
    `names`: the groups under "group_vars", the hosts under "host_vars".
    """
    extensions = ("", *constants.YAML_FILENAME_EXTENSIONS)
    folders = [source if os.path.isdir(source) else os.path.dirname(source) for source in ansible_internals.sources(inventory) if "," not in source]
    for folder, kind in itertools.product(sorted({*folders, ansible_internals.loader(inventory).get_basedir()}), names):
        folder = os.path.join(folder, kind)
        similar: dict[str, list[str]] = {}
        for file in sorted(os.listdir(folder)) if os.path.isdir(folder) else ():
            similar.setdefault(file.lower().removesuffix(".txt"), []).append(file)
        for name in sorted(names[kind]) if similar else ():
            files = [file for extension in extensions for file in similar.get((name + extension).lower(), ())]
            used = next((name + extension for extension in extensions if name + extension in files), name + ".yml")
            for file in files:
                if file != used and (file.startswith(name) or os.path.splitext(file)[0] not in {*inventory.groups, *inventory.hosts}):
                    used_path = os.path.join(folder, used)
                    yield os.path.join(folder, file), used_path + "/" * os.path.isdir(used_path)
