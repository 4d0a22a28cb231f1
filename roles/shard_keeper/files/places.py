# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The current addresses of the daemons. A daemon with a new port uses it after its next restart, and its former port until then.

The addresses are stored in a file, because the keeper is restarted first, with the new ports in its configuration.
"""

from __future__ import annotations

import json
import os
from typing import Mapping
from urllib.parse import urlsplit

from keeper_decisions import Settings


class Places:
    """Sets the former URLs in the settings at the start, and saves their changes."""

    def __init__(self, settings: Settings) -> None:
        self._path = settings.addresses_file
        self._places = dict(settings.nodes)
        for member in settings.members:
            self._places.update({"%s api" % member.name: member.api, "%s etcd" % member.name: member.etcd, "%s leads" % member.name: member.advertised})
        self._saved, configured = _read(self._path), {place.url for place in self._places.values()}
        for name, place in self._places.items():
            former = self._former(name, place.url)
            # A configured URL is either the current one or belongs to another daemon.
            if former not in configured:
                place.former = former

    def _former(self, name: str, url: str) -> str:
        """Return the last known URL on the same host. A daemon that has moved to another host was already moved before the keeper's restart.

        A member may also have a new name. It is then the only recorded member on that host whose name isn't configured.
        """
        kind, host = name.partition(" ")[2], urlsplit(url).hostname
        same_host = {key: saved for key, saved in self._saved.items() if key.partition(" ")[2] == kind and urlsplit(saved).hostname == host}
        renamed = [saved for key, saved in same_host.items() if kind and key not in self._places]
        return same_host.get(name, renamed[0] if len(renamed) == 1 else url)

    def save(self) -> None:
        """Write the file if the addresses have changed. Raises OSError. The next call tries again."""
        urls = {name: place.former or place.url for name, place in self._places.items()}
        if urls == self._saved:
            return
        with open(self._path + ".new", "w", encoding="utf-8") as stream:
            json.dump(urls, stream)
        # A later keeper may run as another user.
        os.chmod(self._path + ".new", 0o644)
        os.replace(self._path + ".new", self._path)
        self._saved = urls


def _read(path: str) -> Mapping[str, str]:
    """Read the file. A missing or invalid file is treated as empty, so that only the configuration counts."""
    try:
        with open(path, encoding="utf-8") as stream:
            return {str(name): str(url) for name, url in json.load(stream).items()}
    except (AttributeError, OSError, ValueError):
        return {}
