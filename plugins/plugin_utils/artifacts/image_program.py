# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Get a program from an image. The image is pulled once for all hosts, and only the program is kept, identified by the image's digest."""

from __future__ import annotations

import contextlib
import hashlib
import json
import pathlib
import shutil
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import IO

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts import cache
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.cache import Resolved
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_layers import Files, Folder, archive_files, layers_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_reference import ImageReference
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_tree import extract
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.skopeo import Skopeo


@dataclass(frozen=True)
class ImageProgram:
    """A program in an image. `path`: its path there. `run`: identifies the run of ansible-playbook, which resolves a tag only once."""

    reference: ImageReference
    path: str
    expected: str | None
    cache: pathlib.Path
    client: Skopeo
    run: str

    def sha256(self) -> str:
        if self.expected:
            return self.expected
        digest_file = self._digest_file()
        return digest_file.read_text(encoding="ascii") if digest_file.exists() else self.local().name

    def size(self) -> int:
        return cache.cached_size(self.cache, self.sha256())

    def local(self) -> pathlib.Path:
        return self._checked(self._program())

    def remarks(self) -> list[str]:
        if self.reference.archive or self.reference.digest:
            return []
        tag = self._resolve_tag()
        exact = self.reference.at(tag.digest)
        return [*tag.remarks(), "%s is a tag, which can point to another image later. To pin the current image, write %s." % (self.reference, exact)]

    def _program(self) -> pathlib.Path:
        digest_file = self._digest_file()
        with cache.locked(digest_file):
            path = cache.cached_file(self.cache, digest_file.read_text(encoding="ascii")) if digest_file.exists() else None
            if not path:
                path = cache.keep(self.cache, self._extract)
                with replacing(str(digest_file)) as stream:
                    stream.write(path.name.encode())
        return path

    def _checked(self, path: pathlib.Path) -> pathlib.Path:
        if self.expected and path.name != self.expected:
            raise Refused(
                "binary.checksum is sha256:%s, but %s in %s has sha256:%s. Correct the checksum or the image."
                % (self.expected, self.path, self.reference, path.name)
            )
        return path

    def _digest(self) -> str:
        """Return the digest of the image, or of the file if it is an archive."""
        if self.reference.archive:
            return cache.digest_of(pathlib.Path(self.reference.name), self.cache)
        return self.reference.digest or self._resolve_tag().digest

    def _resolve_tag(self) -> Resolved:
        def pull() -> str:
            # A digest only replaces the last one after its pull, which may hit a rate limit.
            digest = self.client.digest(self.reference)
            replace(self, reference=self.reference.at(digest))._program()  # noqa: SLF001 (the same class)
            return digest

        return cache.once_in_a_run(self.cache, self.run, str(self.reference), pull)

    def _digest_file(self) -> pathlib.Path:
        # An archive's digest doesn't identify one of its images; a registry's digest does.
        archive_reference = str(self.reference) if self.reference.archive else ""
        key = json.dumps([self._digest(), archive_reference, self.path, self.client.architecture])
        return self.cache / "images" / hashlib.sha256(key.encode()).hexdigest()

    def _extract(self, stream: IO[bytes]) -> None:
        # The digest file is locked, so an existing directory is from an interrupted run.
        scratch = self._digest_file().with_suffix(".part")
        # For a registry, skopeo selects the image and checks its digest, and it may convert the manifest.
        tag, digest = (self.reference.tag, self.reference.digest) if self.reference.archive else ("", "")
        try:
            with self._files(scratch) as files:
                extract(layers_of(files, tag, digest, self.client.architecture), self.path, stream.write)
        except Refused as refused:
            message = str(refused)
            raise type(refused)(message if message.startswith(str(self.reference)) else "%s: %s" % (self.reference, message)) from None
        finally:
            shutil.rmtree(scratch, ignore_errors=True)

    @contextlib.contextmanager
    def _files(self, scratch: pathlib.Path) -> Iterator[Files]:
        if self.reference.archive:
            with archive_files(pathlib.Path(self.reference.name)) as files:
                yield files
            return
        shutil.rmtree(scratch, ignore_errors=True)
        self.client.pull(self.reference.at(self._digest()), scratch)
        yield Folder(scratch)
