# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Parse image references in skopeo's format: docker://registry/name:tag@sha256:..., oci-archive:/path, docker-archive:/path.

Pure. The image itself isn't accessed.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace

from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused

REGISTRY = "docker"
OCI_ARCHIVE = "oci-archive"
DOCKER_ARCHIVE = "docker-archive"

_PREFIXES = {"docker://": REGISTRY, "oci-archive:": OCI_ARCHIVE, "docker-archive:": DOCKER_ARCHIVE}
_DOCKER_HUB = "docker.io"
_PART = r"[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*"
# As in docker: a registry needs a dot or a port, except localhost.
_HOST = r"(?:(?:localhost|[A-Za-z0-9-]+(?:\.[A-Za-z0-9-]+)+|\[[0-9a-fA-F:]+\])(?::[0-9]+)?|[A-Za-z0-9-]+:[0-9]+)"
_NAME = re.compile(r"(?:%s/)?%s(?:/%s)*\Z" % (_HOST, _PART, _PART))
_TAG = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}\Z")
_DIGEST = re.compile(r"sha256:[0-9a-f]{64}\Z")


@dataclass(frozen=True)
class ImageReference:
    """An image reference. `name`: registry and repository, or the path of an archive. `digest`: empty, or sha256: and 64 hexadecimal digits."""

    transport: str
    name: str
    tag: str = ""
    digest: str = ""

    @property
    def archive(self) -> bool:
        """Whether the image is a file on the controller, which needs no network."""
        return self.transport != REGISTRY

    @property
    def qualified_name(self) -> str:
        """The name with its registry, so that the configuration of engine and host can't select another registry."""
        first, slash, _rest = self.name.partition("/")
        if slash and ("." in first or ":" in first or first == "localhost"):
            return self.name
        return "/".join((_DOCKER_HUB, self.name) if slash else (_DOCKER_HUB, "library", self.name))

    @property
    def registry(self) -> str:
        return self.qualified_name.partition("/")[0]

    def at(self, digest: str) -> ImageReference:
        return replace(self, digest=digest)

    def exact(self) -> str:
        """Return the reference with either the digest or, without one, the tag. Some clients don't accept both."""
        return str(replace(self, tag="") if self.digest else self)

    def __str__(self) -> str:
        prefix = next(prefix for prefix, transport in _PREFIXES.items() if transport == self.transport)
        return "".join((prefix, self.name, self.tag and ":" + self.tag, self.digest and "@" + self.digest))


def image_reference(text: str) -> ImageReference | None:
    """Parse an image reference. Returns None for a path or URL of a file. Raises Refused for an invalid reference."""
    prefix = next((prefix for prefix in _PREFIXES if text.startswith(prefix)), None)
    if prefix is None:
        return None
    transport, location = _PREFIXES[prefix], text.removeprefix(prefix)
    rest, at, digest = location.rpartition("@") if "@" in location else (location, "", "")
    # A path may contain an @. In a registry's name it would belong to a login.
    if at and (not _DIGEST.match(digest) or (transport == REGISTRY and "@" in rest)):
        # Don't repeat the text, which may be a password.
        raise Refused(
            "%s: the text after the @ is not sha256: and 64 hexadecimal digits. A login is set by "
            "horaedb_cluster_registry_username and horaedb_cluster_registry_password."
            % prefix
        )
    # A colon before the last slash belongs to the registry's port.
    folder, slash, last = rest.rpartition("/")
    base, colon, tag = last.partition(":")
    name = folder + slash + base
    if colon and not _TAG.match(tag):
        raise Refused("%s: %r is not a tag." % (text, tag))
    if transport == REGISTRY:
        if not _NAME.match(name):
            raise Refused(
                "%s is not the name of an image. Write docker://registry.example.com/name:tag@sha256:<digest>, in lower case."
                % text
            )
        if not tag and not digest:
            raise Refused("%s has neither a tag nor a digest. Add one to select the version." % text)
    elif not base:
        raise Refused("%s names no file. Write %s/path/to/image.tar." % (text, prefix))
    return ImageReference(transport, name, tag, digest)
