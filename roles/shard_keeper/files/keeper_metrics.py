# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""The keeper's own metrics, and Prometheus's text format. docs/monitoring.md lists the names, which are stable."""

from __future__ import annotations

import time
from typing import Iterable, List, Mapping, NamedTuple, Sequence, Tuple

from keeper_decisions import IDLE, MOVE, RESTART, STANDBY, WATCH, Keeper
from leader_watch import CURE, FENCE, HUNG, LEFT, REVOKE, LeaderWatch

PREFIX = "horaedb_shard_keeper_"
COUNTERS = (
    (MOVE, "moves_total", "Leadership moves"),
    (RESTART, "restarts_total", "Restarts of the only member"),
    (CURE, "cures_total", "Kills of this host's member because it hung"),
    (FENCE, "fences_total", "Kills of this host's member because it still led while it was cut off"),
    (REVOKE, "revokes_total", "Revoked leader keys of members that couldn't lead"),
    ("repair", "repairs_total", "Repairs of forgotten shards"),
)

Sample = Tuple[Mapping[str, object], float]


class Metric(NamedTuple):
    """A counter if its name ends with _total, otherwise a gauge."""

    name: str
    description: str
    samples: Sequence[Sample]


def by_label(label: str, values: Mapping[str, float]) -> List[Sample]:
    return [({label: name}, value) for name, value in sorted(values.items())]


def to_text(metrics: Iterable[Metric]) -> str:
    lines = []
    for name, description, samples in metrics:
        lines += ["# HELP %s %s" % (name, description), "# TYPE %s %s" % (name, "counter" if name.endswith("_total") else "gauge")]
        lines += ["%s%s %.12g" % (name, _label_text(labels), value) for labels, value in samples]
    return "".join(line + "\n" for line in lines)


def _label_text(labels: Mapping[str, object]) -> str:
    pairs = ['%s="%s"' % (name, str(value).replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")) for name, value in labels.items()]
    return "{%s}" % ",".join(pairs) if pairs else ""


def keeper_metrics(keeper: Keeper, leadership: LeaderWatch, repairs: Mapping[str, int], now: float) -> List[Metric]:
    states = {state: keeper.decision.action == state for state in (STANDBY, IDLE, WATCH, MOVE, RESTART)}
    silences = {name: round(keeper.silence(name, now), 1) for name in keeper.nodes}
    metrics = [
        Metric(PREFIX + "leading", "Whether this host's member leads.", [({}, keeper.is_leading())]),
        Metric(PREFIX + "state", "The last decision.", by_label("state", states)),
        Metric(PREFIX + "node_silence_seconds", "For how long a data node has not answered.", by_label("node", silences)),
        Metric(PREFIX + "last_look_seconds", "Unix time of the last decision.", [({}, int(time.time()))]),
        Metric(PREFIX + "hung", "Whether this host's member hangs.", [({}, leadership.state(now) in (HUNG, LEFT))]),
        Metric(PREFIX + "left", "Whether it hangs, was cured too often and needs an operator.", [({}, leadership.state(now) == LEFT)]),
    ]
    counts = {**keeper.counts, **leadership.counts, **repairs}
    for action, name, description in COUNTERS:
        results = {result: counts["%s_%s" % (action, result)] for result in ("done", "failed")}
        metrics.append(Metric(PREFIX + name, description + " that were requested.", by_label("result", results)))
    return metrics
