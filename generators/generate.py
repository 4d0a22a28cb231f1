"""Generate roles/*/README.md from the argument_specs, docs/configuration.md from the schemas, docs/inputs.md from the playbooks' inputs, and the dashboards.

With --check it writes nothing and fails if a file is out of date.
"""

from __future__ import annotations

import pathlib
import re
import sys
from typing import Any, Dict, List, Optional

import dashboards
import schema_page
import yaml
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import FORMER_NAMES
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.inputs import INPUTS
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import variables

ROOT = pathlib.Path(__file__).resolve().parents[1]
ROLES = ROOT / "roles"

# Above the options of roles in the table of variables.
CHANGE = """\
How an existing cluster applies a new value:

- *rolls*: `site.yml` applies it and restarts one host at a time if necessary.
- *moves*: data is stored there, or other hosts identify the daemon by it. `site.yml` refuses the change, and `move.yml`
  [applies it](../../docs/changes.md#moving-data-users-and-addresses).
- *never*: the value can't change after the first deployment.
"""

# Above the options of the services beside the daemons.
ROLLS = "`site.yml` applies a new value of each option to an existing cluster and restarts one host at a time if necessary."

_MARKUP = re.compile(r"\b(?:C|O|V|M|RV)\(([^)]*)\)")


def readme(role: str) -> str:
    """Return a role's README."""
    with (ROLES / role / "meta" / "argument_specs.yml").open(encoding="utf-8") as stream:
        entries: Dict[str, Dict[str, Any]] = yaml.safe_load(stream)["argument_specs"]
    main = entries.pop("main")
    lines = ["# horaedb.cluster." + role, "", main["short_description"] + ".", "", *_paragraphs(main["description"])]
    lines += ["```yaml", main["examples"].rstrip(), "```", ""]
    if main["options"]:
        changes = {name: row.change.value for name, row in variables.variables(role).items()} if role in variables.TABLE else {}
        if role in variables.OTHER_SERVICES:
            lines += [ROLLS, ""]
        if changes:
            lines += [CHANGE, "| option | type | default | change | |", "|---|---|---|---|---|"]
        else:
            lines += ["| option | type | default | |", "|---|---|---|---|"]
        lines += [_row(name, option, changes.get(name)) for name, option in main["options"].items()]
        lines.append("")
    for name, entry in entries.items():
        lines += ["## Entry point " + name, "", entry["short_description"] + ".", "", *_paragraphs(entry["description"])]
        lines += ["It has the same options.", ""] if entry["options"] == main["options"] else []
    return "\n".join(lines)


def _row(name: str, option: Dict[str, Any], change: Optional[str]) -> str:
    description = " ".join(_texts(option["description"]))
    if "choices" in option:
        description = "One of %s. %s" % (", ".join("`%s`" % choice for choice in option["choices"]), description)
    return "| %s |" % " | ".join(["`%s`" % name, option["type"], _default(option), *([change] if change else []), description])


def _default(option: Dict[str, Any]) -> str:
    if option.get("required"):
        return "**required**"
    return "`%s`" % yaml.safe_dump(option["default"], default_flow_style=True).splitlines()[0] if "default" in option else ""


def _paragraphs(description: Any) -> List[str]:
    return [line for text in _texts(description) for line in (text, "")]


def _texts(description: Any) -> List[str]:
    texts = [description] if isinstance(description, str) else description
    return [_MARKUP.sub(r"`\1`", text) for text in texts]


def inputs() -> str:
    """Return the page of the variables that aren't role options."""
    lines = [
        "# Inputs of the playbooks",
        "",
        "Variables for `-e` on the command line or for the inventory. All other variables are options of the roles, described in their README.md.",
        "Misspelt names and values of a wrong type are refused before any host is touched ([rules](rules.md#values-and-the-inventory)).",
        "status.yml, report.yml, support.yml and adopt.yml only read, and ignore wrong values that they don't use.",
        "",
        "| variable | type | |",
        "|---|---|---|",
    ]
    for name, option in INPUTS.items():
        choices = "One of %s. " % ", ".join("`%s`" % choice for choice in option["choices"]) if "choices" in option else ""
        former = " Its former name `%s` still works." % FORMER_NAMES[name] if name in FORMER_NAMES else ""
        lines.append("| `%s` | %s | %s%s%s |" % (name, option["type"], choices, option["description"], former))
    return "\n".join([*lines, ""])


def main(check: bool) -> int:
    pages = {"roles/%s/README.md" % role: readme(role) for role in sorted(path.parents[1].name for path in ROLES.glob("*/meta/argument_specs.yml"))}
    pages["docs/configuration.md"] = schema_page.page()
    pages["docs/inputs.md"] = inputs()
    pages.update(dashboards.files())
    stale = [name for name, text in pages.items() if not (ROOT / name).exists() or (ROOT / name).read_text(encoding="utf-8") != text]
    for name in stale:
        if not check:
            (ROOT / name).write_text(pages[name], encoding="utf-8")
        print("%s %s" % (name, "is out of date: run make schema-docs" if check else "written"))
    return 1 if check and stale else 0


if __name__ == "__main__":
    sys.exit(main("--check" in sys.argv[1:]))
