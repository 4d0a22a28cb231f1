# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Compare a configuration with the schema of its daemon and version.

Pure. A problem contains the path, the error and the remedy. The caller adds the variable.
"""

from __future__ import annotations

import difflib
import fnmatch
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.common.units import seconds
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import keys as schema_keys
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import values
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import UNSET, Key, Node, Schema, Table, number

UNKNOWN, VALUE, MISSING, TOGETHER, UNUSED, UNWISE = "unknown", "value", "missing", "together", "unused", "unwise"
REMOVE = "Remove it."
# A message lists the keys of tables up to this size.
_MANY = 12
# Only the daemons' own variables have these prefixes. The variables of this collection's tests begin with HORAE_.
_OURS = ("HORAEDB_", "HORAEMETA_")
_ENVIRONMENT_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")
_SET_BY_THE_UNIT = "HORAE_GENERATION"

Path = tuple[Any, ...]


@dataclass(frozen=True)
class SettingProblem:
    """A problem of one key. `what` begins with the path. `remedy` doesn't name the variable; it is empty if the value is wrong, and REMOVE if the key is."""

    path: Path
    kind: str
    what: str
    remedy: str = ""


def dotted(path: Path) -> str:
    """Return a path as text: limiter.rules[0].type"""
    text = ""
    for step in path:
        text += "[%d]" % step if isinstance(step, int) else ".%s" % step if text else str(step)
    return text


def pick(daemon: str, version: str) -> Schema:
    """Return the schema for a version. Raises ValueError if the text isn't a version."""
    return schema_keys.load(daemon, schema_keys.nearest(daemon, version))


def newest(daemon: str) -> str:
    """Return the newest version that has a schema."""
    return schema_keys.versions(daemon)[-1]


class Check:
    """Checks one configuration. `features`: the features of the build. `environment`: the variables that override the file."""

    def __init__(
        self,
        schema: Schema,
        tree: Mapping[str, Any],
        version: Optional[str] = None,
        environment: Optional[Mapping[str, Any]] = None,
        features: Collection[str] = (),
    ) -> None:
        self.schema = schema
        self._tree = tree
        self._version = version or schema.version
        self._environment = environment or {}
        self._features = features

    def problems(self) -> list[SettingProblem]:
        """Return all problems of the tree. `environment_problems` checks the environment."""
        return list(self._table(self.schema.root, self._tree, ()))

    def value(self, path: str) -> Any:
        """Return the value that the daemon will use, from the environment, the tree or the defaults. None if it is missing or unreadable."""
        node = self.schema.paths[path]
        if isinstance(node, Key) and node.env in self._environment:
            try:
                return values.from_text(node, values.environment_text(self._environment[node.env]))
            except ValueError:
                return None
        tree: Any = self._tree
        for step in path.split("."):
            if not isinstance(tree, Mapping) or step not in tree:
                return None if node.default is UNSET else node.default
            tree = tree[step]
        return tree if isinstance(node, Table) or values.fits(node, tree) else None

    def _table(self, table: Table, tree: Any, path: Path) -> Iterator[SettingProblem]:
        if not isinstance(tree, Mapping):
            yield SettingProblem(path, VALUE, "%s must be a table." % dotted(path))
            return
        keys = table.keys
        if table.variant:
            variant_path, chosen = (*path, table.variant), tree.get(table.variant)
            if table.variant not in tree:
                message = "%s is missing; it selects the kind of the table." % dotted(variant_path)
                yield SettingProblem(variant_path, MISSING, message, "Use one of %s." % ", ".join(table.variants))
                return
            if not isinstance(chosen, str) or chosen not in table.variants:
                yield from self._check_known_key(keys[table.variant], chosen, variant_path)
                return
            yield from self._built(table.variants[chosen], chosen, variant_path)
            keys = {**keys, **table.variants[chosen].keys}
        for name, value in tree.items():
            if name in keys:
                yield from self._check_known_key(keys[name], value, (*path, name))
            elif not table.open:
                yield self._unknown(table, keys, name, tree, path)
        for name, node in keys.items():
            if name not in tree:
                yield from self._absent(node, table, (*path, name))

    def _check_known_key(self, node: Node, value: Any, path: Path) -> Iterator[SettingProblem]:
        if node.since and number(self._version) < number(node.since):
            yield SettingProblem(
                path,
                UNKNOWN,
                "%s needs %s %s, and this is %s." % (dotted(path), self.schema.title, node.since, self._version),
                REMOVE,
            )
        elif isinstance(node, Key):
            yield from self._value(node, value, path)
        elif node.array:
            yield from self._array(node, value, path)
        else:
            if node.unused and value:
                yield from self._unused(node, value, path)
            yield from self._table(node, value, path)

    def _value(self, key: Key, value: Any, path: Path) -> Iterator[SettingProblem]:
        if not values.fits(key, value):
            yield SettingProblem(
                path,
                VALUE,
                "%s is %s, which is not %s." % (dotted(path), values.shown(key, value), values.describe_type(key)),
                values.hint(key, value),
            )
        elif key.unused and value != key.default:
            yield from self._unused(key, value, path)

    def _unused(self, node: Node, value: Any, path: Path) -> Iterator[SettingProblem]:
        """Ignore tables with default values only: the daemon prints them in its own configuration."""
        if isinstance(node, Key) or _differs(node, value):
            yield SettingProblem(path, UNUSED, "%s has no effect in %s." % (dotted(path), self.schema.name), REMOVE)

    def _array(self, table: Table, value: Any, path: Path) -> Iterator[SettingProblem]:
        if not isinstance(value, list):
            yield SettingProblem(path, VALUE, "%s must be an array of tables." % dotted(path), "Write a list.")
            return
        entry_table = Table(table.name, table.keys)
        for index, entry in enumerate(value):
            yield from self._table(entry_table, entry, (*path, index))

    def _absent(self, node: Node, table: Table, path: Path) -> Iterator[SettingProblem]:
        if isinstance(node, Table) and node.required:
            yield from self._table(node, {}, path)
        elif isinstance(node, Key) and node.env and node.env in self._environment:
            return
        elif node.required or table.complete:
            reason = "; the table %s needs all of its keys" % dotted(path[:-1]) if table.complete else ""
            hint = "Its value is %s." % values.describe_type(node) if isinstance(node, Key) else ""
            yield SettingProblem(path, MISSING, "%s is missing%s." % (dotted(path), reason), hint)

    def _built(self, variant: Table, name: str, path: Path) -> Iterator[SettingProblem]:
        is_removed = variant.until and number(self._version) > number(variant.until)
        if is_removed and variant.feature not in self._features:
            feature = self.schema.features[variant.feature]
            yield SettingProblem(
                path,
                VALUE,
                "%s is %s. %s" % (dotted(path), name, feature["without"]),
                "Set %s to true if your build supports it, or use another type." % feature["variable"],
            )

    def _unknown(self, table: Table, keys: Mapping[str, Node], name: str, tree: Mapping[str, Any], path: Path) -> SettingProblem:
        full_path = dotted((*path, name))
        for pattern, explanation in self.schema.wrong.items():
            if fnmatch.fnmatchcase(full_path, pattern):
                remedy = "Use %s." % explanation["use"] if "use" in explanation else REMOVE
                return SettingProblem((*path, name), UNKNOWN, "%s is not a key of %s. %s" % (full_path, self.schema.name, explanation["text"]), remedy)
        fatal = not path and self.schema.unknown_root == "fatal"
        message = "%s is not a key of %s, which %s." % (full_path, self.schema.name, "wouldn't start" if fatal else "would ignore it")
        if self.schema.keys_any_case and name.lower() in keys:
            # Configuration files are read in the schema's spelling. In an inventory's settings, both spellings would reach the daemon.
            message = "%s is another spelling of the key %s, which %s reads in any case." % (full_path, name.lower(), self.schema.name)
        others = [kind for kind, variant in table.variants.items() if name in variant.keys]
        if others:
            return SettingProblem(
                (*path, name),
                UNKNOWN,
                "%s belongs to %s %s, and %s is %s." % (full_path, table.variant, " and ".join(others), table.variant, tree[table.variant]),
                REMOVE,
            )
        return SettingProblem((*path, name), UNKNOWN, message, self._suggestion(keys, name, path))

    def _suggestion(self, keys: Mapping[str, Node], name: str, path: Path) -> str:
        """Suggest a valid key: a similar name in this table, or the same name in another one."""
        close_matches, loose_matches = (difflib.get_close_matches(name.lower(), keys, 1, cutoff) for cutoff in (0.75, 0.6))
        elsewhere = [other for other in self.schema.paths if other.rpartition(".")[2] == name]
        if close_matches or not elsewhere and loose_matches:
            return "Did you mean %s?" % dotted((*path, (close_matches or loose_matches)[0]))
        if elsewhere:
            return "Did you mean %s?" % " or ".join(elsewhere[:2])
        similar_paths = difflib.get_close_matches(dotted((*path, name)), self.schema.paths, 1, 0.8)
        if similar_paths and not dotted(path).startswith(similar_paths[0]):
            return "Did you mean %s?" % similar_paths[0]
        return "The valid keys are %s." % ", ".join(sorted(keys)) if len(keys) <= _MANY else "docs/configuration.md lists the valid keys."


def _differs(table: Table, value: Any) -> bool:
    if not isinstance(value, Mapping):
        return True
    for name, inner in value.items():
        node = table.keys.get(name)
        if isinstance(node, Table) and _differs(node, inner) or isinstance(node, Key) and not _is_default(node, inner):
            return True
    return False


def _is_default(key: Key, value: Any) -> bool:
    """Return whether the value is the default, possibly in another spelling: 10m for 600s."""
    if value == key.default:
        return True
    if key.type == "duration" and isinstance(key.default, str) and values.fits(key, value):
        return seconds(value) == seconds(key.default)
    return False


def environment_problems(schema: Schema, environment: Mapping[str, Any]) -> list[SettingProblem]:
    """Return the problems of the environment: unknown variables with the daemon's prefix, unreadable values, and values that a process can't have."""
    valid_keys = {**{name: key for name, (_path, key) in schema.overrides.items()}, **schema.environment}
    [other] = [schema_keys.load(daemon, schema_keys.versions(daemon)[-1]) for daemon in schema_keys.DAEMONS if daemon != schema.daemon]
    problems: list[SettingProblem] = []
    for name, value in environment.items():
        before = len(problems)
        key = valid_keys.get(name)
        explanation = next((explanation for pattern, explanation in schema.wrong_environment.items() if fnmatch.fnmatchcase(name, pattern)), None)
        if key is not None:
            problems += _environment_value(schema, name, key, value)
        elif explanation is not None:
            remedy = "Use the key %s." % explanation["use"] if "use" in explanation else ""
            problems.append(SettingProblem((name,), UNKNOWN, "%s has no effect in %s. %s" % (name, schema.name, explanation["text"]), remedy))
        elif name in other.overrides:
            message = "%s is a variable of %s, not of %s." % (name, other.title, schema.name)
            problems.append(SettingProblem((name,), UNKNOWN, message, "Move it to %s_environment." % other.daemon))
        else:
            normalized = name.upper().replace("-", "_")
            has_prefix = normalized.startswith(_OURS)
            matches = difflib.get_close_matches(normalized, valid_keys, 1, 0.85)
            if has_prefix and not matches:
                # Most of the daemons' variables don't have the prefix.
                matches = difflib.get_close_matches(normalized.partition("_")[2], valid_keys, 1, 0.85)
            if matches or has_prefix:
                remedy = "Did you mean %s?" % matches[0] if matches else "docs/configuration.md lists its variables."
                problems.append(SettingProblem((name,), UNKNOWN, "%s is not a variable of %s." % (name, schema.name), remedy))
        if len(problems) == before:
            problems += _invalid_variable(name, value)
    return problems


def _invalid_variable(name: str, value: Any) -> Iterator[SettingProblem]:
    """Find variables that the module `daemon` would refuse later. The value may be a secret."""
    if name == _SET_BY_THE_UNIT:
        yield SettingProblem((name,), UNKNOWN, "%s is set by the systemd unit." % name, REMOVE)
    elif not _ENVIRONMENT_NAME.fullmatch(name):
        yield SettingProblem((name,), UNKNOWN, "%r is not a valid name for an environment variable (letters, digits and _)." % name)
    elif not isinstance(value, (str, int, float)):
        yield SettingProblem((name,), VALUE, "%s must be a text, a number or a boolean." % name)
    elif any(ord(char) < 32 and char != "\t" for char in str(value)):
        yield SettingProblem((name,), VALUE, "%s has a line break or another control character, which systemd can't pass on." % name)


def _environment_value(schema: Schema, name: str, key: Key, value: Any) -> Iterator[SettingProblem]:
    text = values.environment_text(value)
    try:
        values.from_text(key, text)
    except ValueError:
        path = schema.overrides[name][0] if name in schema.overrides else ""
        override_note = ", which overrides %s in the file," % path if path else ""
        yield SettingProblem(
            (name,), VALUE, "%s%s is %s, which is not %s." % (name, override_note, values.shown(key, text), values.describe_type(key))
        )
