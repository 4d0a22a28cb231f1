# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Run the module `daemon`, from its options to its result. The module itself only parses and reports."""

from __future__ import annotations

import posixpath
from typing import Any, Callable, Dict, List, Mapping, Optional, Sequence, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service import inspect, order, plan
from ansible_collections.horaedb.cluster.plugins.module_utils.service import spec as service_spec
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host, HostReader, refuse_an_orphan
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import ServiceFacts, Step, StepKind
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Desired, Layout, Refused

# Seconds. A static cluster forgets a data node after 10 s, so the end of a stop must be noticed quickly.
_STOPPED_INTERVAL = 0.3
# Seconds. After the same silence during a restart, the leadership is moved.
_SLOW_STOP = 4.0

_EMPTY_RESULT: Dict[str, Any] = {
    "changed": False,
    "generation": None,
    "running": None,
    "current": None,
    "previous": None,
    "staged": None,
    "stale": False,
    "differs": [],
    "damaged": False,
    "started": False,
    "restarted": False,
    "rolled_back": None,
    "version": "",
    "steps": [],
    "before": {},
    "after": {},
}


def run(host: Host, options: Mapping[str, Any], check_mode: bool = False, with_diff: bool = False) -> Dict[str, Any]:
    """Return the result, with `failed` and `msg` if a new generation didn't get ready. Raises Refused if nothing was switched."""
    if options["state"] in ("stopped", "absent"):
        return _stop_or_remove(host, options, check_mode, with_diff)
    if options["state"] == "rerun":
        return _rerun(host, options, check_mode)
    return _converge(host, order.with_order_in_use(host, service_spec.from_options(options)), options, check_mode, with_diff)


def activate(host: Host, options: Mapping[str, Any], generation: str, check_mode: bool = False) -> Dict[str, Any]:
    """Start or restart a generation that is already on the host, by default the unit's. Otherwise like run()."""
    layout = Layout(options["name"], service_spec.root_of(options))
    generation = generation or service_spec.generation_of((host.read(layout.unit) or b"").decode(errors="replace")) or ""
    unit = host.read(posixpath.join(layout.generation(generation), layout.service))
    if unit is not None:
        return _converge(host, service_spec.from_generation(layout, generation, unit.decode()), options, check_mode, False)
    if check_mode:
        # Check mode hasn't staged it.
        return {"changed": True, "steps": ["start generation %s" % generation]}
    raise Refused("%s has no generation %s in %s. Run horaedb.cluster.site to install it." % (layout.name, generation, layout.root))


def _converge(host: Host, desired: Desired, options: Mapping[str, Any], check_mode: bool, with_diff: bool) -> Dict[str, Any]:
    host_state = inspect.read_facts(host, desired)
    steps = plan.plan(desired, host_state, options["state"], options["force"], options["keep"])
    packages = _missing_packages(host, options)
    if not steps and not packages:
        return outcome(host, desired, host_state, steps)

    # Only import these for a run that changes something, because it takes time.
    from ansible_collections.horaedb.cluster.plugins.module_utils.common import redact
    from ansible_collections.horaedb.cluster.plugins.module_utils.service import diff, preconditions

    if options["state"] != plan.STAGED:  # staging leaves the unit alone, and a takeover does it beside the former unit
        preconditions.refuse_foreign_unit(host, desired.layout, host_state)
    lacks_binary = _lacks_binary(desired, host_state) and not host_state.same_binary
    _check_preconditions(host, options, desired, host_state, steps, lacks_binary)
    redactor = redact.Redactor([*options["secrets"], (options.get("image") or {}).get("password") or ""])
    result = {"diff": diff.diff(host, desired, host_state, steps, redactor)} if with_diff else {}
    if check_mode:
        planned_steps = ["install package %s" % name for name in packages] + [step.description for step in steps]
        return dict(outcome(host, desired, host_state, steps), changed=True, steps=planned_steps, **result)
    needs = ["packages"] if packages else []
    if lacks_binary and not options["binary"].get("path"):
        needs.append("binary")
    if not host_state.image and options["image"].get("archive") and not options["image"].get("path"):
        needs.append("image")
    if needs:
        return dict(_EMPTY_RESULT, needs=needs, packages=packages)
    first_run = dict(_carry_out(host, options, desired, host_state, steps, redactor), **result)
    if not any(step.kind is StepKind.LINK_STAGED for step in steps) or first_run["running"] is not None:
        return first_run
    # The process was left running, but has died since, for example in a crash loop. There is no need to wait for a rolling
    # restart, and the staged generation may fix the cause.
    second_run = _converge(host, desired, options, check_mode, False)
    return dict(second_run, changed=True, steps=first_run["steps"] + second_run["steps"], before=first_run["before"], **result)


def _carry_out(
    host: Host, options: Mapping[str, Any], desired: Desired, host_state: ServiceFacts, steps: Tuple[Step, ...], redactor: Any
) -> Dict[str, Any]:
    from ansible_collections.horaedb.cluster.plugins.module_utils.service import image
    from ansible_collections.horaedb.cluster.plugins.module_utils.service.apply import Limits, RolledBack, Transaction
    from ansible_collections.horaedb.cluster.plugins.module_utils.service.wait_ready import Watch

    transaction = Transaction(
        host=host,
        desired=desired,
        host_state=host_state,
        limits=Limits(options["ready_timeout"], options["rollback_timeout"], options["min_age"], options["crashes"], options["lines"]),
        new_watch=lambda: Watch(host, desired.layout, options.get("log") or "", redactor),
        new_wait=lambda: _until_ready(options),
        start_after=_until(options, "start_after"),
        before_restart=_before_restart(options),
        downgrade=options["downgrade"],
        transferred=(options.get("binary") or {}).get("path") or "",
        image_source=image.source_of(options.get("image")),
    )
    # Wrong options must be reported before anything is changed.
    transaction.new_wait()
    failure: Dict[str, Any] = {}
    try:
        transaction.run(steps)
    except RolledBack as rolled_back:
        failure = dict(result_of(rolled_back), failed=True)
        failure["msg"] = redactor.mask(failure["msg"])
    except Refused as refused:
        raise Refused(redactor.mask(str(refused))) from refused
    after = inspect.read_facts(host, desired)
    result = outcome(host, desired, after, steps)
    result.update(
        changed=bool(transaction.done) or bool(failure),
        steps=transaction.done,
        version=redactor.mask(transaction.version or result["version"]),
        before=_in_use(host, desired, host_state),
        started="start" in _verbs(steps) and not failure,
        restarted="restart" in _verbs(steps) and not failure,
    )
    result.update(failure)
    return result


def _rerun(host: Host, options: Mapping[str, Any], check_mode: bool) -> Dict[str, Any]:
    """Restart the service without staging, switching or fetching anything, so that faults in the desired state can't prevent it."""
    from ansible_collections.horaedb.cluster.plugins.module_utils.common import redact
    from ansible_collections.horaedb.cluster.plugins.module_utils.service import remove
    from ansible_collections.horaedb.cluster.plugins.module_utils.service.wait_ready import NotReady, Watch

    layout = Layout(options["name"], service_spec.root_of(options))
    unit = host.read(layout.unit)
    generation = service_spec.generation_of(unit.decode(errors="replace")) if unit else None
    if generation is None:
        raise Refused("%s isn't deployed on this host, so there is nothing to restart. Run horaedb.cluster.site." % layout.service)
    service = inspect.service(host, layout)
    steps = remove.rerun_plan(layout, service)
    result = dict(_EMPTY_RESULT, changed=True, steps=[step.description for step in steps], running=generation, generation=generation)
    if check_mode:
        return result
    redactor = redact.Redactor([*options["secrets"], (options.get("image") or {}).get("password") or ""])
    until, before_restart = _until_ready(options), _before_restart(options)
    # The moment for which before_restart() waits passes quickly, and the silence is measured from the restart. So the other steps come first.
    remove.carry_out(host, layout, service, steps[:-1], options["min_age"])
    if before_restart and service.up:
        before_restart(host)
        refuse_an_orphan(host, layout)
    watch = Watch(host, layout, options.get("log") or "", redactor)
    remove.carry_out(host, layout, service, steps[-1:], options["min_age"])
    try:
        watch.until_ready(generation, until, options["ready_timeout"], options["crashes"], True)
    except NotReady as error:
        message = "%s was restarted with its current version: %s. systemd restarts it if it exits. From its log:\n%s" % (
            layout.service,
            error,
            watch.log_tail(options["lines"]),
        )
        raise Refused(redactor.mask(message)) from error
    return dict(result, restarted=True)


def _stop_or_remove(host: Host, options: Mapping[str, Any], check_mode: bool, with_diff: bool) -> Dict[str, Any]:
    from ansible_collections.horaedb.cluster.plugins.module_utils.service import remove

    layout = Layout(options["name"], service_spec.root_of(options))
    service = inspect.service(host, layout)
    if options["state"] == "stopped":
        steps = remove.stop_plan(layout, service, options["at_boot"])
    else:
        steps = remove.absent_plan(host, layout, service, service_spec.outside_of(options), service_spec.links_of(options))
    protected = options["state"] == "stopped" and bool(options.get("protection"))
    if not check_mode:
        if protected and service.up:
            _until_protected(options["protection"]).before_stop(host)
            refuse_an_orphan(host, layout)
        remove.carry_out(host, layout, service, steps, options["min_age"], block=not protected)
        if protected:
            _wait_stopped(host, layout, lambda: _until_protected(options["protection"]), options["ready_timeout"])
    running = service.running if check_mode or not steps else None
    result = dict(_EMPTY_RESULT, changed=bool(steps), steps=[step.description for step in steps], running=running)
    if options["state"] == "absent" and not check_mode:
        result["kept"] = remove.kept_directories(host, layout, service_spec.links_of(options))
    if with_diff and steps:
        before = "present, running\n" if service.up else "present, not running\n"
        after = "stopped\n" if options["state"] == "stopped" else "absent\n"
        result["diff"] = [{"before_header": layout.service, "after_header": layout.service, "before": before, "after": after}]
    return result


def _wait_stopped(host: Host, layout: Layout, new_wait: Callable[[], Any], timeout: float) -> None:
    """Wait until the service is stopped and its cluster can do without it.

    The shards of a process that stops slowly are protected before it ends, and again afterwards, because it may have sent a heartbeat in between.
    """
    from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import wait

    until, early = new_wait(), False

    def poll(elapsed: float) -> Optional[str]:
        nonlocal until, early
        is_stopping = inspect.service(host, layout).active not in ("inactive", "failed")
        if is_stopping and (early or elapsed < _SLOW_STOP):
            return "it is still stopping"
        missing: Optional[str] = until.poll(elapsed)
        if missing is None and is_stopping:
            until, early = new_wait(), True
            return "it is still stopping"
        return missing

    waited = wait(poll, timeout, _STOPPED_INTERVAL, clock=host)
    if waited.missing is not None:
        raise Refused("%s was stopped, and after %.0f s: %s" % (layout.service, waited.elapsed, waited.missing))
    until.stopped()


def outcome(host: HostReader, desired: Desired, host_state: ServiceFacts, steps: Tuple[Step, ...]) -> Dict[str, Any]:
    """Return the module's result for the present state of the host."""
    return dict(
        _EMPTY_RESULT,
        changed=bool(steps),
        generation=desired.generation,
        running=host_state.service.running,
        current=host_state.current,
        previous=host_state.previous,
        staged=host_state.staged,
        stale=plan.is_stale(desired, host_state),
        differs=inspect.differences(host, desired, host_state.current),
        damaged=bool(host_state.damage) or not host_state.image,
        version=inspect.recorded_version(host, desired.directory),
        before=_in_use(host, desired, host_state),
        after=_in_use(host, desired, host_state),
    )


def _in_use(host: HostReader, desired: Desired, host_state: ServiceFacts) -> Dict[str, Any]:
    """Return the last generation that was ready, and the version output of its binary. Empty if there is none."""
    if host_state.current is None:
        return {}
    return {"generation": host_state.current, "version": inspect.recorded_version(host, desired.layout.generation(host_state.current))}


def _check_preconditions(host: Host, options: Mapping[str, Any], desired: Desired, host_state: ServiceFacts, steps: Sequence[Step], lacks_binary: bool) -> None:
    from ansible_collections.horaedb.cluster.plugins.module_utils.service import preconditions
    from ansible_collections.horaedb.cluster.plugins.module_utils.service.verify import refuse_downgrade

    kinds = {step.kind for step in steps}
    # A new generation is tested and compared when it is staged.
    if not options["downgrade"] and desired.generation in host_state.generations:
        refuse_downgrade(desired.name, inspect.recorded_version(host, desired.directory), str(_in_use(host, desired, host_state).get("version", "")))
    # A staged generation may be started when the daemon is already stopped. It is then too late to refuse.
    needed_space = dict.fromkeys(options["paths"], options["space"]) if kinds & {StepKind.RESTART, StepKind.LINK_STAGED} else {}
    if StepKind.STAGE in kinds or host_state.damage:
        needed_space[desired.root] = options["space"] + ((options["binary"].get("size") or 0) if lacks_binary else 0)
    preconditions.space(host, needed_space)
    if "start" in _verbs(steps) and host_state.service.active in ("inactive", "failed"):
        preconditions.ports(host, options["ports"], options["bind"])


def _missing_packages(host: Host, options: Mapping[str, Any]) -> List[str]:
    """Return the packages to install.

    If several packages provide the same path, return only the first: the others are for releases in which the first doesn't provide it.
    """
    missing: Dict[str, str] = {}
    for package in options["packages"]:
        if host.stat(package["provides"]) is None:
            missing.setdefault(package["provides"], package["name"])
    return list(missing.values())


def _lacks_binary(desired: Desired, host_state: ServiceFacts) -> bool:
    if desired.binary is None:
        return False
    name = desired.binary.name
    return desired.generation not in host_state.generations or any(d.name == name and d.kind != "attributes" for d in host_state.damage)


def _verbs(steps: Sequence[Step]) -> List[str]:
    return [step.arg for step in steps if step.kind is StepKind.RESTART]


def _until_ready(options: Mapping[str, Any]) -> Any:
    return _until(options, "ready", options.get("protection"))


def _until(options: Mapping[str, Any], option: str, protection: Optional[Mapping[str, Any]] = None) -> Any:
    if not options.get(option):
        return None
    from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import waits

    try:
        return waits.until_ready(options[option], protection)
    except ValueError as error:
        raise Refused("%s: %s" % (option, error)) from error


def _until_protected(protection: Mapping[str, Any]) -> Any:
    from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import restart

    try:
        return restart.until_protected(protection)
    except ValueError as error:
        raise Refused("protection: %s" % error) from error


def _before_restart(options: Mapping[str, Any]) -> Optional[Callable[[Host], None]]:
    """Return a function that waits for the moment to stop the daemon before its restart; None if any moment is suitable."""
    if not options.get("protection"):
        return None
    from ansible_collections.horaedb.cluster.plugins.module_utils.leadership import restart

    try:
        return restart.for_restart(options["protection"]).before_restart
    except ValueError as error:
        raise Refused("protection: %s" % error) from error
