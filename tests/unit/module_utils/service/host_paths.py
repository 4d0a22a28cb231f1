"""Paths on a fake host."""

from __future__ import annotations

import pathlib
import posixpath
from typing import Any, Dict, List

from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import from_options

from tests.unit.helpers.daemon_fakes import FakeHost

UNIT_PATH = "/etc/systemd/system/tiny.service"


def generation_path(module_options: Dict[str, Any], name: str) -> str:
    return posixpath.join(from_options(module_options).directory, name)


def all_paths(host: FakeHost) -> List[str]:
    return sorted(str(p) for p in pathlib.Path(host.base).rglob("*"))
