# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The keys of the daemons' files by version, read from versions/<daemon>-<version>.yml.

A file has `daemon`, `title`, `version`, and

- `keys`: name to a key or a table. A key has `type` (values.py), and may have `default`, `unit`, `min`, `max`, `choices`, `required`,
  `any_case` (of the choices), `filled` (not empty), `secret`, `unused` (has no effect), `env` (the variable that overrides it) and `doc`. A table
  has its own `keys`, and may be `required`, `complete` (if it exists, all its keys are required) or `open` (the reason why unknown keys are allowed).
  `variant` names the key that selects one of `variants`; `common` has the keys of all variants. `array` has the keys of
  each entry of an array of tables.
  `since` and `until` are versions. `change` applies to everything below. By default a change needs a restart. With `creation` it only affects
  new objects, with `never` the value can't change while there is data.
- `unknown_root`: how the daemon reacts to an unknown key at the top level. It ignores unknown keys further down.
- `keys_any_case`: the daemon reads HTTP-Port as http-port. `byte_order_mark`: it accepts a byte order mark.
- `features`: optional features of a build, the variable that declares them, and the effect if they are missing.
- `rules`: names of the rules between several keys (rules.py).
- `wrong`, `wrong_environment`: patterns of wrong keys and variables in upstream's examples, with an explanation and the key to `use`.
- `environment`: variables without a key in the file.

With `extends: <version>` a file contains only the differences from another one; null removes a key.
"""

from __future__ import annotations

import functools
import pathlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Optional, Union

import yaml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.tree import merge

SCHEMAS = pathlib.Path(__file__).resolve().parent / "versions"
DAEMONS = ("horaemeta", "horaedb")
RESTART, CREATION, NEVER = "restart", "creation", "never"

# Marks a missing default.
UNSET = object()


@dataclass(frozen=True)
class Key:
    """A key with a value."""

    name: str
    type: str
    doc: str = ""
    default: Any = UNSET
    unit: str = ""
    min: Optional[float] = None
    max: Optional[float] = None
    choices: tuple[str, ...] = ()
    any_case: bool = False
    required: bool = False
    filled: bool = False
    secret: bool = False
    unused: bool = False
    env: str = ""
    change: str = RESTART
    since: str = ""
    until: str = ""


@dataclass(frozen=True)
class Table:
    """A table, or an array of tables."""

    name: str
    keys: Mapping[str, Node] = field(default_factory=dict)
    doc: str = ""
    default: Any = UNSET
    required: bool = False
    complete: bool = False
    open: str = ""
    unused: bool = False
    array: bool = False
    variant: str = ""
    variants: Mapping[str, Table] = field(default_factory=dict)
    feature: str = ""
    change: str = RESTART
    since: str = ""
    until: str = ""
    env: str = ""


Node = Union[Key, Table]


@dataclass(frozen=True)
class Schema:
    """The configuration schema of one daemon in one version."""

    daemon: str
    title: str
    version: str
    root: Table
    unknown_root: str
    keys_any_case: bool
    byte_order_mark: bool
    features: Mapping[str, Mapping[str, str]]
    rules: tuple[str, ...]
    wrong: Mapping[str, Mapping[str, str]]
    wrong_environment: Mapping[str, Mapping[str, str]]
    environment: Mapping[str, Key]

    @property
    def name(self) -> str:
        return "%s %s" % (self.title, self.version)

    @functools.cached_property
    def overrides(self) -> Mapping[str, tuple[str, Key]]:
        """Environment variable -> path and key that it overrides."""
        return {node.env: (path, node) for path, node in walk(self.root) if isinstance(node, Key) and node.env}

    @functools.cached_property
    def paths(self) -> Mapping[str, Node]:
        return dict(walk(self.root))


def walk(table: Table, prefix: str = "") -> Iterator[tuple[str, Node]]:
    """Yield every key and table below, with its path. Keys of variants have the path of their table."""
    for node in table.keys.values():
        path = prefix + node.name
        yield path, node
        if isinstance(node, Table):
            yield from walk(node, path + ("[]." if node.array else "."))
    yielded_paths: set[str] = set()
    for variant in table.variants.values():
        for path, node in walk(variant, prefix):
            if path not in yielded_paths:
                yielded_paths.add(path)
                yield path, node


def number(version: str) -> tuple[int, ...]:
    """Convert a version for comparison: 2.1 equals 2.1.0. Raises ValueError if it doesn't consist of numbers and dots."""
    parts = [int(part) for part in version.split(".")]
    return tuple(parts + [0] * (3 - len(parts)))


def versions(daemon: str) -> list[str]:
    """Return the versions that have a schema, the newest last."""
    return sorted((path.stem[len(daemon) + 1 :] for path in SCHEMAS.glob(daemon + "-*.yml")), key=number)


def nearest(daemon: str, version: str) -> str:
    """Return this version if it has a schema, else the next lower one, else the lowest. Raises ValueError if the text isn't a version."""
    available = versions(daemon)
    return max((candidate for candidate in available if number(candidate) <= number(version)), key=number, default=available[0])


@functools.cache
def load(daemon: str, version: str) -> Schema:
    """Load the schema of a version. The file must exist."""
    data = _raw(daemon, version)
    return Schema(
        daemon=daemon,
        title=data["title"],
        version=version,
        root=Table(name="", keys=_nodes(data["keys"], RESTART)),
        unknown_root=data["unknown_root"],
        keys_any_case=data.get("keys_any_case", False),
        byte_order_mark=data.get("byte_order_mark", True),
        features=data.get("features", {}),
        rules=tuple(data.get("rules", ())),
        wrong=data.get("wrong", {}),
        wrong_environment=data.get("wrong_environment", {}),
        environment={name: _key(name, body, RESTART) for name, body in data.get("environment", {}).items()},
    )


def _raw(daemon: str, version: str) -> dict[str, Any]:
    text = (SCHEMAS / ("%s-%s.yml" % (daemon, version))).read_text(encoding="utf-8")
    data = yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    return merge(_raw(daemon, str(data["extends"])), data) if "extends" in data else dict(data)


def _nodes(bodies: Mapping[str, Any], change: str) -> dict[str, Node]:
    # A table may have a key named `type`.
    return {name: (_key if isinstance(body.get("type"), str) else _table)(name, body, change) for name, body in bodies.items()}


def _key(name: str, body: Mapping[str, Any], change: str) -> Key:
    return Key(name=name, **{"change": change, **body, "choices": tuple(body.get("choices", ()))})


def _table(name: str, body: Mapping[str, Any], change: str) -> Table:
    rest = {"change": change, **body}
    inherited_change = rest["change"]
    common, entries = rest.pop("common", {}), rest.pop("array", None)
    keys = {**rest.pop("keys", {}), **(entries or {})}
    variants = {
        kind: _table(name, {**variant, "keys": {**variant.get("keys", {}), **common}}, inherited_change)
        for kind, variant in rest.pop("variants", {}).items()
    }
    if variants:
        tag = rest["variant"]
        keys = {tag: {"type": "choice", "choices": list(variants), "required": True, "doc": "Selects the kind of this table."}, **keys}
    return Table(name=name, **{**rest, "keys": _nodes(keys, inherited_change), "variants": variants, "array": entries is not None})
