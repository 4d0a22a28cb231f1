"""The packs of tests, and the fixed sets of packs that `make test`, `.ci/run` and `make test-all` run."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from typing import Optional

from lab import artifact, cores, reference, sanity
from lab.console import LabError, announce
from lab.context import Context
from lab.environment import BROWSER, DISKS, ENGINE, HISTORY, KAFKA, REGISTRY, TOOL, VENV, WHEELS
from lab.model import Lab
from lab.paths import ROOT

MOLECULE = ROOT / "molecule"
# `make test` runs "quick". `.ci/run` runs "quick" and then "ci". `make test-all` runs every pack. Packs start in this order.
SETS = {
    "quick": ("lint", "unit:python", "molecule:standalone"),
    "ci": (
        *("molecule:reuse", "sanity", "build", "browser", "molecule:releases", "molecule:scale", "molecule:airgap"),
        *("unit:ansible", "contract", "molecule:core"),
    ),
}
# Scenarios without tight time limits. The others measure outages, and run alone.
SHARING_SCENARIOS = ("access", "airgap", "artifacts", "container", "dynamic", "guards", "releases", "remote-moves", "reuse", "scale", "standalone")
# Software that single scenarios need besides Ansible and an engine.
SCENARIO_NEEDS = {
    **{"airgap": (WHEELS,), "artifacts": (REGISTRY,), "releases": (HISTORY,), "former-inventory": (HISTORY,), "power": (HISTORY, DISKS)},
    "recovery": (HISTORY, DISKS),
    **dict.fromkeys(("workload", "large-workload", "memory", "backup"), (DISKS,)),
    **dict.fromkeys(("dynamic", "remote-moves", "scale", "takeover"), (KAFKA,)),
}
# The simulators have no storage engine.
NEED_REAL_DAEMONS = tuple(f"molecule:{name}" for name in ("power", "workload", "large-workload", "memory", "backup"))
# docs/measurements.md has their durations, so they run without the caches of compiled code, which users don't have.
MEASURED = tuple(f"molecule:{name}" for name in ("workload", "large-workload", "backup", "large-moves"))
WITH_NEWEST_CORE = ("unit:ansible", "molecule:reuse", "molecule:standalone")
# The unit tests of code that Ansible runs. They take as long as all other unit tests together.
WITH_ANSIBLE = tuple(
    f"tests/unit/{name}" for name in ("action", "callback", "modules", "roles", "test_examples.py", "test_playbooks.py", "test_tags.py", "test_validate.py")
)
# Don't set faulthandler_timeout: it reads the stacks of running threads, which sometimes crashes Python 3.11.
PYTEST = ("pytest", "-p", "no:cacheprovider", "--quiet", "--durations=5")
# Unit tests mostly wait for processes, etcd and timers, so several can run at once.
PARALLEL_PYTEST = (*PYTEST, "-n", "4")


@dataclass(frozen=True)
class Pack:
    """A group of tests with a name.
    `paths`: the files and folders of its pytest tests. `has_reports`: it must write test reports. `lab`: the lab to remove afterwards.
    `alone`: no other pack runs beside it.
    """

    name: str
    run: Callable[[Context], None]
    needs: Collection[str] = (VENV,)
    paths: Sequence[str] = ()
    has_reports: bool = True
    uses_daemons: bool = False
    lab: Optional[Lab] = None
    alone: bool = False


def _lint(context: Context) -> None:
    commands = (
        ("ruff", "check", "--no-cache", "."),
        ("mypy",),
        ("yamllint", "--strict", "."),
        ("ansible-lint", "--offline", "--strict"),
        reference.LINTER,
        # Without separate environments: the versions come from requirements-test.txt, and nothing is downloaded.
        ("nox", "--no-venv", "-e", "extra-checks", "license-check"),
    )
    # With the user's ANSIBLE_HOME, ansible-lint would find an old copy of the collection.
    isolated_env = {"ANSIBLE_HOME": str(context.reports / "ansible")}
    # Run all commands, so that one run shows every finding.
    failed = [command[0] for command in commands if context.exit_code(*command, extra=isolated_env) != 0]
    if failed:
        raise LabError(f"findings of {', '.join(failed)}")


def _check_other_cores(context: Context) -> None:
    for core_context in cores.contexts(context):
        artifact.check(core_context)
        sanity.check(core_context)


def _pytest(
    name: str, command: Sequence[str], paths: Sequence[str], needs: Collection[str], uses_daemons: bool = False, lab: Optional[Lab] = None, alone: bool = False
) -> Pack:
    return Pack(name, lambda context: context.call(*command, *paths), (VENV, *needs), paths, uses_daemons=uses_daemons, lab=lab, alone=alone)


def _molecule(scenario: str) -> Pack:
    return Pack(
        f"molecule:{scenario}",
        lambda context: context.call("molecule", "test", "--scenario-name", scenario),
        (VENV, ENGINE, *SCENARIO_NEEDS.get(scenario, ())),
        (f"molecule/{scenario}/tests", f"molecule/{scenario}/fresh"),
        uses_daemons=True,
        lab=Lab(f"molecule-{scenario}"),
        alone=scenario not in SHARING_SCENARIOS,
    )


def _with_newest_core(pack: Pack) -> Pack:
    # Alone, because it uses the lab of the original pack.
    return replace(pack, name="other-cores:" + pack.name.split(":")[1], run=lambda context: pack.run(cores.newest(context)), paths=(), alone=True)


def every_pack() -> list[Pack]:
    # The contract tests create a network, which needs root. Other users become root in their own user namespace.
    rootless = () if os.geteuid() == 0 else ("unshare", "--user", "--map-root-user")
    # Only real data nodes use a real Kafka.
    contract_needs = (TOOL, KAFKA) if os.environ.get("HORAE_DB_BIN") else (TOOL,)
    without_ansible = (*PARALLEL_PYTEST, *(f"--ignore={path}" for path in WITH_ANSIBLE))
    packs = [
        Pack("lint", _lint, has_reports=False),
        _pytest("unit:python", without_ansible, ("tests/unit", "tests/simulator"), (TOOL, KAFKA)),
        _pytest("unit:ansible", PARALLEL_PYTEST, WITH_ANSIBLE, (TOOL, KAFKA), alone=True),
        _pytest("contract", (*rootless, *PYTEST), ("tests/contract",), contract_needs, uses_daemons=True, alone=True),
        Pack("sanity", sanity.check),
        Pack("build", artifact.check, has_reports=False),
        Pack("other-cores:build", _check_other_cores),
        _pytest("browser", PYTEST, ("tests/browser",), (BROWSER,)),
        _pytest("hosts", PYTEST, ("tests/hosts",), (ENGINE,), lab=Lab("hosts-daemon")),
        *(_molecule(path.parent.name) for path in sorted(MOLECULE.glob("*/molecule.yml"))),
    ]
    return [*packs, *(_with_newest_core(pack) for pack in packs if pack.name in WITH_NEWEST_CORE)]


def nightly() -> list[str]:
    """Return the names of the packs that need no real daemons."""
    return [pack.name for pack in every_pack() if pack.name not in NEED_REAL_DAEMONS]


def select(packs: Sequence[Pack], names: Sequence[str]) -> list[Pack]:
    """Return the packs with these names, or all packs without a name. A name may also be a set, or the part of a name before its colon."""
    selection: dict[str, Pack] = {}
    for name in (member for requested in names for member in SETS.get(requested, (requested,))):
        matches = {pack.name: pack for pack in packs if name in (pack.name, pack.name.split(":")[0])}
        if not matches:
            raise LabError(f"no such pack: {name}; there are: {', '.join([*SETS, *(pack.name for pack in packs)])}")
        selection.update(matches)
    has_real_daemons = os.environ.get("HORAE_META_BIN") and os.environ.get("HORAE_DB_BIN")
    selection = selection or {pack.name: pack for pack in packs}
    for name in [name for name in NEED_REAL_DAEMONS if name in selection and not has_real_daemons]:
        reason = f"{name} needs the real daemons: set HORAE_META_BIN and HORAE_DB_BIN"
        if name in names:
            raise LabError(reason)
        announce(f"{reason}. It is left out.")
        del selection[name]
    return list(selection.values())
