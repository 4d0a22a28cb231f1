"""The plugins that docs/reference.md lists, and the examples of the supported modules."""

from __future__ import annotations

import re

from tests.support.playbook import ROOT


def _listed_under(heading: str) -> list[tuple[str, str]]:
    """Return the type and the name of each plugin in the table of a section."""
    section = (ROOT / "docs/reference.md").read_text(encoding="utf-8").split("### %s\n" % heading)[1].split("\n#")[0]
    return [(kind, name) for name, kind in re.findall(r"^\| `(\w+)` \| (\w+) \|", section, re.MULTILINE)]


def _example(module: str) -> str:
    return (ROOT / "plugins/modules" / (module + ".py")).read_text(encoding="utf-8").split('EXAMPLES = r"""')[1].split('"""')[0]


SUPPORTED = _listed_under("Supported plugins")
DEPRECATED = _listed_under("Deprecated plugins")
EXAMPLES = {name: _example(name) for kind, name in SUPPORTED if kind == "module"}
