# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Fetch a binary into the controller's cache and verify its checksum. The source is a local path, a URL, an image, or a list of mirrors.

source_of() converts the option `binary` of the module `daemon` to one of the classes below.
"""

from __future__ import annotations

import http.client
import os
import pathlib
import shutil
import urllib.error
import urllib.parse
from dataclasses import dataclass, field, replace
from typing import IO, Any, Callable, List, Mapping, Protocol, Sequence, TypeVar

from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused, sha256_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.cache import (
    Resolved,
    Unavailable,
    cache_dir,
    cached_file,
    cached_size,
    digest_of,
    keep,
    locked,
    once_in_a_run,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_program import ImageProgram
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_reference import image_reference
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.skopeo import Registry, Skopeo

_CHUNK = 1 << 20
_TIMEOUT = 30.0

T = TypeVar("T")


class Artifact(Protocol):
    """A source of a program. `sha256` is fast if the digest is known. `size` is 0 before a download. `local` returns a file with that digest."""

    def sha256(self) -> str: ...

    def size(self) -> int: ...

    def local(self) -> pathlib.Path: ...

    def remarks(self) -> List[str]:
        """Return warnings about a usable source."""
        return []


@dataclass(frozen=True)
class DownloadSettings:
    """Settings for downloads. `run` identifies the run of ansible-playbook; open_url is Ansible's."""

    open_url: Callable[..., Any]
    run: str
    registry: Registry = Registry()
    architecture: str = "amd64"
    unchecked: bool = False


def source_of(binary: Mapping[str, Any], find: Callable[[str], str], settings: DownloadSettings) -> Artifact:
    """Convert the option `binary` of the module `daemon`: a file, a URL, an image, or a list of them. Raises Refused.

    find: returns the path of a file on the controller; raises Refused.
    """
    source_option = binary.get("src")
    entries = list(source_option) if isinstance(source_option, (list, tuple)) else [source_option]
    locations = [src for src in entries if isinstance(src, str) and src]
    if not locations or len(locations) < len(entries):
        raise Refused("binary.src must be the source of %s: a path, a URL, an image, or a list of these." % binary.get("name"))
    expected = sha256_of(binary["checksum"], "binary.checksum") if binary.get("checksum") else None

    def path_of(path: str) -> str:
        try:
            return find(path)
        except Refused:
            if len(locations) == 1:
                raise
            # A missing file counts as a failed mirror when it is read.
            return os.path.abspath(os.path.expanduser(path))

    sources = [_source(src, binary, expected, path_of, settings) for src in locations]
    return sources[0] if len(sources) == 1 else Mirrors(sources)


def _source(src: str, binary: Mapping[str, Any], expected: str | None, find: Callable[[str], str], settings: DownloadSettings) -> Artifact:
    cache = cache_dir(os.environ)
    image = image_reference(src)
    if image:
        if image.archive:
            image = replace(image, name=find(image.name))
        path = str(binary.get("image_path") or "/usr/bin/%s" % binary.get("name"))
        return ImageProgram(image, path, expected, cache, Skopeo(settings.registry, settings.architecture), settings.run)
    if "://" not in src:
        return LocalFile(pathlib.Path(find(src)), expected, cache)
    if expected:
        return Download(src, expected, cache, settings.open_url)
    if settings.unchecked:
        return UncheckedDownload(src, settings.run, cache, settings.open_url)
    raise Refused(
        "binary.checksum is missing. Set it to the sha256:<hex> of the file at the URL, "
        "or accept a download without a checksum with -e horaedb_cluster_unchecked_downloads=true."
    )


@dataclass(frozen=True)
class LocalFile(Artifact):
    """A file on the controller."""

    path: pathlib.Path
    expected: str | None
    cache: pathlib.Path

    def sha256(self) -> str:
        actual = digest_of(self.path, self.cache)
        if self.expected and actual != self.expected:
            raise Refused(
                "binary.checksum is sha256:%s, but %s on the controller has sha256:%s. Correct the checksum or the path."
                % (self.expected, self.path, actual)
            )
        return actual

    def size(self) -> int:
        self.sha256()
        return self.path.stat().st_size

    def local(self) -> pathlib.Path:
        self.sha256()
        return self.path


@dataclass(frozen=True)
class Download(Artifact):
    """A file at an http, https or file URL with a known digest. It is downloaded only if the cache lacks it."""

    url: str
    expected: str
    cache: pathlib.Path
    open_url: Callable[..., Any]

    def sha256(self) -> str:
        return self.expected

    def size(self) -> int:
        return cached_size(self.cache, self.expected)

    def local(self) -> pathlib.Path:
        with locked(self.cache / "artifacts" / self.expected):
            return cached_file(self.cache, self.expected) or keep(self.cache, lambda stream: fetch(self.url, stream, self.open_url), self._check)

    def _check(self, actual: str) -> None:
        if actual != self.expected:
            raise Refused(
                "%s returned a file with sha256:%s, but binary.checksum is sha256:%s. Correct the checksum, or don't use this source."
                % (redact_url(self.url), actual, self.expected)
            )


@dataclass(frozen=True)
class UncheckedDownload(Artifact):
    """A file at a URL without a checksum, which the operator has permitted. It is downloaded once per run."""

    url: str
    run: str
    cache: pathlib.Path
    open_url: Callable[..., Any]

    def sha256(self) -> str:
        return self._resolve().digest

    def size(self) -> int:
        return cached_size(self.cache, self.sha256())

    def local(self) -> pathlib.Path:
        sha256 = self.sha256()
        path = cached_file(self.cache, sha256) or self._fetched()
        if path.name != sha256:
            raise Refused("%s returned two different files in the same run: try again." % redact_url(self.url))
        return path

    def remarks(self) -> List[str]:
        unchecked = "%s was installed without a checksum. The received file has sha256:%s; set this checksum." % (redact_url(self.url), self.sha256())
        return [*self._resolve().remarks(), unchecked]

    def _resolve(self) -> Resolved:
        return once_in_a_run(self.cache, self.run, self.url, lambda: self._fetched().name)

    def _fetched(self) -> pathlib.Path:
        return keep(self.cache, lambda stream: fetch(self.url, stream, self.open_url))


@dataclass(frozen=True)
class Mirrors(Artifact):
    """Several sources of one program, tried in their order."""

    sources: Sequence[Artifact]
    failures: List[str] = field(default_factory=list)

    def sha256(self) -> str:
        return self._first(lambda source: source.sha256())

    def size(self) -> int:
        return self._first(lambda source: source.size())

    def local(self) -> pathlib.Path:
        sha256 = self.sha256()

        def matching_file(source: Artifact) -> pathlib.Path:
            path = source.local()
            if source.sha256() != sha256:
                raise Refused("a mirror has another program, with sha256:%s instead of sha256:%s." % (source.sha256(), sha256))
            return path

        return self._first(matching_file)

    def remarks(self) -> List[str]:
        failures = ["A mirror failed, so the next one was used. %s" % failure for failure in self.failures]
        return failures + self._first(lambda source: source.remarks())

    def _first(self, request: Callable[[Artifact], T]) -> T:
        failures = []
        for source in self.sources:
            try:
                response = request(source)
            except Refused as refused:
                failures.append(str(refused))
                continue
            self.failures.extend(failure for failure in failures if failure not in self.failures)
            return response
        raise Unavailable("none of %d mirrors has it: %s" % (len(self.sources), " ".join(failures)))


def fetch(url: str, stream: IO[bytes], open_url: Callable[..., Any]) -> None:
    """Write the content of a URL to the stream."""
    try:
        with open_url(url, timeout=_TIMEOUT, http_agent="horaedb.cluster") as response:
            shutil.copyfileobj(response, stream, _CHUNK)
            length = int(response.headers.get("Content-Length") or stream.tell())
    except urllib.error.HTTPError as error:
        raise Unavailable("%s answers %d %s: check the address." % (redact_url(url), error.code, error.reason)) from error
    except urllib.error.URLError as error:
        raise Unavailable("the controller can't fetch %s: %s." % (redact_url(url), _reason_text(error.reason))) from error
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise Unavailable("the controller can't fetch %s: %s." % (redact_url(url), _reason_text(error))) from error
    if stream.tell() < length:
        raise Unavailable("the download of %s ended after %d of %d bytes: try again." % (redact_url(url), stream.tell(), length))


def redact_url(url: str) -> str:
    """Remove login and query from a URL, because they may contain secrets."""
    parts = urllib.parse.urlsplit(url)
    return urllib.parse.urlunsplit((parts.scheme, parts.netloc.rpartition("@")[2], parts.path, "", ""))


def _reason_text(reason: object) -> str:
    return str(getattr(reason, "strerror", None) or reason).rstrip(".")
