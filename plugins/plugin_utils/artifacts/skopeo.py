# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Access registries with skopeo, which the distributions provide."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field

from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.cache import Unavailable
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_reference import ImageReference

# Seconds. A registry that needs longer for a digest is down. A pull may use a slow connection.
INSPECT_LIMIT = 60
PULL_LIMIT = 1800
_MESSAGE = re.compile(r'msg="((?:[^"\\]|\\.)*)"')

_LOGIN = "it requires a login: set horaedb_cluster_registry_username and horaedb_cluster_registry_password, or log in with: skopeo login"

# Word in a registry's error message -> explanation. The most specific words come first.
_EXPLANATIONS = (
    ("unauthorized", _LOGIN),
    ("authentication required", _LOGIN),
    ("denied", "this login may not read it, or there is no such image"),
    ("manifest unknown", "it has no such tag or digest"),
    ("name unknown", "it has no such image"),
    ("Digest did not match", "the received data doesn't match the digest"),
    ("server gave HTTP response to HTTPS client", "it doesn't use TLS. To accept this, set horaedb_cluster_registry_tls_verify=false"),
    ("x509:", "its certificate isn't trusted on the controller. Install its CA there, or set horaedb_cluster_registry_tls_verify=false"),
    ("no such host", "its name can't be resolved on the controller"),
    ("connection refused", "nothing listens there"),
    ("unexpected EOF", "the transfer was interrupted: try again"),
    ("policy.json", "skopeo has no policy on the controller: install the package containers-common"),
)

Run = Callable[..., "subprocess.CompletedProcess[bytes]"]


@dataclass(frozen=True)
class Registry:
    """The login for a registry. The password never appears in a repr or on a command line."""

    username: str = ""
    password: str = field(default="", repr=False)
    tls_verify: bool = True


@dataclass(frozen=True)
class Skopeo:
    registry: Registry
    architecture: str
    run: Run = subprocess.run

    def digest(self, reference: ImageReference) -> str:
        """Return the digest that the tag has now. For an image with several architectures it is the digest of the index."""
        # The digest is computed from the registry's original bytes.
        manifest = self._call(["inspect", "--raw"], [reference.exact()], reference, INSPECT_LIMIT)
        return "sha256:" + hashlib.sha256(manifest).hexdigest()

    def pull(self, reference: ImageReference, layout: pathlib.Path) -> None:
        """Pull the image into a new OCI layout. skopeo checks the digest of each blob."""
        self._call(
            ["copy", "--quiet", "--dest-oci-accept-uncompressed-layers"], [reference.exact(), "oci:%s" % layout], reference, PULL_LIMIT
        )

    def _call(self, verb: Sequence[str], arguments: Sequence[str], reference: ImageReference, limit: int) -> bytes:
        program = shutil.which("skopeo")
        if program is None:
            raise Unavailable(
                "%s: skopeo is not on this controller's PATH. Install it (apt-get install skopeo, dnf install skopeo), or give the image as "
                "an archive: oci-archive:/path." % reference
            )
        prefix = "--src-" if verb[0] == "copy" else "--"
        with self._login(reference) as authfile:
            options = ["%stls-verify=%s" % (prefix, str(self.registry.tls_verify).lower())]
            if authfile:
                options += [prefix + "authfile", authfile]
            command = [program, "--override-os=linux", "--override-arch=" + self.architecture, *verb, *options, *arguments]
            try:
                process = self.run(command, capture_output=True, stdin=subprocess.DEVNULL, timeout=limit, check=False)
            except subprocess.TimeoutExpired:
                raise Unavailable("%s: the registry didn't answer within %d s." % (reference, limit)) from None
        if process.returncode != 0:
            raise Unavailable("%s: %s." % (reference, explain(process.stderr.decode(errors="replace"))))
        return bytes(process.stdout)

    @contextlib.contextmanager
    def _login(self, reference: ImageReference) -> Iterator[str]:
        """Provide the login in a file that only this user can read, while skopeo runs. Without a login the path is empty, and skopeo uses its own logins."""
        if not self.registry.username:
            yield ""
            return
        text = "%s:%s" % (self.registry.username, self.registry.password)
        login = {"auths": {reference.registry: {"auth": base64.b64encode(text.encode()).decode()}}}
        with tempfile.TemporaryDirectory(prefix="horaedb-login-") as folder:
            path = os.path.join(folder, "auth.json")
            with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w", encoding="utf-8") as stream:
                json.dump(login, stream)
            yield path


def explain(stderr: str) -> str:
    """Return an explanation with a remedy, followed by skopeo's last message."""
    messages = [message.replace('\\"', '"') for message in _MESSAGE.findall(stderr)] or stderr.strip().splitlines() or ["skopeo printed nothing"]
    last = messages[-1].strip().rstrip(".")
    explanation = next((text for word, text in _EXPLANATIONS if word.lower() in last.lower()), None)
    return "%s (%s)" % (explanation, last) if explanation else last
