"""The captured requests and answers of the real daemons, adapted to the cluster under test."""

from __future__ import annotations

import json
import pathlib
from dataclasses import dataclass
from typing import Any, Dict, List, Optional

import tomllib

from harness.cluster import NOBODY, Cluster
from harness.likeness import differences
from harness.web import Reply, ask

FOLDER = pathlib.Path(__file__).resolve().parents[2] / "captures"
# An address in the captures that no node ever had.
STRANGER = "10.0.0.9:8831"
FILES = {"meta": "horaemeta-2.1.0.json", "db": "horaedb-2.1.0.json", "dynamic": "dynamic-2.1.0.json"}


@dataclass(frozen=True)
class Capture:
    source: str
    number: int
    case: str
    request: Dict[str, Any]
    status: int
    content_type: Optional[str]
    body: Any

    @property
    def id(self) -> str:
        return "%s-%02d %s" % (self.source, self.number, self.case)

    def unlike(self, reply: Reply) -> List[str]:
        """Return the differences between the reply and the captured one."""
        problems = [] if reply.status == self.status else ["status: expected %d, got %d" % (self.status, reply.status)]
        if self.content_type and reply.content_type != self.content_type:
            problems.append("content type: expected %s, got %s" % (self.content_type, reply.content_type))
        if self.request["path"] == "/metrics":
            return problems + _unlike_exposition(reply.text)
        if self.request["path"] == "/debug/config":
            return problems + differences(_types(tomllib.loads(self.body)), _types(tomllib.loads(reply.text)), "config")
        return problems + differences(self.body, reply.body, "body")


def _types(tree: Any) -> Any:
    return {key: _types(value) for key, value in tree.items()} if isinstance(tree, dict) else type(tree).__name__


def _unlike_exposition(text: str) -> List[str]:
    lines = [line for line in text.splitlines() if line]
    described = {line.split()[2] for line in lines if line.startswith("# TYPE")}
    samples = [line for line in lines if not line.startswith("#")]
    problems = ["not a sample of a described metric: %s" % s for s in samples if not any(s.startswith(name) for name in described)]
    return problems if samples else ["no samples"]


def load(source: str) -> List[Capture]:
    entries = json.loads((FOLDER / FILES[source]).read_text())
    return [
        Capture(source, n, e["case"], e["request"], e["status"], e.get("content_type"), e["body"]) for n, e in enumerate(entries, start=1)
    ]


def send(cluster: Cluster, capture: Capture, replace: Dict[str, str], db: int = 0) -> Reply:
    """Send a captured request. `replace` maps its names to those of this cluster."""
    request = capture.request
    text = json.dumps(request["body"]) if "body" in request else request.get("raw")
    for captured, here in {STRANGER: NOBODY, **replace}.items():
        text = text.replace(captured, here) if text else text
    leader = cluster.leader_index()
    base = {
        "meta": cluster.api((leader + 1) % cluster.settings.members),
        "meta-leader": cluster.api(leader),
        "etcd": cluster.etcd(leader),
        "db": cluster.db(db),
    }[request["server"]]
    return ask(request["method"], base + request["path"], raw=text, headers=request.get("headers"), timeout=30)
