# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The source files of the shard keeper: the role's files, and the module_utils that they import.

A generation has no subdirectories. So module_utils/api/http.py becomes module_utils_api_http.py, and the imports are changed accordingly.
"""

from __future__ import annotations

import functools
import pathlib
import re
from typing import Dict, Mapping

ROOT = pathlib.Path(__file__).parents[3]
# The package or file, and the imported names.
_IMPORT = re.compile(r"from ansible_collections\.horaedb\.cluster\.plugins\.(module_utils[\w.]*) import (.*)")


@functools.cache
def program_files() -> Mapping[str, str]:
    """Return file name -> source, sorted by name."""
    pending = [(path.name, path) for path in (ROOT / "roles" / "shard_keeper" / "files").glob("*.py")]

    def include(path: pathlib.Path) -> str:
        flat_name = "_".join(path.relative_to(ROOT / "plugins").parts)
        pending.append((flat_name + ".py", path.with_suffix(".py")))
        return flat_name

    def flatten(match: re.Match[str]) -> str:
        path, names = ROOT.joinpath("plugins", *match[1].split(".")), match[2]
        if path.is_dir():
            return "import " + ", ".join("%s as %s" % (include(path / name), name) for name in names.split(", "))
        return "from %s import %s" % (include(path), names)

    sources: Dict[str, str] = {}
    while pending:
        name, path = pending.pop()
        if name not in sources:
            sources[name] = _IMPORT.sub(flatten, path.read_text(encoding="utf-8"))
    return dict(sorted(sources.items()))
