"""The captured requests and answers of the real daemons, adapted to the cluster under test."""

from __future__ import annotations

import json
import pathlib
from dataclasses import dataclass
from typing import Any, Dict, List, Optional

import tomllib

from harness.cluster import UNUSED_ADDRESS, Cluster
from harness.likeness import differences
from harness.web import Reply, send_request

FOLDER = pathlib.Path(__file__).resolve().parents[2] / "captures"
# An address in the captures that no node ever had.
UNKNOWN_NODE = "10.0.0.9:8831"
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

    def differences_from(self, reply: Reply) -> List[str]:
        """Return the differences between the reply and the captured one."""
        problems = [] if reply.status == self.status else ["status: expected %d, got %d" % (self.status, reply.status)]
        if self.content_type and reply.content_type != self.content_type:
            problems.append("content type: expected %s, got %s" % (self.content_type, reply.content_type))
        if self.request["path"] == "/metrics":
            return problems + _metrics_problems(reply.text)
        if self.request["path"] == "/debug/config":
            return problems + differences(_types(tomllib.loads(self.body)), _types(tomllib.loads(reply.text)), "config")
        return problems + differences(self.body, reply.body, "body")


def _types(tree: Any) -> Any:
    return {key: _types(value) for key, value in tree.items()} if isinstance(tree, dict) else type(tree).__name__


def _metrics_problems(text: str) -> List[str]:
    lines = [line for line in text.splitlines() if line]
    described = {line.split()[2] for line in lines if line.startswith("# TYPE")}
    samples = [line for line in lines if not line.startswith("#")]
    problems = ["not a sample of a described metric: %s" % sample for sample in samples if not any(sample.startswith(name) for name in described)]
    return problems if samples else ["no samples"]


def load(source: str) -> List[Capture]:
    entries = json.loads((FOLDER / FILES[source]).read_text())
    return [
        Capture(source, number, entry["case"], entry["request"], entry["status"], entry.get("content_type"), entry["body"])
        for number, entry in enumerate(entries, start=1)
    ]


def send(cluster: Cluster, capture: Capture, replacements: Dict[str, str], db: int = 0) -> Reply:
    """Send a captured request. `replacements` maps its names to those of this cluster."""
    request = capture.request
    text = json.dumps(request["body"]) if "body" in request else request.get("raw")
    for captured, actual in {UNKNOWN_NODE: UNUSED_ADDRESS, **replacements}.items():
        text = text.replace(captured, actual) if text else text
    leader = cluster.leader_index()
    base = {
        "meta": cluster.api((leader + 1) % cluster.settings.members),
        "meta-leader": cluster.api(leader),
        "etcd": cluster.etcd(leader),
        "db": cluster.db(db),
    }[request["server"]]
    return send_request(request["method"], base + request["path"], raw=text, headers=request.get("headers"), timeout=30)
