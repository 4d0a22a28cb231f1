# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Rules of preflight, and the findings that they return."""

from __future__ import annotations

from dataclasses import asdict, dataclass, replace
from typing import Any, Callable, Dict, Iterable, Iterator, List, Sequence, Tuple

ERROR = "error"
WARNING = "warning"
# A message names this many hosts and counts the others.
_NAMED_HOSTS = 10


@dataclass(frozen=True)
class Finding:
    """A finding. `what`: the mistake with its values. `change`: the variable to change or the command to run."""

    rule: str
    hosts: Tuple[str, ...]
    what: str
    change: str
    severity: str = ERROR

    def sentence(self) -> str:
        where = named(self.hosts) or "the cluster"
        return "[%s] %s: %s %s" % (self.rule, where, self.what, self.change)

    def to_dict(self) -> Dict[str, Any]:
        return dict(asdict(self), hosts=list(self.hosts))


# A rule yields hosts, mistake and remedy.
Faults = Iterator[Tuple[Sequence[str], str, str]]


@dataclass(frozen=True)
class Rule:
    """One check. It is called with the arguments of its function and returns the findings."""

    id: str
    severity: str
    check: Callable[..., Faults]

    def __call__(self, *facts: Any) -> List[Finding]:
        return [Finding(self.id, tuple(hosts), mistake, change, self.severity) for hosts, mistake, change in self.check(*facts)]


def rule(rule_id: str, severity: str = ERROR) -> Callable[[Callable[..., Faults]], Rule]:
    """Turn the function below into a rule with this id and severity."""

    def decorator(check: Callable[..., Faults]) -> Rule:
        return Rule(rule_id, severity, check)

    return decorator


def named(hosts: Sequence[str]) -> str:
    """Return the names of the hosts as a text that stays short with 1,000 hosts."""
    others = len(hosts) - _NAMED_HOSTS
    return ", ".join(hosts[:_NAMED_HOSTS]) + (" and %d more" % others if others > 0 else "")


def merged(findings: Iterable[Finding]) -> List[Finding]:
    """Return one finding for each mistake, with all hosts that have it."""
    hosts: Dict[Finding, Dict[str, None]] = {}
    for finding in findings:
        hosts.setdefault(replace(finding, hosts=()), {}).update(dict.fromkeys(finding.hosts))
    return [replace(finding, hosts=tuple(names)) for finding, names in hosts.items()]


def by_value(pairs: Sequence[Tuple[str, object]]) -> str:
    """Return pairs of host and value as a text: `3 on meta1, meta2; 4 on meta3`."""
    hosts: Dict[str, List[str]] = {}
    for host, value in pairs:
        hosts.setdefault(str(value), []).append(host)
    texts = ["%s on %s" % (value, named(names)) for value, names in hosts.items()]
    others = len(texts) - _NAMED_HOSTS
    return "; ".join(texts[:_NAMED_HOSTS]) + ("; and %d more" % others if others > 0 else "")


def errors(findings: Iterable[Finding]) -> List[Finding]:
    return [f for f in findings if f.severity == ERROR]


def warnings(findings: Iterable[Finding]) -> List[Finding]:
    return [f for f in findings if f.severity == WARNING]


def report(findings: Sequence[Finding]) -> str:
    """Return the message of a refused run: the number of findings, then one line for each."""
    lines = ["%d finding%s; no host has been touched:" % (len(findings), "" if len(findings) == 1 else "s")]
    return "\n".join(lines + ["  " + f.sentence() for f in findings])
