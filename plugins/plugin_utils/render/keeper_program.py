# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Pack a keeper as a zipapp: a role's Python files and the module_utils that they import, all unchanged."""

from __future__ import annotations

import base64
import functools
import io
import pathlib
import re
import zipfile
from typing import Any

ROOT = pathlib.Path(__file__).parents[3]
PLUGINS = pathlib.PurePath("ansible_collections/horaedb/cluster/plugins")
# The package or file, and the imported names. Parsing the files instead would take ten times as long, in each task.
_IMPORT = re.compile(r"from ansible_collections\.horaedb\.cluster\.plugins\.([\w.]+) import (.*)")


@functools.cache
def zipapp(role: str, main: str) -> bytes:
    """Return the program that calls main() in the file `main`. It has no times and no compression, so every controller builds the same bytes."""
    sources = {"__main__.py": "import sys\n\nfrom %s import main\n\nsys.exit(main())\n" % main}
    pending = [(pathlib.PurePath(path.name), path) for path in (ROOT / "roles" / role / "files").glob("*.py")]
    while pending:
        name, path = pending.pop()
        if str(name) not in sources:
            sources[str(name)] = path.read_text(encoding="utf-8")
            sources.update({str(package / "__init__.py"): "" for package in name.parents if package.name})
            pending += [(PLUGINS / file, ROOT / "plugins" / file) for file in _imported_files(sources[str(name)])]
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for entry, source in sorted(sources.items()):
            archive.writestr(zipfile.ZipInfo(entry), source)
    return content.getvalue()


def program_config(role: str, main: str) -> dict[str, Any]:
    """Return the program as an entry of the option `configs` of the module `daemon`."""
    return {"name": main + ".pyz", "content": base64.b64encode(zipapp(role, main)).decode(), "base64": True, "code": True}


def _imported_files(source: str) -> list[str]:
    files = []
    for module, names in _IMPORT.findall(source):
        path = module.replace(".", "/")
        files += ["%s/%s.py" % (path, name) for name in names.split(", ")] if (ROOT / "plugins" / path).is_dir() else [path + ".py"]
    return files
