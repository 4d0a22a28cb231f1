# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The desired state of one daemon on one host: validated data, identified by a digest.

Pure: nothing here reads the host.
"""

from __future__ import annotations

import base64
import hashlib
import json
import posixpath
import re
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Dict, Mapping, Optional, Sequence, Tuple, Union

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.service import container

# Part of every digest. Increase it when the layout on the host changes, so that old generations aren't mistaken for new ones.
LAYOUT = 1

MARK = "HORAE_GENERATION"
# The end of the comment of every account that the collection creates. Only these accounts are ever removed.
ACCOUNT_MARK = "(created by horaedb.cluster)"
MANIFEST = "manifest.json"
ENVIRONMENT = "environment"
# The operator's own lines in a unit follow this line. verify.py refuses them if systemd would ignore them.
FURTHER = "# Further lines, which win:"

# For units with and without a container. A read-only volume has no data.
_USER = re.compile(r"^User=(.+)$|\bid -u ([\w.-]+)", re.MULTILINE)
_WRITABLE = re.compile(r'^ReadWritePaths=(.+)$|--volume=([^\s":]+):[^\s":]+(?=["\s]|$)', re.MULTILINE)
_MARKED = re.compile(r"^\s*Environment=.*\b%s=([A-Za-z0-9._-]+)" % MARK, re.MULTILINE)
_ENV_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*\Z")
_PLAIN_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9._-]*\Z")
_SHA256 = re.compile(r"sha256:([0-9a-f]{64})\Z")
_PINNED = re.compile(r"(?:(?:[A-Za-z0-9][^\s@]*@)?sha256:|%s)[0-9a-f]{64}\Z" % re.escape(container.LOADED_IN_DOCKER))


class Refused(Failure):
    """The run can't continue until the operator changes something. The text contains the remedy."""

    kind = "daemon.refused"


@dataclass(frozen=True)
class Binary:
    """An executable that is part of the generation."""

    name: str
    sha256: str
    version_command: Tuple[str, ...]


@dataclass(frozen=True)
class Image:
    """The image that a container engine runs. `reference` ends with a digest, so that it always identifies the same image."""

    engine: str
    reference: str
    program: str
    version_command: Tuple[str, ...]


@dataclass(frozen=True)
class Outside:
    """A file outside the generations, for sysusers.d, tmpfiles.d or logrotate.d."""

    path: str
    content: str
    mode: int
    apply: str


@dataclass(frozen=True)
class Layout:
    """The daemon's paths on the host."""

    name: str
    root: str

    @property
    def root_target(self) -> str:
        """The root, spelled so that lstat() follows it if it is a link."""
        return self.root + "/."

    @property
    def generations(self) -> str:
        return posixpath.join(self.root, "generations")

    def generation(self, generation: str) -> str:
        return posixpath.join(self.generations, generation)

    def link(self, name: str) -> str:
        """Return the path of the link `current`, `previous` or `staged`."""
        return posixpath.join(self.root, name)

    @property
    def lock(self) -> str:
        return posixpath.join(self.root, ".lock")

    @property
    def record(self) -> str:
        """The list of all paths that were created outside the root, for the removal."""
        return posixpath.join(self.root, "outside.json")

    @property
    def distrusted(self) -> str:
        """The systemd invocation that may have read a file edited by hand. See plan.py."""
        return posixpath.join(self.root, "distrusted")

    @property
    def service(self) -> str:
        return self.name + ".service"

    @property
    def unit(self) -> str:
        return posixpath.join("/etc/systemd/system", self.service)


@dataclass(frozen=True)
class Desired:
    """The complete desired state of one daemon on one host."""

    name: str
    root: str
    user: str
    group: str
    binary: Optional[Binary]
    executable: str
    configs: Tuple[Tuple[str, str], ...]
    environment: Tuple[Tuple[str, str], ...]
    unit_text: str
    checks: Tuple[Tuple[str, ...], ...]
    outside: Tuple[Outside, ...]
    links: Tuple[Tuple[str, str], ...]
    image: Optional[Image] = None
    # Text that the program's version output must contain; empty if any output is valid. Not part of the generation, because it doesn't change the process.
    product: str = ""
    # The digest of a generation that is already on the host. Only name, root and unit_text are needed to start it.
    staged: str = ""
    # The names of the configs that a diff must not show.
    secret_configs: Tuple[str, ...] = ()
    # The names of the configs that a diff shows as one digest.
    code_configs: Tuple[str, ...] = ()
    base64_configs: Tuple[str, ...] = ()

    @cached_property
    def layout(self) -> Layout:
        return Layout(self.name, self.root)

    @cached_property
    def generation(self) -> str:
        """A digest of everything that a restart would change for the process, and nothing else."""
        parts = (
            LAYOUT,
            self.name,
            self.root,
            self.user,
            self.group,
            self._runs,
            self.configs,
            self.environment,
            self.unit_text,
        )
        return self.staged or hashlib.sha256(json.dumps(parts).encode()).hexdigest()[:12]

    @property
    def _runs(self) -> Union[Tuple[str, ...], str]:
        if self.image:
            return self.image.engine, self.image.reference, self.image.program
        return (self.binary.name, self.binary.sha256) if self.binary else self.executable

    @property
    def directory(self) -> str:
        return self.layout.generation(self.generation)

    def fill(self, text: str, directory: Optional[str] = None) -> str:
        """Replace the placeholders. `directory`: the generation's directory, if it isn't in its final place."""
        return (
            text.replace("@dir@", directory or self.directory)
            .replace("@generation@", self.generation)
            .replace("@current@", self.layout.link("current"))
            .replace("@image@", self.image.reference if self.image else "@image@")
        )

    @property
    def unit(self) -> str:
        return self.fill(self.unit_text)

    @property
    def program(self) -> str:
        """The file that the unit runs."""
        return posixpath.join(self.directory, self.binary.name) if self.binary else self.executable

    @cached_property
    def texts(self) -> Dict[str, bytes]:
        """The files of the generation except its binary, by name."""
        texts = {name: base64.b64decode(content) if name in self.base64_configs else content.encode() for name, content in self.configs}
        texts[ENVIRONMENT] = environment_file(self.environment).encode()
        texts[self.layout.service] = self.unit.encode()
        return texts


def environment_file(environment: Sequence[Tuple[str, str]]) -> str:
    """Return the text that systemd's EnvironmentFile= reads back as exactly these values. A dollar sign has no special meaning there."""
    return "".join('%s="%s"\n' % (name, value.replace("\\", "\\\\").replace('"', '\\"')) for name, value in environment)


def generation_of(unit: Optional[str]) -> Optional[str]:
    """Return the generation that a unit names; None if the unit isn't from this collection."""
    match = _MARKED.search(unit or "")
    return match.group(1) if match else None


def place_of(unit: str) -> Tuple[str, ...]:
    """Return the directories that the unit's process may write to, which have its data, and their owner. Empty if there are none."""
    places = {path for paths, volume in _WRITABLE.findall(unit) for path in (paths or volume).split()}
    return tuple(sorted(places | {user or number for user, number in _USER.findall(unit)})) if places else ()


def sha256_of(checksum: str, variable: str) -> str:
    """Return the digest in a `sha256:<hex>` reference."""
    match = _SHA256.match(checksum.strip().lower())
    if not match:
        raise Refused("%s is %r; it has to be sha256: followed by the 64 hex digits that `sha256sum FILE` prints." % (variable, checksum))
    return match.group(1)


def from_options(options: Mapping[str, Any]) -> Desired:
    """Create the desired state from the module's options. Raises Refused with the remedy if they are invalid."""
    name = _checked_name(options["name"], "name")
    layout = Layout(name, root_of(options))
    binary = _binary(options.get("binary"))
    executable = options.get("executable") or ""
    image = _image(options.get("image"))
    if sum(map(bool, (binary, executable, image))) != 1:
        raise Refused("%s: set exactly one of binary, executable and image." % name)
    unit = options.get("unit") or ""
    if "%s=@generation@" % MARK not in unit:
        raise Refused(
            "unit: the text of %s must carry the line Environment=%s=@generation@; it identifies the generation of the "
            "process." % (layout.service, MARK)
        )
    if image and "@image@" not in unit:
        raise Refused("unit: the text of %s must name the image that it runs as @image@." % layout.service)
    configs = tuple((_checked_name(c["name"], "configs"), c["content"]) for c in options.get("configs") or ())
    _refuse_duplicates([c for c, _content in configs] + [MANIFEST, ENVIRONMENT, layout.service] + ([binary.name] if binary else []))
    return Desired(
        name=name,
        root=layout.root,
        user=options["user"],
        group=options["group"],
        binary=binary,
        executable=executable,
        configs=configs,
        environment=_environment(options.get("environment") or {}),
        unit_text=unit,
        checks=tuple(tuple(argv) for argv in options.get("checks") or ()),
        outside=outside_of(options),
        links=links_of(options),
        image=image,
        product=options.get("product") or "",
        secret_configs=tuple(config["name"] for config in options.get("configs") or () if config.get("secret")),
        code_configs=tuple(config["name"] for config in options.get("configs") or () if config.get("code")),
        base64_configs=tuple(config["name"] for config in options.get("configs") or () if config.get("base64")),
    )


def from_generation(layout: Layout, generation: str, unit: str) -> Desired:
    """Create the desired state from a generation on the host and its unit."""
    return Desired(layout.name, layout.root, "", "", None, "", (), (), unit, (), (), (), staged=generation)


def root_of(options: Mapping[str, Any]) -> str:
    root = _absolute_path(options["root"], "root")
    # `absent` removes everything below the root, so each daemon needs its own.
    if root.count("/") < 2:
        raise Refused("root is %s; it has to be a directory of this daemon's own, such as /opt/%s." % (root, options["name"]))
    return root


def outside_of(options: Mapping[str, Any]) -> Tuple[Outside, ...]:
    return tuple(
        Outside(_absolute_path(f["path"], "files"), f["content"], int(str(f["mode"]), 8), f["apply"]) for f in options.get("files") or ()
    )


def links_of(options: Mapping[str, Any]) -> Tuple[Tuple[str, str], ...]:
    return tuple((_absolute_path(link["path"], "links"), link["target"]) for link in options.get("links") or ())


def _binary(option: Optional[Mapping[str, Any]]) -> Optional[Binary]:
    if not option:
        return None
    if not option.get("checksum"):
        raise Refused("binary.checksum is missing: sha256:<hex> of %s." % option["name"])
    return Binary(
        name=_checked_name(option["name"], "binary.name"),
        sha256=sha256_of(option["checksum"], "binary.checksum"),
        version_command=tuple(option.get("version_command") or ()),
    )


def _image(option: Optional[Mapping[str, Any]]) -> Optional[Image]:
    if not option:
        return None
    reference = option.get("reference") or ""
    if not _PINNED.match(reference):
        raise Refused("image.reference is %r; it has to be name@sha256:<hex> or sha256:<hex>." % reference)
    try:
        engine = container.engine_of(option["engine"]).name
    except ValueError as error:
        raise Refused("image.engine: %s." % error) from None
    return Image(engine, reference, _absolute_path(option["program"], "image.program"), tuple(option.get("version_command") or ()))


def _environment(environment: Mapping[str, Any]) -> Tuple[Tuple[str, str], ...]:
    texts = {}
    for name, value in environment.items():
        if not _ENV_NAME.match(name):
            raise Refused("environment: %r can't be the name of an environment variable (letters, digits and _ only)." % name)
        if name == MARK:
            raise Refused("environment: %s is set by the unit. Remove it." % MARK)
        if not isinstance(value, (str, int, float)):
            raise Refused("environment: the value of %s is neither a text nor a number nor a boolean." % name)
        # HoraeDB accepts true, but not Python's True. preflight converts values in the same way.
        texts[name] = str(value).lower() if isinstance(value, bool) else str(value)
        if any(ord(c) < 32 and c != "\t" for c in texts[name]):
            raise Refused(
                "environment: the value of %s has a line break or a control character in it, which systemd can't pass on." % name
            )
    return tuple(sorted(texts.items()))


def _checked_name(name: str, option: str) -> str:
    if not _PLAIN_NAME.match(name):
        raise Refused("%s: %r has to be a plain name (letters, digits, dot, dash and underscore), not a path." % (option, name))
    return name


def _absolute_path(path: str, option: str) -> str:
    # The same directory with and without a final slash must not count as two.
    normalized = re.sub("/+", "/", path).rstrip("/")
    if not path.startswith("/") or posixpath.normpath(normalized) != normalized:
        raise Refused("%s: %r has to be an absolute path without . and .. in it." % (option, path))
    return normalized


def _refuse_duplicates(names: Sequence[str]) -> None:
    duplicates = sorted({n for n in names if names.count(n) > 1})
    if duplicates:
        raise Refused("configs: %s is already the name of another file in the generation." % ", ".join(duplicates))
