"""The stages of the tests, with the fastest and cheapest checks first."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from typing import Optional

from lab import artifact, reference, releases, sanity
from lab.console import LabError
from lab.context import Context
from lab.environment import BROWSER, CORES, ENGINE, KAFKA, REGISTRY, TOOL, VENV, WHEELS
from lab.model import Lab
from lab.paths import ROOT

MOLECULE = ROOT / "molecule"
MOLECULE_PREFIX = "molecule:"
# `make test` runs these stages, and `make test-all` the rest.
QUICK = ("lint", "unit:python", "molecule:standalone")
SUITES = ("quick", "rest")
# These measure outages and costs, or depend on timing. Only one runs at a time; stages beside it run at low priority.
# Two of them at the same priority slowed each other down so much that nothing was gained.
MEASURING = ("chaos", "default", "failures", "operations")
# Started before the shorter scenarios, so that they don't run alone at the end.
LONG = ("access", "changes", "disaster", "guards", "interrupted", "members", "moves")
# Started on every machine, however slow.
ALWAYS = ("chaos", "default", "guards", "standalone")
# The time limit of a stage in seconds. It has a large reserve, because exceeding it is a failure.
DEADLINE = 2700
# Seconds that must be left to start a long scenario, and a short one.
LONG_NEEDS, NEEDS = 900, 600
# Requirements of single scenarios besides Ansible and an engine. They are installed only for these scenarios.
EXTRA_NEEDS = {"artifacts": (REGISTRY,), "airgap": (WHEELS,), "dynamic": (KAFKA,), "scale": (KAFKA,)}
# Controller code that doesn't build on Ansible's classes, which have no type hints.
TYPED = [
    "plugins/plugin_utils/bundle",
    "plugins/plugin_utils/render",
    "plugins/plugin_utils/service",
    "plugins/plugin_utils/status",
    *(
        f"plugins/plugin_utils/artifacts/{name}.py"
        for name in ("cache", "fetch_binary", "image_reference", "image_layers", "image_tree", "image_program", "program", "skopeo", "container_image")
    ),
    "plugins/plugin_utils/artifacts/upload.py",
    *(f"plugins/plugin_utils/inventory/{name}.py" for name in ("access", "cluster_model", "paths", "users")),
    *(f"plugins/plugin_utils/preflight/{name}.py" for name in ("access_needs", "access_rules", "certificates")),
    "plugins/plugin_utils/operation",
    "plugins/plugin_utils/playbook",
    *(f"plugins/plugin_utils/preflight/{name}.py" for name in ("playbook_check", "playbook_rules", "recorded_variables")),
    *(
        f"plugins/plugin_utils/preflight/{name}.py"
        for name in ("node_count_rules", "topology_rules", "placement_rules", "live_rules", "running_rules", "storage_rules", "run_rules", "inputs", "option_values", "host_script", "host_state", "host_rules")
    ),
]
# Sessions of antsibull-nox.toml. docs-check needs its own environment, so its command is called directly.
NOX_SESSIONS = ("extra-checks", "license-check")
# The unit tests of code that Ansible runs. They take as long as all other unit tests together.
WITH_ANSIBLE = tuple(
    f"tests/unit/{name}" for name in ("action", "callback", "modules", "roles", "test_examples.py", "test_playbooks.py", "test_tags.py", "test_validate.py")
)
WITHOUT_ANSIBLE = ("tests/unit", "tests/simulator", *(f"--ignore={path}" for path in WITH_ANSIBLE))
# Unit tests mostly wait for processes, etcd and timers, so several can run at once.
IN_PARALLEL = ("-n", "4")
# Don't set faulthandler_timeout: it reads the stacks of running threads, which sometimes crashes Python 3.11, and a contract test takes longer than
# any useful limit.
PYTEST = ("pytest", "-p", "no:cacheprovider", "--quiet", "--durations=5")


@dataclass(frozen=True)
class Stage:
    """A stage of the tests.
    `deadline`: time limit in seconds. `tests`: it must write test reports. `lab`: the lab to remove afterwards.
    `forbids_skips`: no test may be skipped, except tests for simulators only when real binaries run.
    `beside`: runs at low priority beside another stage, because none of its tests measures performance.
    `first`: starts before the other stages with `beside`, because it fails fastest.
    `long`: starts before the rest of them, so that it doesn't run alone at the end.
    `min_seconds_left`: seconds that must be left to start it, unless the user named it. The table shows if it was left out.
    `skippable`: counts as skipped, not as failed, if the time of the whole run ends while it runs.
    `on_request`: runs only if the user names it.
    `unable`: the reason why it can't run in this checkout, shown in the table.
    """

    name: str
    run: Callable[[Context], None]
    deadline: int
    needs: Collection[str] = (VENV,)
    tests: bool = True
    binaries: bool = False
    lab: Optional[Lab] = None
    beside: bool = False
    first: bool = False
    long: bool = False
    forbids_skips: bool = False
    min_seconds_left: int = 0
    skippable: bool = True
    on_request: bool = False
    unable: str = ""


def _lint(context: Context) -> None:
    commands = (
        ("ruff", "check", "--no-cache", "."),
        ("mypy", "--strict", "plugins/module_utils", *TYPED),
        ("mypy", "--strict", "lab"),
        ("mypy", "--strict", "--no-explicit-package-bases", "roles/shard_keeper/files"),
        ("yamllint", "--strict", "."),
        ("ansible-lint", "--offline", "--strict"),
        reference.LINTER,
        # Without separate environments: the versions come from requirements-test.txt, and nothing is downloaded.
        ("nox", "--no-venv", "-e", *NOX_SESSIONS),
    )
    # Run all commands, so that one run shows every finding.
    # With the user's ANSIBLE_HOME, ansible-lint would find an old copy of the collection.
    isolated_env = {"ANSIBLE_HOME": str(context.reports / "ansible")}
    failed = [command[0] for command in commands if context.exit_code(*command, extra=isolated_env) != 0]
    if failed:
        raise LabError(f"findings of {', '.join(failed)}")


def _pytest(*arguments: str) -> Callable[[Context], None]:
    def run(context: Context) -> None:
        context.call(*PYTEST, *arguments)

    return run


def _contract(context: Context) -> None:
    # The tests create a network for their daemons, which needs root. Other users become root in their own user namespace.
    rootless = () if os.geteuid() == 0 else ("unshare", "--user", "--map-root-user")
    context.call(*rootless, *PYTEST, "tests/contract")


def _molecule(scenario: str) -> Stage:
    def run(context: Context) -> None:
        context.call("molecule", "test", "--scenario-name", scenario)

    needs = (VENV, ENGINE, *EXTRA_NEEDS.get(scenario, ()))
    takes_long = scenario in (*MEASURING, *LONG, *ALWAYS)
    return Stage(
        f"{MOLECULE_PREFIX}{scenario}",
        run,
        DEADLINE,
        needs,
        binaries=True,
        lab=Lab(f"molecule-{scenario}"),
        beside=scenario not in MEASURING,
        long=scenario in LONG,
        forbids_skips=True,
        min_seconds_left=0 if scenario in ALWAYS else LONG_NEEDS if takes_long else NEEDS,
        unable=releases.missing() if scenario == "releases" else "",
    )


def every_stage() -> list[Stage]:
    scenarios = sorted(path.parent.name for path in MOLECULE.glob("*/molecule.yml"))
    return [
        Stage("lint", _lint, DEADLINE, tests=False, beside=True, first=True),
        # Their daemons must answer within a second, so they run at normal priority.
        Stage("unit:python", _pytest(*IN_PARALLEL, *WITHOUT_ANSIBLE), DEADLINE, (VENV, TOOL, KAFKA)),
        Stage("unit:ansible", _pytest(*IN_PARALLEL, *WITH_ANSIBLE), DEADLINE, (VENV, TOOL, KAFKA)),
        Stage("sanity", sanity.check, DEADLINE, beside=True, first=True),
        # It takes half a minute, and another half to install a browser that no other stage needs.
        Stage("browser", _pytest("tests/browser"), 600, (VENV, BROWSER), on_request=True),
        # About 100 s of processor time per ansible-core if its tools aren't installed yet, which is too much for CI.
        Stage("sanity-cores", sanity.check_other_cores, 1200, (VENV, CORES), on_request=True),
        Stage("build", artifact.check, DEADLINE, (VENV, CORES), tests=False, beside=True, first=True),
        # Only real data nodes use a real Kafka.
        Stage("contract", _contract, DEADLINE, (VENV, TOOL, KAFKA) if os.environ.get("HORAE_DB_BIN") else (VENV, TOOL), binaries=True),
        Stage("hosts", _pytest("tests/hosts"), DEADLINE, (VENV, ENGINE), lab=Lab("hosts-daemon"), beside=True, min_seconds_left=NEEDS),
        *map(_molecule, scenarios),
    ]


def select(stages: Sequence[Stage], requested_names: Sequence[str], suite: Optional[str] = None) -> list[Stage]:
    """Return the stages with the given names in their usual order, or else the stages of a suite or of both. `molecule` selects all scenarios."""
    if not requested_names:
        return [stage for stage in stages if not stage.on_request and suite in (None, "quick" if stage.name in QUICK else "rest")]
    selection = [stage for stage in stages if stage.name in requested_names or stage.name.split(":")[0] in requested_names]
    names = {stage.name for stage in selection} | {stage.name.split(":")[0] for stage in selection}
    unknown = [name for name in requested_names if name not in names]
    if unknown:
        raise LabError(f"no such stage: {', '.join(unknown)}; there are: {', '.join(stage.name for stage in stages)}")
    return selection
