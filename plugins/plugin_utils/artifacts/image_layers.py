# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Find the layers of an image in an OCI layout (a folder or a tar archive) or in an archive of `docker save`.

Every blob is compared with the digest in its name.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import posixpath
import tarfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import IO, Any, Protocol

from ansible_collections.horaedb.cluster.plugins.module_utils.common.digest import sha256_of_stream
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused

# Maximum size of indexes, manifests and configurations, which are a few kilobytes.
_LIMIT = 4 << 20
_INDEXES = ("application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json")
_TAG_NAME = "org.opencontainers.image.ref.name"


class Files(Protocol):
    """The files of an image, in a folder or an archive."""

    def has(self, name: str) -> bool: ...

    def open(self, name: str) -> IO[bytes]: ...


class Folder:
    def __init__(self, path: pathlib.Path) -> None:
        self._path = path

    def has(self, name: str) -> bool:
        return (self._path / name).is_file()

    def open(self, name: str) -> IO[bytes]:
        return (self._path / name).open("rb")


class Archive:
    """An open tar archive. Damage raises an OSError or a TarError."""

    def __init__(self, archive: tarfile.TarFile) -> None:
        self._archive = archive
        self._members = {posixpath.normpath(member.name): member for member in archive}

    def has(self, name: str) -> bool:
        return name in self._members

    def open(self, name: str) -> IO[bytes]:
        # Old versions of `docker save` write a repeated layer as a symlink.
        stream = self._archive.extractfile(self._members[name])
        if stream is None:
            raise Refused("%s in the archive is not a file." % name)
        return stream


@dataclass(frozen=True)
class Layer:
    """A layer. `sha256`: digest of the file as stored, possibly compressed. `size`: -1 if unknown."""

    files: Files
    name: str
    sha256: str
    size: int = -1

    def __str__(self) -> str:
        return "layer sha256:%s" % self.sha256

    def verified(self) -> IO[bytes]:
        """Open the layer at its start, after its digest has been checked."""
        return _open_verified(self.files, self.name, self.sha256, self.size, str(self))


def layers_of(files: Files, tag: str, digest: str, architecture: str) -> list[Layer]:
    """Return the layers, the lowest first. Raises Refused if the image doesn't exist or has another architecture."""
    try:
        if files.has("index.json"):
            return _oci_layers(files, tag, digest, architecture)
        if files.has("manifest.json"):
            return _docker_layers(files, tag, digest, architecture)
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise Refused("its manifest isn't one: %s %s." % (type(error).__name__, error)) from error
    raise Refused("it isn't an image, because it contains neither index.json nor manifest.json.")


def manifest_of(files: Files, tag: str, digest: str, architecture: str) -> Any:
    """Return the manifest of the selected image in an OCI layout."""
    entries = list(_read(files, "index.json").get("manifests") or ())
    entry = _entry_by_digest(files, entries, digest) if digest else _entry_by_tag(entries, tag)
    manifest = _document(files, entry)
    if _is_index(entry, manifest):
        manifest = _document(files, _entry_by_platform(manifest["manifests"], architecture))
    return manifest


def _oci_layers(files: Files, tag: str, digest: str, architecture: str) -> list[Layer]:
    manifest = manifest_of(files, tag, digest, architecture)
    _check_architecture(_document(files, manifest["config"]), architecture)
    return [Layer(files, _blob(entry["digest"]), _hex(entry["digest"]), int(entry["size"])) for entry in manifest["layers"]]


def _entry_by_tag(entries: Sequence[Mapping[str, Any]], tag: str) -> Mapping[str, Any]:
    names = [str((entry.get("annotations") or {}).get(_TAG_NAME, "")) for entry in entries]
    matches = [entry for entry, name in zip(entries, names, strict=True) if not tag or name == tag or name.endswith(":" + tag)]
    if len(matches) == 1:
        return matches[0]
    available = ", ".join(filter(None, names)) or "none has a name"
    predicate = "is " + tag if tag else "may be meant"
    raise Refused("%s of its %d images %s (%s)." % ("more than one" if matches else "none", len(entries), predicate, available))


def _entry_by_digest(files: Files, entries: Sequence[Mapping[str, Any]], digest: str) -> Mapping[str, Any]:
    """Return the entry with the digest, from the top level or from one of its indexes."""
    inner: list[Mapping[str, Any]] = []
    for entry in entries:
        if entry.get("digest") == digest:
            return entry
        if _is_index(entry, {}):
            inner += _document(files, entry)["manifests"]
    for entry in inner:
        if entry.get("digest") == digest:
            return entry
    available = ", ".join(str(entry.get("digest")) for entry in entries)
    raise Refused("it contains %s instead of %s." % (available or "nothing", digest))


def _is_index(entry: Mapping[str, Any], document: Mapping[str, Any]) -> bool:
    return entry.get("mediaType") in _INDEXES or "manifests" in document


def _entry_by_platform(entries: Sequence[Mapping[str, Any]], architecture: str) -> Mapping[str, Any]:
    platforms = [entry.get("platform") or {} for entry in entries]
    for entry, platform in zip(entries, platforms, strict=True):
        if (platform.get("os"), platform.get("architecture")) == ("linux", architecture):
            return entry
    available = sorted({"%s/%s" % (platform.get("os"), platform.get("architecture")) for platform in platforms})
    raise Refused("it has no image for linux/%s, only for %s." % (architecture, ", ".join(available)))


def _check_architecture(config: Mapping[str, Any], architecture: str) -> None:
    built_for = config.get("architecture")
    if built_for and built_for != architecture:
        raise Refused("it is built for %s instead of %s (horaedb_cluster_image_architecture)." % (built_for, architecture))


def _docker_layers(files: Files, tag: str, digest: str, architecture: str) -> list[Layer]:
    if digest:
        raise Refused("an archive from `docker save` has no digest. Remove the digest, and set the checksum of the program.")
    images = _read(files, "manifest.json")
    matches = [image for image in images if not tag or any(name.endswith(":" + tag) for name in image.get("RepoTags") or ())]
    if len(matches) != 1:
        available = ", ".join(name for image in images for name in image.get("RepoTags") or ())
        raise Refused("%d of its %d images match. It contains: %s." % (len(matches), len(images), available or "none with a name"))
    config = _read(files, matches[0]["Config"])
    _check_architecture(config, architecture)
    names, digests = matches[0]["Layers"], config["rootfs"]["diff_ids"]
    if len(names) != len(digests):
        raise Refused("it lists %d layers, and digests of %d." % (len(names), len(digests)))
    return [Layer(files, name, _hex(digest)) for name, digest in zip(names, digests, strict=True)]


def _read(files: Files, name: str) -> Any:
    with _open(files, name, name) as stream:
        return _parse_json(stream.read(_LIMIT), name)


def _document(files: Files, entry: Mapping[str, Any]) -> Any:
    name = str(entry["digest"])
    with _open_verified(files, _blob(name), _hex(name), int(entry.get("size", -1)), name) as stream:
        return _parse_json(stream.read(_LIMIT), name)


def _parse_json(text: bytes, name: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        raise Refused("%s in it is not JSON." % name) from None


def _blob(digest: str) -> str:
    return "blobs/sha256/" + _hex(digest)


def _hex(digest: str) -> str:
    kind, _colon, text = str(digest).partition(":")
    if kind != "sha256" or len(text) != 64 or set(text) - set("0123456789abcdef"):
        raise Refused("it names a blob by %r, which is not sha256: and 64 hexadecimal digits." % digest)
    return text


def _open(files: Files, name: str, label: str) -> IO[bytes]:
    if not files.has(name):
        raise Refused("%s is missing in it." % label)
    return files.open(name)


def _open_verified(files: Files, name: str, sha256: str, size: int, label: str) -> IO[bytes]:
    stream = _open(files, name, label)
    actual = sha256_of_stream(stream)
    if actual != sha256:
        position = stream.tell()
        stream.close()
        detail = "%d of %d bytes are there" % (position, size) if 0 <= position < size else "its content has sha256:%s" % actual
        raise Refused("%s is damaged: %s." % (label, detail))
    stream.seek(0)
    return stream


@contextlib.contextmanager
def archive_files(path: pathlib.Path) -> Iterator[Files]:
    """Provide the files of an archive on the controller while it is open."""
    try:
        with tarfile.open(path) as archive:
            yield Archive(archive)
    except (tarfile.TarError, EOFError) as error:
        raise Refused("it isn't a complete tar archive: %s." % error) from error
