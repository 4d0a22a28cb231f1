# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The shard keeper: protects the shards of a silent data node, and ensures that HoraeMeta has a working leader.

HoraeMeta's leader forgets the shards of a node that has sent no heartbeat for 10 s, in static topology permanently. It only does this
to nodes that have sent it a heartbeat since it became leader. So if a mapped node is silent, the keeper moves the leadership to another
member, and the node can be away for any time.

A new leader may also hang permanently, or not notice that it leads. If this host's member hangs, the keeper moves the leadership and kills the
member. If the leader key names a member that can't lead, the keeper revokes its lease.

keeper_decisions.py and leader_watch.py decide, keeper_reading.py polls, leader_cure.py acts, shard_repair.py opens and restores shards, places.py stores
the daemons' addresses, keeper_metrics.py and cluster_metrics.py report, and this file contains the service. It needs only Python 3.8:
plugin_utils/render/keeper_program.py packs it with the imported module_utils.
"""

from __future__ import annotations

import argparse
import http.server
import os
import signal
import socketserver
import sys
import threading
import time
from functools import partial
from typing import Any, Callable, Dict, List, Optional, Set, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Unreachable
from cluster_metrics import NodeState, read_cluster_metrics
from keeper_decisions import MOVE, RESTART, SETTLE, STATIC, Decision, Keeper, Member, OwnState, Settings
from keeper_metrics import keeper_metrics, to_text
from keeper_reading import read_other, read_own, read_ready_shards
from leader_cure import Outcome, cure, move_leadership, request_unit, revoke, update_record
from leader_watch import CURE, FENCE, HUNG, LEFT, NOTHING, RECORD, REVOKE, LeaderWatch, Order
from places import Places
from shard_repair import ShardRepair

METRICS_INTERVAL = 5.0
# The cluster's metrics are read at every tenth poll, so that scrapes cause no requests.
POLLS_PER_READING = 10
# Name of the thread that checks this host's member. Data nodes and members have no spaces in their names.
OWN = "own member"
CLUSTER = "the cluster's metrics"


# ---- Actions


def act(settings: Settings, decision: Decision) -> str:
    """Carry out a decision. Return why it failed, or an empty text. Read the leader again first, because it may have changed."""
    try:
        own = read_own(settings)
        if own.hangs:
            return "member %s now hangs" % settings.member.name
        if not own.leads_etcd:
            return "member %s doesn't lead any more" % settings.member.name
        if own.topology_type != settings.topology_type:
            # A leader that starts while the type is dynamic would run the dynamic scheduler, which moves shards away from their data.
            return "cluster %s now has %s topology" % (settings.cluster, own.topology_type)
        if decision.action == MOVE:
            move_leadership(settings, decision.target)
            return ""
        return request_unit(settings.restart_file, "restart")
    except (CallFailed, ValueError) as error:
        return str(error)


# ---- Output


class Log:
    """Writes one line per message and omits repetitions."""

    def __init__(self) -> None:
        self._last: Dict[str, str] = {}

    def write(self, text: str) -> None:
        try:
            sys.stdout.write("%s %s\n" % (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()), " ".join(text.split())))
            sys.stdout.flush()
        except OSError:
            # A full disk must not stop the keeper. The status page and the metrics still work.
            return

    def change(self, topic: str, state: str, text: str) -> None:
        if self._last.get(topic) != state:
            self._last[topic] = state
            if text:
                self.write(text)


class Watch:
    """The running service: a loop that decides, and a thread for each host, so that a host without answers delays no other."""

    def __init__(self, settings: Settings, dry: bool = False) -> None:
        self.settings = settings
        self.log = Log()
        self.stop = threading.Event()
        self._dry = dry
        self._once = False
        self._lock = threading.Lock()
        # A dry run doesn't change anything, so repeat its decisions less often.
        self._keeper = Keeper(settings, time.monotonic(), 60.0 if dry else SETTLE)
        self._leadership = LeaderWatch(settings, time.monotonic())
        self._places = Places(settings)
        self._repair = ShardRepair(settings, self.log.write)
        self._shard_problems = ""
        self._cluster_metrics = ""
        self._polled: Set[str] = set()
        self._written = time.monotonic() - METRICS_INTERVAL

    def start(self) -> None:
        jobs: List[Tuple[str, Callable[[], None]]] = [(OWN, self._poll_own)]
        jobs += [(name, partial(self._poll_node, name)) for name in self.settings.nodes]
        jobs += [(member.name, partial(self._poll_other, member)) for member in self.settings.others]
        if self.settings.topology_type == STATIC and not self._dry and not self._once:
            jobs.append(("the shard map", self._repair_shards))
        if not self._dry and not self._once:
            jobs.append((CLUSTER, self._read_cluster_metrics))
        for name, job in jobs:
            threading.Thread(target=self._poll, args=(name, job), daemon=True).start()

    def _poll(self, name: str, job: Callable[[], None]) -> None:
        while not self.stop.is_set():
            began = time.monotonic()
            try:
                job()
                self.log.change("poll " + name, "", "")
            except Exception as error:
                # The next request may succeed, and without its thread the host would no longer be checked.
                self.log.change("poll " + name, str(error), "%s can't be polled: %s: %s" % (name, type(error).__name__, error))
            self._polled.add(name)
            interval = self._leadership.interval(began) if name == OWN else self.settings.interval * (POLLS_PER_READING if name == CLUSTER else 1)
            self.stop.wait(max(0.0, interval - (time.monotonic() - began)))

    def _poll_own(self) -> None:
        """Check this host's member and act on the result. There is only one request at a time, so that requests don't accumulate in a hung member."""
        own: Optional[OwnState] = None
        failure, gone = "it hangs: it names itself leader and doesn't answer", False
        with self._lock:
            has_failing_node = self._keeper.has_failing_node()
        try:
            own = read_own(self.settings, heartbeats=has_failing_node)
        except (CallFailed, ValueError) as error:
            failure, gone = str(error), isinstance(error, Unreachable) and error.not_listening
        with self._lock:
            now = time.monotonic()
            targets = self._keeper.targets(now, own) if own else []
            self._keeper.own(None if own and own.hangs else own, failure)
            self._leadership.observe(own, gone)
            order = self._leadership.step(now, targets)
            state, reason = self._leadership.state(now), self._leadership.describe(now)
        self.log.change("leadership", state, reason if state in (HUNG, LEFT) else "")
        if order.action != NOTHING and not self._once:
            self._execute(order)

    def _execute(self, order: Order) -> None:
        if order.action == RECORD:
            self._record_recovery(order)
            return
        if self._dry:
            outcome = Outcome("dry run, nothing done")
        elif order.action == REVOKE:
            outcome = Outcome(revoke(self.settings, order.lease))
        elif order.action == FENCE:
            # There is no record, because the member's etcd is cut off.
            outcome = Outcome(request_unit(self.settings.kill_file, "kill"))
        else:
            outcome = cure(self.settings, order)
        with self._lock:
            now = time.monotonic()
            self._leadership.done(order, now, outcome.failure, outcome.left, outcome.record)
            state, reason = self._leadership.state(now), self._leadership.describe(now)
        if outcome.left:
            self.log.change("leadership", state, reason)
            return
        action = "%s: %s" % (order.action, order.reason)
        if order.action == CURE:
            details = (action, order.target or "the member that etcd elects", self.settings.member.name)
            action = "%s: moving the leadership to %s and killing %s" % details
        result = "failed: " + outcome.failure if outcome.failure else "done" + (", but " + outcome.remark if outcome.remark else "")
        # Log repeated failures once, but every success.
        self.log.change("order", "%s %s %s" % (order.action, order.target, result), "%s: %s" % (action, result))
        if not outcome.failure:
            self.log.change("order", "", "")

    def _record_recovery(self, order: Order) -> None:
        with self._lock:
            now = time.monotonic()
            record = self._leadership.cured(now)
            self._leadership.done(order, now, "")
        if record is not None:
            failure, cured = update_record(self.settings, record), record[1]
            remark = ", which couldn't be recorded: " + failure if failure else ""
            self.log.write("cure: member %s is healthy again after %g s%s" % (cured.member, cured.seconds, remark))

    def _poll_node(self, name: str) -> None:
        try:
            ready = read_ready_shards(self.settings, self.settings.nodes[name])
        except Unreachable as error:
            if error.not_sent:
                raise
            with self._lock:
                self._keeper.failed(name, time.monotonic(), str(error))
            return
        with self._lock:
            self._keeper.answered(name, time.monotonic(), ready)

    def _poll_other(self, member: Member) -> None:
        with self._lock:
            needed = self._leadership.leads_etcd
        try:
            state = read_other(self.settings, member) if needed else None
        except (CallFailed, ValueError):
            state = None
        with self._lock:
            self._keeper.other(member.name, state)

    def _repair_shards(self) -> None:
        """Open and restore shards. A playbook that holds the operation lock does this itself, and may have unmapped shards on purpose."""
        with self._lock:
            now, own = time.monotonic(), self._keeper.watched_state()
            ready = {name: node.ready for name, node in self._keeper.nodes.items() if node.answered is not None and node.failing is None}
            targets = None if own is None or self._keeper.has_new_leader(now) else self._keeper.targets(now, own)
        problems = [] if own is None or own.locked else [self._repair.open_mapped(own, ready), self._repair.restore_forgotten(own, ready, targets)]
        self._shard_problems = "; ".join(filter(None, problems))
        self.log.change("shards", self._shard_problems, self._shard_problems)

    def _read_cluster_metrics(self) -> None:
        # Before its first poll, a data node would seem to have no shards.
        while not self._polled.issuperset(self.settings.nodes) and not self.stop.wait(self.settings.interval):
            continue
        with self._lock:
            keeper, now = self._keeper, time.monotonic()
            nodes = {name: NodeState(node.ready, None if node.failing is None else keeper.silence(name, now)) for name, node in keeper.nodes.items()}
        text = ""
        try:
            text = to_text(read_cluster_metrics(self.settings, nodes))
        finally:
            self._cluster_metrics = text

    def step(self) -> None:
        with self._lock:
            decision = self._keeper.step(time.monotonic())
        acts = decision.action in (MOVE, RESTART)
        action_count = " %d" % sum(self._keeper.counts.values()) if acts else ""
        self.log.change("decision", decision.action + decision.identity + action_count, "%s: %s" % (decision.action, decision.reason))
        if acts:
            failure = "" if self._dry else act(self.settings, decision)
            self.log.write("%s: %s" % (decision.action, "failed: " + failure if failure else "dry run, nothing done" if self._dry else "done"))
            with self._lock:
                self._keeper.done(time.monotonic(), failure)

    def metrics(self) -> str:
        with self._lock:
            metrics = keeper_metrics(self._keeper, self._leadership, self._repair.counts, time.monotonic())
        return to_text(metrics) + self._cluster_metrics

    def status(self) -> str:
        with self._lock:
            now, keeper = time.monotonic(), self._keeper
            lines = ["%s: %s" % (keeper.decision.action, keeper.decision.reason)]
            lines.append("leadership: %s: %s" % (self._leadership.state(now), self._leadership.describe(now)))
            lines += ["shards: " + self._shard_problems] if self._shard_problems else []
            for name, node in sorted(keeper.nodes.items()):
                if node.failing is not None:
                    lines.append("%s: silent for %.1f s (%s)" % (name, keeper.silence(name, now), node.error))
                else:
                    lines.append("%s: %s" % (name, "answers" if node.answered is not None else "not polled yet"))
        return "\n".join([*lines, ""])

    def write_metrics(self) -> None:
        """Replace the file atomically, because a collector may read it at any time."""
        path = self.settings.metrics_file
        try:
            with open(path + ".new", "w", encoding="utf-8") as stream:
                stream.write(self.metrics())
            os.replace(path + ".new", path)
            self.log.change("metrics", "", "")
        except OSError as error:
            self.log.change("metrics", str(error), "the metrics can't be written: %s" % error)

    def write_places(self) -> None:
        try:
            self._places.save()
            self.log.change("places", "", "")
        except OSError as error:
            self.log.change("places", str(error), "the daemons' addresses can't be saved: %s" % error)

    def run(self) -> None:
        """Run until the service is stopped."""
        self.start()
        serve(self)
        while not self.stop.wait(self.settings.interval):
            try:
                self.step()
            except Exception as error:
                self.log.change("step", str(error), "a decision failed: %s: %s" % (type(error).__name__, error))
            # The files belong to the service, which may be running next to a dry run.
            if not self._dry and time.monotonic() - self._written >= METRICS_INTERVAL:
                self._written = time.monotonic()
                self.write_metrics()
                self.write_places()
        if not self._dry:
            self.write_places()

    def once(self) -> None:
        """Check everything once and print the state. This never acts, because a single check doesn't prove a silence or a hang."""
        self._once = True
        self.start()
        deadline = time.monotonic() + 3 * self.settings.timeout
        poller_count = 1 + len(self.settings.nodes) + len(self.settings.others)
        while len(self._polled) < poller_count and time.monotonic() < deadline:
            self.stop.wait(0.05)
        with self._lock:
            self._keeper.step(time.monotonic())
        self.stop.set()
        sys.stdout.write(self.status())


def serve(watch: Watch) -> None:
    """Serve the status page and the metrics. It handles one request at a time, which limits the load that other users can cause."""

    class Page(http.server.BaseHTTPRequestHandler):
        timeout = 2.0

        def do_GET(self) -> None:
            render = {"/": watch.status, "/metrics": watch.metrics}.get(self.path)
            body = (render() if render else "there are / and /metrics\n").encode()
            self.send_response(200 if render else 404)
            self.send_header("Content-Type", "text/plain; version=0.0.4; charset=utf-8" if render else "text/plain")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_args: Any) -> None:
            """Don't log requests."""

    # http.server.HTTPServer resolves the host's name first, so a resolver that doesn't answer would block the keeper.
    class StatusServer(socketserver.TCPServer):
        allow_reuse_address = True

        def handle_error(self, *_args: Any) -> None:
            """Ignore clients that close the connection."""

    try:
        server = StatusServer((watch.settings.bind, watch.settings.port), Page)
    except OSError as error:
        watch.log.write("port %s:%d can't be opened: %s. The keeper continues without it." % (watch.settings.bind, watch.settings.port, error))
        return
    threading.Thread(target=server.serve_forever, daemon=True).start()


def main(arguments: Optional[List[str]] = None) -> int:
    parser = argparse.ArgumentParser(description="Keeps the shards of a silent data node, and a leader that answers.")
    parser.add_argument("--config", required=True, help="the configuration, JSON")
    parser.add_argument("--once", action="store_true", help="poll once, print the state and exit")
    parser.add_argument("--dry-run", action="store_true", help="only log the decisions")
    parser.add_argument("--check", action="store_true", help="only read the configuration")
    options = parser.parse_args(arguments)
    try:
        with open(options.config, encoding="utf-8") as stream:
            settings = Settings.read(stream.read())
    except (OSError, ValueError) as error:
        sys.stderr.write("shard keeper: %s can't be used: %s\n" % (options.config, error))
        return 2
    if options.check:
        return 0
    watch = Watch(settings, options.dry_run)
    if options.once:
        watch.once()
        return 0
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_args: watch.stop.set())
    watch.log.write("watching %d data nodes of cluster %s beside member %s" % (len(settings.nodes), settings.cluster, settings.member.name))
    watch.run()
    watch.log.write("stopped")
    return 0
