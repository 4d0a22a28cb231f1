"""The plan is a pure function. A table maps the states of a host to the required steps."""

from __future__ import annotations

from dataclasses import replace
from typing import List

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import Damage, Service, ServiceFacts, is_stale, plan
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import from_options

from tests.unit.helpers.daemon_fakes import options

DESIRED = from_options(options())
NEW = DESIRED.generation
OLD = "0123456789ab"
OLD_UNIT = "Environment=HORAE_GENERATION=%s\n" % OLD


def running_service(generation: str) -> Service:
    return Service(active="active", sub="running", pid=7, invocation="i7", enabled=True, running=generation)


CONVERGED = ServiceFacts(service=running_service(NEW), unit=DESIRED.unit, current=NEW, root_ok=True, generations=(NEW,), recorded=True)
OUTDATED = replace(CONVERGED, service=running_service(OLD), unit=OLD_UNIT, current=OLD, generations=(OLD,))
STAGED = replace(OUTDATED, generations=(OLD, NEW), staged=NEW)
DOWN = replace(CONVERGED, service=Service(enabled=True))
START = ["restart", "wait_until_ready", "make_current"]
RESTART = ["wait_for_min_age", "write_unit", "reload", *START]

CASES = [
    ("fresh host", ServiceFacts(), "started", ["record_outside_files", "set_owner", "stage", "write_unit", "enable", "reload", *START]),
    ("up to date", CONVERGED, "started", []),
    ("up to date", CONVERGED, "restarted", []),
    ("outdated process", OUTDATED, "started", ["stage", "link_staged"]),
    ("outdated process", OUTDATED, "restarted", ["stage", *RESTART]),
    ("already staged", STAGED, "started", []),
    ("already staged", STAGED, "restarted", RESTART),
    ("another generation staged", replace(STAGED, staged="ba9876543210"), "started", ["link_staged"]),
    ("back to the running generation", replace(CONVERGED, staged=OLD), "started", ["unlink_staged"]),
    ("down", DOWN, "started", START),
    ("down and outdated", replace(OUTDATED, service=Service(enabled=True)), "started", ["stage", "write_unit", "reload", *START]),
    ("killed between switch and restart", replace(STAGED, unit=DESIRED.unit), "started", []),
    ("killed between switch and restart", replace(STAGED, unit=DESIRED.unit), "restarted", ["wait_for_min_age", *START]),
    ("killed before it was ready", replace(CONVERGED, current=OLD, staged=NEW), "started", ["wait_until_ready", "make_current"]),
    ("killed before it was ready", replace(CONVERGED, current=OLD, staged=NEW), "restarted", ["wait_until_ready", "make_current"]),
    ("systemd has read an older unit", replace(CONVERGED, service=replace(running_service(NEW), needs_reload=True)), "started", ["write_unit", "reload"]),
    ("disabled by hand", replace(CONVERGED, service=replace(running_service(NEW), enabled=False)), "started", ["enable", "reload"]),
    ("process of a foreign unit", replace(CONVERGED, service=running_service("unknown")), "restarted", ["wait_for_min_age", *START]),
    ("config edited", replace(CONVERGED, damage=(Damage("tiny.toml", "edited"),)), "started", ["mark_stale", "correct_file"]),
    ("config edited", replace(CONVERGED, damage=(Damage("tiny.toml", "edited"),)), "restarted", ["mark_stale", "correct_file", "wait_for_min_age", *START]),
    ("config deleted", replace(CONVERGED, damage=(Damage("tiny.toml", "missing"),)), "started", ["correct_file"]),
    ("config edited, never read", replace(STAGED, damage=(Damage("tiny.toml", "edited"),)), "started", ["correct_file"]),
    ("unit edited", replace(CONVERGED, unit=DESIRED.unit + "#"), "started", ["mark_stale", "write_unit", "reload"]),
    ("distrusted process", replace(CONVERGED, distrusted="i7"), "started", []),
    ("distrusted process", replace(CONVERGED, distrusted="i7"), "restarted", ["wait_for_min_age", *START]),
    ("distrust of an earlier process", replace(CONVERGED, distrusted="i6"), "restarted", []),
    ("leftovers", replace(CONVERGED, leftovers=("/x/.new-1",)), "started", ["remove_leftover"]),
    ("link missing", replace(CONVERGED, links=("/etc/x",)), "started", ["create_link"]),
    ("file no longer wanted", replace(CONVERGED, unwanted=("/etc/x",)), "started", ["remove_outside_file"]),
]


@pytest.mark.parametrize(("case", "facts", "state", "steps"), CASES, ids=["%s, %s" % (case, state) for case, _facts, state, _steps in CASES])
def test_each_host_state_gets_the_expected_steps(case: str, facts: ServiceFacts, state: str, steps: List[str]) -> None:
    assert [step.kind for step in plan(DESIRED, facts, state)] == steps, case


@pytest.mark.parametrize("facts", {id(facts): facts for _case, facts, _state, _steps in CASES}.values())
def test_started_never_restarts_a_running_process(facts: ServiceFacts) -> None:
    verbs = {step.kind for step in plan(DESIRED, facts, "started")}
    assert not facts.service.up or "restart" not in verbs


def test_force_only_affects_the_state_restarted() -> None:
    assert plan(DESIRED, CONVERGED, "started", force=True) == ()
    assert [s.kind for s in plan(DESIRED, CONVERGED, "restarted", force=True)] == ["wait_for_min_age", *START]


@pytest.mark.parametrize(
    ("facts", "expected"),
    [
        (CONVERGED, False),
        (OUTDATED, True),
        (STAGED, True),
        (DOWN, False),
        (replace(CONVERGED, distrusted="i7"), True),
        (replace(CONVERGED, distrusted="i6"), False),
    ],
)
def test_an_outdated_or_distrusted_process_is_stale(facts: ServiceFacts, expected: bool) -> None:
    assert is_stale(DESIRED, facts) is expected


def test_the_sysusers_file_is_written_first() -> None:
    host_state = ServiceFacts(outside=(Damage("/etc/tmpfiles.d/tiny.conf", "missing"), Damage("/etc/sysusers.d/tiny.conf", "missing")))
    written = [step.arg for step in plan(DESIRED, host_state, "started") if step.kind == "write_outside_file"]
    assert written == ["/etc/sysusers.d/tiny.conf", "/etc/tmpfiles.d/tiny.conf"]


def test_generations_in_use_are_never_pruned() -> None:
    spare = tuple("%012x" % n for n in range(5))
    host_state = replace(STAGED, generations=(*spare, OLD, "p" * 12, NEW), previous="p" * 12, links=("/etc/x",))
    assert [s.arg for s in plan(DESIRED, host_state, "started", keep=0) if s.kind == "prune"] == list(spare)
    assert [s.arg for s in plan(DESIRED, host_state, "started", keep=3) if s.kind == "prune"] == list(spare[:2])


def test_a_run_with_nothing_to_do_does_not_prune() -> None:
    assert plan(DESIRED, replace(CONVERGED, generations=(OLD, NEW)), "started", keep=0) == ()
