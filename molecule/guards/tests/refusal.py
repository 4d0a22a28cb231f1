"""Run site.yml with the changes of a case and check the refusal."""

from __future__ import annotations

import json
from collections.abc import Sequence

from cases import Case, changes

from tests.support.playbook import Run
from tests.support.site import Site


def fill_addresses(text: str, site: Site) -> str:
    """Replace {db1} and the like with the addresses of the hosts."""
    for host, address in site.addresses.items():
        text = text.replace("{%s}" % host, address)
    return text


def run(site: Site, *cases: Case, options: Sequence[str] = ()) -> Run:
    """Run site.yml with the changes of all cases."""
    everywhere, hosts = json.loads(fill_addresses(json.dumps(changes(cases)), site))
    arguments = [argument for case in cases for argument in case.arguments]
    groups = {name: members for case in cases for name, members in case.groups.items()}
    return site.run(*options, *arguments, everywhere=everywhere, hosts=hosts, groups=groups, prefix=cases[0].prefix)


def assert_refused(result: Run, cases: Sequence[Case], site: Site) -> None:
    assert result.rc != 0
    assert "no host has been touched" in result.output
    for case in cases:
        assert_named(result, case, site)


def names(cases: Sequence[Case]) -> str:
    return ", ".join(case.rule for case in cases)


def assert_named(result: Run, case: Case, site: Site) -> None:
    """Check that the message of the case's rule contains all expected words."""
    assert_line(result, ["[%s]" % case.rule, *(fill_addresses(word, site) for word in case.expect)])


def assert_line(result: Run, words: Sequence[str]) -> None:
    """Check that one line contains all words, and that the output has no traceback."""
    assert any(all(word in line for word in words) for line in result.output.splitlines()), "no line contains %s" % (words,)
    assert "Traceback" not in result.output
