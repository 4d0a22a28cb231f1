# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Select the image for a container engine on a host: an image in a registry by its digest, or an image in an archive on the controller.

Nothing is downloaded here. The host's engine pulls the image, and an archive is only sent to hosts that lack its image.
"""

from __future__ import annotations

import hashlib
import io
import json
import os
import pathlib
import tarfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import IO, Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.common.atomic_write import replacing
from ansible_collections.horaedb.cluster.plugins.module_utils.service import container
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused, sha256_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.cache import cache_dir, digest_of, locked
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.fetch_binary import redact_url
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_layers import Archive, archive_files, layers_of, manifest_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_reference import OCI_ARCHIVE, ImageReference, image_reference

# Bytes. Only small JSON files are read from an archive.
_JSON_LIMIT = 4 << 20


@dataclass(frozen=True)
class HostImage:
    """An image for a host. `reference`: the name for the engine. `archive`: the archive on the controller, None for a registry.

    `repack` writes the archive in the engine's format, None if it already has that format.
    """

    reference: str
    archive: Optional[pathlib.Path] = None
    repack: Optional[Callable[[IO[bytes]], None]] = field(default=None, compare=False)

    def loadable(self) -> pathlib.Path:
        """Return the file to send to the hosts. All hosts of a run get the same file from the cache."""
        if self.archive is None or self.repack is None:
            return pathlib.Path(self.archive or "")
        path = cache_dir(os.environ) / "images" / (self.reference[-64:] + ".tar")
        with locked(path):
            if not path.exists():
                with replacing(str(path)) as stream:
                    self.repack(stream)
        return path


def host_image(image: Mapping[str, Any], find: Callable[[str], str], architecture: str) -> HostImage:
    """Convert the option `image` of the module `daemon`. `find` returns the path of a file on the controller. Raises Refused.

    architecture: selects an image if an archive has several with the same name.
    """
    src, checksum = str(image.get("src") or ""), image.get("checksum")
    reference = image_reference(src)
    if reference is None:
        raise Refused(
            "%s runs images, but %s isn't an image. Write docker://registry.example.com/name:tag@sha256:<digest>, docker-archive:/path or "
            "oci-archive:/path." % (image.get("engine"), named(image["src"]) if src else "an empty name")
        )
    if reference.archive:
        return _from_archive(reference, pathlib.Path(find(reference.name)), checksum, architecture, _engine(str(image.get("engine"))))
    if checksum:
        raise Refused("the digest in the name %s already pins the image. Remove the checksum." % reference)
    if not reference.digest:
        raise Refused(
            "%s has no digest. Each host pulls the image itself, so a tag could give each host a different image. Append the digest, %s@sha256:..., "
            "as `skopeo inspect --format '{{.Digest}}' %s` prints it." % (reference, reference, reference)
        )
    return HostImage("%s@%s" % (reference.qualified_name, reference.digest))


def named(src: Any) -> str:
    """Return one or several sources for messages, without passwords."""
    return ", ".join(redact_url(source) if "://" in source else source for source in map(str, src if isinstance(src, list) else [src]))


def packages_of(engine: str) -> list[dict[str, str]]:
    """Return the engine's packages for the option `packages` of the module `daemon`."""
    return [{"name": name, "provides": path} for name, path in _engine(engine).packages]


def _engine(name: str) -> container.Engine:
    try:
        return container.engine_of(name)
    except ValueError as error:
        raise Refused("image.engine: %s." % error) from None


def _from_archive(source: ImageReference, path: pathlib.Path, checksum: Optional[str], architecture: str, engine: container.Engine) -> HostImage:
    actual = digest_of(path, cache_dir(os.environ))
    if checksum and actual != sha256_of(checksum, "checksum"):
        raise Refused("the checksum is %s, but %s on the controller has sha256:%s. Correct the checksum or the path." % (checksum, path, actual))
    try:
        with tarfile.open(path) as archive:
            config = _oci_config(archive, source, architecture) if source.transport == OCI_ARCHIVE else _docker_config(archive, source)
            data = _member(archive, config)
    except (Refused, tarfile.TarError, OSError, AttributeError, KeyError, TypeError, ValueError, EOFError) as error:
        raise Refused("%s on the controller is not the archive of one image: %s." % (path, str(error).rstrip("."))) from None
    reference = engine.loaded_as % hashlib.sha256(data).hexdigest()
    if engine.name != "docker":
        return HostImage(reference, path)
    return HostImage(reference, path, lambda stream: _write_for_docker(stream, path, source, architecture, data, reference))


def _write_for_docker(stream: IO[bytes], path: pathlib.Path, source: ImageReference, architecture: str, config: bytes, name: str) -> None:
    """Write an archive that `docker load` accepts with both of its image stores. The image gets the name `name`."""
    with archive_files(path) as files, tarfile.open(fileobj=stream, mode="w") as target:
        layers = layers_of(files, source.tag, source.digest, architecture)
        # An image may contain the same layer twice.
        for layer in {layer.sha256: layer for layer in layers}.values():
            with layer.verified() as content:
                size = content.seek(0, os.SEEK_END)
                content.seek(0)
                _add(target, layer.sha256 + ".tar", content, size)
        names = [layer.sha256 + ".tar" for layer in layers]
        manifest = json.dumps([{"Config": "config.json", "RepoTags": [name], "Layers": names}]).encode()
        for file, text in (("config.json", config), ("manifest.json", manifest)):
            _add(target, file, io.BytesIO(text), len(text))


def _add(archive: tarfile.TarFile, name: str, content: IO[bytes], size: int) -> None:
    member = tarfile.TarInfo(name)
    member.size = size
    archive.addfile(member, content)


def _docker_config(archive: tarfile.TarFile, source: ImageReference) -> str:
    images = json.loads(_member(archive, "manifest.json"))
    if source.digest:
        raise ValueError("a Docker archive has no digest of its image; horaemeta_checksum or horaedb_checksum pins the file")
    tags = [[str(tag).rpartition(":")[2] for tag in image.get("RepoTags") or ()] for image in images]
    matches = [index for index, names in enumerate(tags) if not source.tag or source.tag in names]
    if len(matches) != 1:
        raise ValueError("it has %d images%s" % (len(matches), " with the tag " + source.tag if source.tag else "; write path:tag to choose one"))
    return str(images[matches[0]]["Config"])


def _oci_config(archive: tarfile.TarFile, source: ImageReference, architecture: str) -> str:
    manifest = manifest_of(Archive(archive), source.tag, source.digest, architecture)
    return "blobs/" + str(manifest["config"]["digest"]).replace(":", "/")


def _member(archive: tarfile.TarFile, name: str) -> bytes:
    names = {member.name.removeprefix("./"): member for member in archive.getmembers()}
    stream = archive.extractfile(names[name]) if name in names else None
    if stream is None:
        raise ValueError("it has no %s" % name)
    return stream.read(_JSON_LIMIT)
