"""Render configuration.md from the schemas in plugins/plugin_utils/schema/versions. generate.py writes it."""

from __future__ import annotations

import json
import pathlib
import sys
from typing import Iterator, List

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / ".collections"))

from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import keys as schema_keys  # noqa: E402
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.keys import UNSET, Key, Schema, Table  # noqa: E402
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import ADDED, written  # noqa: E402

INTRO = """\
# Configuration keys

The collection writes each daemon's whole TOML file. Your settings override the values that it derives from the inventory, and `null` removes a key:

```yaml
horaedb_settings:
  logger: {level: warn}
  analytic:
    storage: {mem_cache_capacity: 2GiB}
horaemeta_settings:
  lease-sec: 10
```

`horaedb_object_store` and `horaedb_wal` are the tables `[analytic.storage.object_store]` and `[analytic.wal]`. `horaedb_environment` and
`horaemeta_environment` override the file.

[Preflight](rules.md) compares these values with the keys of `horaedb_version` and `horaemeta_version`. The module `horaedb.cluster.config_check` checks any
other file. `make schema-docs` generates this page from these keys.

How to read the tables:

- A *duration* is a text such as `1h30m`, with the units `d h m s ms` in this order. A *size* is a number of bytes, or a text with `B`, `K`, `KB`, `KiB`, `M`,
  `G`, `T` or `P`, all powers of 1024. Letter case matters in both.
- Every change needs a restart, which `site.yml` does. *creation* marks a key that only affects clusters, tables, caches or topics that are created afterwards.
- *never* marks a key that can't change while there is data, or only with [`move.yml`](changes.md#moving-data-users-and-addresses). Passwords and time limits of
  the object store and the WAL can change.
- A *required* key must be set if its table exists. The last column has the variable that provides the value.
"""


def page() -> str:
    """Return configuration.md for the newest version of each daemon."""
    lines = [INTRO]
    for daemon in ("horaemeta", "horaedb"):
        schema = schema_keys.load(daemon, schema_keys.versions(daemon)[-1])
        lines += ["## %s" % schema.name, "", *_unknown(schema), *_tables(schema), *_environment(schema), *_wrong(schema)]
    return "\n".join(lines).rstrip() + "\n"


def _unknown(schema: Schema) -> List[str]:
    versions = ", ".join(schema_keys.versions(schema.daemon))
    behaviour = (
        "doesn't start with an unknown root table, and ignores any other unknown key"
        if schema.unknown_root == "fatal"
        else "ignores every unknown key"
    )
    return ["%s %s. The collection knows the keys of %s." % (schema.title, behaviour, versions), ""]


def _tables(schema: Schema) -> Iterator[str]:
    yield from _table(schema, schema.root, "", "###")


def _table(schema: Schema, table: Table, path: str, level: str) -> Iterator[str]:
    if path:
        yield from ("%s [%s]" % (level, path), "", " ".join(_description(table)), "")
    keys = [node for node in table.keys.values() if isinstance(node, Key)]
    if keys:
        yield from ("| key | takes | default | environment | change | |", "|---|---|---|---|---|---|")
        for node in keys:
            yield _row(schema, node, "%s.%s" % (path, node.name) if path else node.name)
        yield ""
    sublevel = "###" if not path else level
    for node in table.keys.values():
        if isinstance(node, Table):
            yield from _table(schema, node, "%s.%s" % (path, node.name) if path else node.name, sublevel)
    common = set(table.keys)
    for kind, variant in table.variants.items():
        own = Table(variant.name, {name: node for name, node in variant.keys.items() if name not in common}, doc=variant.doc)
        description = 'With %s = "%s". %s' % (table.variant, kind, " ".join(_description(variant)))
        yield from ("#### [%s] %s" % (path, kind), "", description, "")
        yield from list(_table(schema, own, path, "####"))[4:]


def _description(table: Table) -> Iterator[str]:
    yield table.doc
    if table.array:
        yield "An array of tables."
    if table.complete:
        yield "If you set this table, set all of its keys."
    if table.unused:
        yield "*Has no effect.*"
    if table.open:
        yield "%s Other keys are not checked." % table.open
    if table.since:
        yield "Since %s." % table.since
    if table.feature:
        yield "Up to %s, and later only in a build with %s." % (table.until, table.feature)


def _row(schema: Schema, node: Key, path: str) -> str:
    doc = [node.doc]
    if node.secret:
        doc.append("Secret.")
    if node.unused:
        doc.append("*Has no effect.*")
    variable = ADDED.get(path) or written(schema.daemon).get(path)
    if variable:
        doc.append("Variable: `%s`." % variable)
    elif variable is not None:
        doc.append("Set by the collection.")
    change = "" if node.change == schema_keys.RESTART else node.change
    environment = "`%s`" % node.env if node.env else ""
    return "| `%s` | %s | %s | %s | %s | %s |" % (node.name, _accepted_values(node), _default(node), environment, change, " ".join(doc))


def _accepted_values(node: Key) -> str:
    if node.choices:
        return ", ".join("`%s`" % choice for choice in node.choices)
    type_names = {
        "uint": "number",
        "int": "number",
        "u32": "number below 2^32",
        "float": "fraction",
        "bool": "true, false",
        "texts": "list of texts",
        "u32s": "list of numbers",
        "ipv4": "IPv4 address",
        "address": "address without port",
        "meta_url": "http://host:port",
        "urls": "URLs, separated by commas",
        "trace_filter": "`off`, `error`, `warn`, `info`, `debug`, `trace`, or directives such as `info,horaedb=debug`",
        "root_path": "path that begins with /",
    }
    text = type_names.get(node.type, node.type)
    if node.unit:
        text += " (%s)" % node.unit
    if node.min not in (None, 0):
        text += ", at least %s" % node.min
    return text + (", at most %g" % node.max if node.max is not None else "")


def _default(node: Key) -> str:
    default = "" if node.default is UNSET else "`%s`" % (node.default if isinstance(node.default, str) else json.dumps(node.default))
    if default == "``":
        default = "empty"
    return " ".join(filter(None, [default, "**required**" if node.required else ""]))


def _environment(schema: Schema) -> Iterator[str]:
    if schema.environment:
        yield from ("### Environment variables of %s without a key" % schema.title, "", "| variable | takes | default | |", "|---|---|---|---|")
        for key in schema.environment.values():
            yield "| `%s` | %s | %s | %s |" % (key.name, _accepted_values(key), _default(key), key.doc)
        yield ""


def _wrong(schema: Schema) -> Iterator[str]:
    yield from ("### Invalid keys and variables of %s" % schema.title, "", "| name | problem | use instead |", "|---|---|---|")
    for pattern, explanation in {**schema.wrong, **schema.wrong_environment}.items():
        yield "| `%s` | %s | %s |" % (pattern, explanation["text"], "`%s`" % explanation["use"] if "use" in explanation else "")
    yield ""
