"""Kill controllers: select the task at which a run is killed, and find what it has left behind on the hosts."""

from __future__ import annotations

import contextlib
import os
import signal
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from tests.support.cluster import Cluster, until
from tests.support.playbook import Run
from tests.support.services import process

# Seconds into a task: while the module is sent, while the binary is sent, and while the module waits for the daemon.
MOMENTS = (0.0, 0.5, 1.5)
LONG_TASKS = ("desired state]", ": Restart the member]", ": Restart the data node]", "test it and release the lock")
# These tasks contact no host, so a kill there has the same effect as one at the start of the next task.
CONTROLLER_TASKS = (
    "Validating arguments",
    "Use the groups",
    "the hook before_host",
    "the hook after_host",
    "Restart this",
    "Continue on the members",
    "Validate the inventory",
    "Remove obstacles",
    "End preflight",
    "End hung members and wait",
    "Test the connections of",
    "Test remote storage]",
    "Select the",
    "Add hosts to the groups",
    "Refuse a run",
)
# The command line of a module on a host: with pipelining, Python reads the program from ssh. The daemons have further arguments.
MODULES = "--uid root --exact --full /usr/bin/python3"
# Seconds. Slightly more than operation_timeout, 120 s, the longest time that a module waits.
LONGEST_WAIT = 130
# More tasks than any run has, to end a loop that makes no progress.
MAX_TASKS = 80

MEMBER_DAEMONS = ("horaemeta",)
NODE_DAEMONS = ("horaedb-meta-proxy", "horaedb")

# Starts a run, given the arguments kill_at and kill_after of playbook.run.
Start = Callable[[Callable[[str], bool], float], Run]

TRAP_PREFIX = "/usr/lib/python3/dist-packages/trap_"
# Python loads this on a host. It sends a signal to a module that calls the function, and removes itself.
TRAP = """
import os, sys
def profile(frame, event, _argument):
    if event == "call" and frame.f_code.co_name == %r and "horaedb" in frame.f_code.co_filename:
        os.unlink(__file__[:-2] + "pth")
        sys.setprofile(None)
        os.kill(os.getpid(), %d)
if sys.argv == [""]:
    sys.setprofile(profile)
"""


def inside_procedure(host: Any, name: str, function: str) -> tuple[str]:
    """Kill the next module on the host `name` that calls `function`. Return the output at which to kill its controller."""
    _set_trap(host, function, signal.SIGKILL)
    return ("fatal: [%s]" % name,)


@contextlib.contextmanager
def paused_at(host: Any, function: str) -> Iterator[Callable[[], None]]:
    """Stop the next module that calls `function`, until the end of the block. Yield a function that waits for this."""
    _set_trap(host, function, signal.SIGSTOP)
    try:
        yield lambda: until(lambda: "no module has called " + function if host.run("pgrep --runstates T " + MODULES).rc else None, 240, 0.5)
    finally:
        host.run("pkill -CONT --runstates T " + MODULES)


def has_trap(host: Any, function: str) -> bool:
    """Return True if no module has called `function` since its trap was set."""
    return bool(host.file(TRAP_PREFIX + function + ".pth").exists)


def _set_trap(host: Any, function: str, number: int) -> None:
    path = TRAP_PREFIX + function
    host.check_output("mkdir -p %s && echo %s >%s.py && echo import trap_%s >%s.pth", os.path.dirname(path), TRAP % (function, number), path, function, path)


class Sequences:
    """Kill runs after certain sequences of output lines, each once, in the order in which they occur. `left`: sequences that haven't occurred yet."""

    def __init__(self, sequences: Mapping[str, Sequence[str]]) -> None:
        self.left = dict(sequences)

    def watch(self) -> Callable[[str], bool]:
        """Return a function for the `watch` argument of one run."""
        awaited = {name: list(words) for name, words in self.left.items()}

        def fatal(line: str) -> bool:
            for name, words in awaited.items():
                if line.startswith("PLAY ["):
                    # The play for the next host.
                    words[:] = self.left[name]
                if words[0] in line:
                    del words[0]
                if not words:
                    del self.left[name]
                    return True
            return False

        return fatal


def contacts_a_host(line: str) -> bool:
    """Return True if this output line announces a task at which a run can be killed."""
    return line.startswith("TASK [") and not any(name in line for name in CONTROLLER_TASKS)


def at_task(number: int, play: str = "") -> Callable[[str], bool]:
    """Return a function that is True for the line that announces task `number` of this play, or the next play if there are fewer tasks."""
    counted = 0
    begun = not play

    def fatal(line: str) -> bool:
        nonlocal counted, begun
        if not begun:
            begun = play in line
            return False
        if contacts_a_host(line):
            counted += 1
            return counted == number
        # A play with `serial` is announced again for each host.
        return bool(play) and line.startswith("PLAY [") and play not in line

    return fatal


def at_every_task(start: Start, play: str = "") -> Iterator[str]:
    """Start a run for each task of the play, or of all plays, and kill it there; in a long task at several moments.
    Processes that it has started on the hosts continue. Stops after a run that reached the end of the play or of the
    playbook. Yields where each of the other runs was killed.
    """
    for number in range(1, MAX_TASKS):
        for moment in MOMENTS:
            run = start(at_task(number, play), moment)
            if run.rc == 0:
                return
            last = killed_at(run)
            yield "%s + %g s" % (last, moment)
            if last.startswith("PLAY ["):
                return
            if not any(name in last for name in LONG_TASKS):
                break
    raise AssertionError("%d runs, and there is still something to do" % MAX_TASKS)


def once_at_every_task(start: Start) -> Iterator[str]:
    """Like at_every_task, but with only one of the moments for each task."""
    for number in range(1, MAX_TASKS):
        moment = MOMENTS[number % len(MOMENTS)]
        run = start(at_task(number), moment)
        if run.rc == 0:
            return
        yield "%s + %g s" % (killed_at(run), moment)
    raise AssertionError("%d runs, and there is still something to do" % MAX_TASKS)


def killed_at(run: Run) -> str:
    """Return the task or play at which the run was killed. Fails if it ended in another way."""
    assert run.rc == -signal.SIGKILL, run.output
    return run.output.splitlines()[-1].rstrip("*").rstrip()


def daemons(
    cluster: Cluster, on_members: Sequence[str] = MEMBER_DAEMONS, on_nodes: Sequence[str] = NODE_DAEMONS
) -> list[tuple[str, str]]:
    """Return (inventory host, daemon) for all daemons."""
    return [(host, name) for host in cluster.members for name in on_members] + [(host, name) for host in cluster.nodes for name in on_nodes]


def leftovers(on: Callable[[str], Any], places: Sequence[tuple[str, str]]) -> list[str]:
    """Return what an interrupted run has left behind on the hosts for each daemon, and modules that are still running."""
    problems = []
    for host, name in places:
        root = "/opt/" + name
        running = process(on(host), name).generation
        # A module that is still running holds the lock and has temporary files that begin with a dot.
        command = "find %s -name '.*' ! -name .lock -o -name staged; flock --nonblock %s/.lock true || echo locked"
        search = on(host).run(command % (root, root))
        unit = on(host).file("/etc/systemd/system/%s.service" % name).content_string
        current = on(host).file(root + "/current").linked_to
        problems += ["%s: %s" % (host, line) for line in search.stdout.splitlines()]
        if "Environment=HORAE_GENERATION=%s\n" % running not in unit or not current.endswith("/" + running):
            problems.append("%s: %s runs %s, current is %s, and the unit contains:\n%s" % (host, name, running, current, unit))
    return problems + [problem for problem in (still_at_work(on, host) for host in dict(places)) if problem]


# A module whose program was cut off because the controller died while sending it. Python prints the incomplete line, most of the program, and blocks
# because the open ssh pipe has no reader. No line of the module has run. (write to 2, on x86_64 and aarch64)
_CUT_SHORT = ("1 0x2", "64 0x2")
AT_WORK = """
for pid in $(pgrep %s); do
  call= file=
  read -r call file _rest </proc/$pid/syscall
  case "$call $file" in %s) ;; *) ps -o pid=,etimes=,stat=,wchan= -p $pid ;; esac
done 2>/dev/null
""" % (MODULES, "|".join('"%s"' % call for call in _CUT_SHORT))


def still_at_work(on: Callable[[str], Any], host: str) -> str | None:
    """Return the modules of a killed run that are still running after the longest time that a module may wait, or None."""

    def problem() -> str | None:
        modules = on(host).run(AT_WORK).stdout.strip()
        # Details for finding out what the module is waiting for.
        details = "for pid in $(pgrep %s); do ls -l /proc/$pid/fd; cat /proc/$pid/syscall; done; ps -e -o pid,ppid,etimes,wchan:20,args --forest" % MODULES
        return "a module is still at work:\n%s\n%s" % (modules, on(host).run(details).stdout) if modules else None

    try:
        until(problem, LONGEST_WAIT, 1)
    except AssertionError as error:
        return "%s: %s" % (host, error)
    return None
