# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The record of one daemon's takeover on its host, and the return to the former daemon."""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass, field
from typing import Dict, List, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import ownership
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import data_move
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Layout, generation_of
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.former_daemon import FormerDaemon
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.places import FINISHED, FOLDER, UNFINISHED
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover.processes import TakeoverRefused


@dataclass
class Record:
    """owners: the former data directories, each with `uid:gid`. root: the new install directory.

    is_switching: the former daemon may be disabled. copies: source and target of the directories that move.
    has_newer_copies: the new daemon may have run, so the targets are the valid data.
    """

    former: FormerDaemon
    owners: Dict[str, str]
    root: str
    is_switching: bool = False
    copies: List[List[str]] = field(default_factory=list)
    has_newer_copies: bool = False
    # As in `owners`, for the files. In a shared directory such as /tmp, they have another owner than the directory.
    data_owners: Dict[str, str] = field(default_factory=dict)

    @classmethod
    def load(cls, host: Host, daemon: str) -> Optional[Record]:
        """Return the record of an unfinished takeover."""
        content = host.read(os.path.join(FOLDER, daemon, UNFINISHED))
        data = json.loads(content) if content else None
        return cls(**dict(data, former=FormerDaemon(**data["former"]))) if data else None

    def save(self, host: Host) -> None:
        for folder in (FOLDER, self.former.folder):
            host.mkdir(folder, 0o700, "root")
        host.write(os.path.join(self.former.folder, UNFINISHED), json.dumps(asdict(self), indent=2).encode(), 0o600, "root")

    def finish(self, host: Host) -> None:
        host.rename(os.path.join(self.former.folder, UNFINISHED), os.path.join(self.former.folder, FINISHED))

    def undo_switch(self, host: Host) -> None:
        """Remove the new unit, and return the data and the former daemon's starters. The caller starts the former daemon."""
        layout = Layout(self.former.name, self.root)
        if is_managed(host, layout.name):
            result = host.run(["systemctl", "disable", "--quiet", "--now", layout.service])
            if result.rc != 0:
                raise TakeoverRefused("%s can't be stopped: %s" % (layout.service, result.output))
            host.remove(layout.link("current"))
            host.remove(layout.unit)
        if self.has_newer_copies:  # the new daemon may have acknowledged rows, or voted
            data_move.move([(target, source) for source, target in self.copies])
        for path, owner in self.owners.items():
            entries = [os.path.join(path, name) for name in ownership.own_names(path, ownership.DATA[layout.name])]
            host.run(["chown", owner, path])
            host.run(["chown", "-R", self.data_owners.get(path, owner), *entries])
        self.has_newer_copies = False
        self.save(host)
        for _source, target in self.copies:
            data_move.mark_unfinished(target)
        self.former.enable(host)
        self.is_switching = False
        self.save(host)


def is_managed(host: Host, daemon: str) -> bool:
    """Return True if the daemon has a unit of this collection."""
    return generation_of((host.read(Layout(daemon, "").unit) or b"").decode(errors="replace")) is not None
