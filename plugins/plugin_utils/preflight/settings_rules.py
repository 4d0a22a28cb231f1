# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Compare the configuration of all hosts with the schemas, before the first host is changed.

HoraeDB ignores unknown keys below the top level, and HoraeMeta ignores all unknown keys, so a typo would go unnoticed.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import WARNING, Faults, Finding, Rule, rule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.cluster_model import ClusterModel
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import horaedb_config, horaemeta_config, settings_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import check as schema_check
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema import keys, rules
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.check import SettingProblem
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import variable_of

Vars = Mapping[str, Any]


def _pass_through(*faults: tuple[Sequence[str], str, str]) -> Faults:
    """Turn problems into findings. One pass over a file finds problems of every kind, so these rules only pass them on."""
    yield from faults


# Kind of problem -> rule.
RULES = {
    schema_check.UNKNOWN: rule("settings.unknown")(_pass_through),
    schema_check.VALUE: rule("settings.value")(_pass_through),
    schema_check.MISSING: rule("settings.missing")(_pass_through),
    schema_check.TOGETHER: rule("settings.together")(_pass_through),
    schema_check.UNUSED: rule("settings.unused", WARNING)(_pass_through),
    schema_check.UNWISE: rule("settings.unwise", WARNING)(_pass_through),
}
ENVIRONMENT_RULES = {
    schema_check.UNKNOWN: rule("environment.unknown")(_pass_through),
    schema_check.VALUE: rule("environment.value")(_pass_through),
}
VERSION, VERSION_KNOWN = rule("settings.version")(_pass_through), rule("settings.schema", WARNING)(_pass_through)

# Values that this collection requires.
_FIXED: Mapping[str, Mapping[str, object]] = {
    "horaedb": {"cluster_deployment.mode": "WithMeta"},
    "horaemeta": {"enable-embed-etcd": True},
}


def problems(built: ClusterModel, members: Mapping[str, Vars], nodes: Mapping[str, Vars], findings: Sequence[Finding]) -> list[Finding]:
    """Return the findings of all hosts. `findings`: the findings of the model's rules. Variables that they name aren't reported again."""
    hosts_by_problem: dict[tuple[Rule, str, str], list[str]] = {}
    for daemon, hosts in (("horaemeta", members), ("horaedb", nodes)):
        for host, values in hosts.items():
            messages = [_normalized(finding.what + " " + finding.change) for finding in findings if host in finding.hosts or not finding.hosts]
            for problem_rule, message, change, variable in _host_problems(daemon, built.topology, host, values, bool(built.unreadable)):
                if not any(_mentions(text, variable) for text in messages):
                    hosts_by_problem.setdefault((problem_rule, message, change), []).append(host)
    return [finding for (problem_rule, message, change), hosts in hosts_by_problem.items() for finding in problem_rule((hosts, message, change))]


def _host_problems(daemon: str, topology: Topology, host: str, values: Vars, has_unreadable: bool) -> Iterator[tuple[Rule, str, str, str]]:
    """Yield the rule, problem, remedy and variable of each problem. With `has_unreadable`, derived values may be wrong and are skipped."""
    variable = "%s_version" % daemon
    version = str(values.get(variable))
    try:
        schema = schema_check.pick(daemon, version)
    except ValueError:
        yield VERSION, "%s is %r." % (variable, version), "Write a version such as 2.1.0. Correct %s." % variable, variable
        return
    if keys.number(schema.version) != keys.number(version):
        yield (
            VERSION_KNOWN,
            "%s is %s, for which this collection has no schema. The file is checked against version %s." % (variable, version, schema.version),
            "Known are: %s." % ", ".join(keys.versions(daemon)),
            variable,
        )
    environment = values.get("%s_environment" % daemon) or {}
    features = [name for name, feature in schema.features.items() if boolean(values.get(feature["variable"]) or False, strict=False)]
    inputs = settings_of(daemon, values)
    if not all(isinstance(mapping, Mapping) for mapping in (*inputs, environment)):
        # The model's own rules report this.
        return
    tree = (horaedb_config if daemon == "horaedb" else horaemeta_config)(topology, host, *inputs)
    host_problems = [(problem, "") for problem in rules.problems(schema, tree, version, environment, features)]
    fixed = list(_fixed(schema_check.Check(schema, tree, version, environment), environment))
    # Report a wrong mode only once, without the resulting errors in its table.
    fixed_tables = [problem.path[:-1] or problem.path for problem, _name in fixed]
    for problem, name in fixed + [pair for pair in host_problems if not any(pair[0].path[: len(table)] == table for table in fixed_tables)]:
        if problem.kind in (schema_check.TOGETHER, schema_check.UNWISE):
            # These kinds are about the effective value.
            env_name = schema.paths[schema_check.dotted(problem.path)].env
            name = _in_environment(daemon, env_name) if env_name in environment else ""
        variable, written = (name, True) if name else variable_of(daemon, problem.path, values)
        if written or not has_unreadable or problem.kind == schema_check.MISSING:
            kinds = ENVIRONMENT_RULES if name else RULES
            yield kinds.get(problem.kind, RULES[problem.kind]), problem.what, _change(problem, variable), variable
    for problem in schema_check.environment_problems(schema, environment):
        variable = _in_environment(daemon, problem.path[0])
        yield ENVIRONMENT_RULES[problem.kind], problem.what, _change(problem, variable), variable


def _in_environment(daemon: str, name: str) -> str:
    return "%s_environment['%s']" % (daemon, name)


def _fixed(check: schema_check.Check, environment: Vars) -> Iterator[tuple[SettingProblem, str]]:
    """Yield each problem with the environment variable that causes it, or an empty text."""
    daemon = check.schema.daemon
    for path, required in _FIXED[daemon].items():
        value = check.value(path)
        if value is None or value == required:
            continue
        actual, expected = (str(item).lower() if isinstance(item, bool) else item for item in (value, required))
        name = check.schema.paths[path].env
        message = "%s is %s, but this collection only supports %s." % (path, actual, expected)
        yield SettingProblem(tuple(path.split(".")), schema_check.VALUE, message), _in_environment(daemon, name) if name in environment else ""


def _change(problem: SettingProblem, variable: str) -> str:
    if problem.remedy == schema_check.REMOVE:
        return "Remove %s." % variable
    return ("%s %s %s." % (problem.remedy, "Set" if problem.kind == schema_check.MISSING else "Correct", variable)).strip()


def _normalized(text: str) -> str:
    """Use one notation for keys below a variable."""
    return re.sub(r"\['([^']+)'\]", r".\1", text)


def _mentions(text: str, variable: str) -> bool:
    return re.search(r"(?<![\w.])%s(?![\w\[-]|\.\w)" % re.escape(_normalized(variable)), text) is not None
