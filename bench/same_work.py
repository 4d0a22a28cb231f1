"""Shell scripts with the work that every tool does: wait until the whole cluster serves, write a row and read it through each node."""

from __future__ import annotations

from dataclasses import dataclass

from bench.field import Field
from tests.support.cluster import NAME
from tests.support.floor import PROOF
from tests.support.rows import CREATE

MEMBER_UNITS = ("horaemeta", "horaedb-shard-keeper")
NODE_UNITS = ("horaedb-meta-proxy", "horaedb", "horaedb-data-keeper")
TABLE = "floor"
_LED = """
until curl -fsS http://%s:8080/api/v1/clusters | grep -q %s; do sleep 0.1; done
"""
_SERVED = """
ready() { for node in %(nodes)s; do curl -s http://$node:5440/debug/shards; done | grep -o Ready | wc -l; }
until test "$(ready)" -ge %(shards)d; do sleep 0.1; done
sql() { curl -fsS -H 'content-type: application/json' -d "{\\"query\\": \\"$2\\"}" http://$1:5440/sql; }
until sql %(node)s "SELECT value FROM %(table)s" || sql %(node)s "%(create)s"; do sleep 0.1; done
"""


@dataclass(frozen=True)
class Scripts:
    """Scripts for the first member: `led` waits for a leader, `served` for the shards, and then tests the cluster."""

    led: str
    served: str

    @classmethod
    def of(cls, field: Field) -> Scripts:
        member, node = next(iter(field.cluster.members.values())), next(iter(field.cluster.nodes.values()))
        placeholders = {"nodes": " ".join(field.cluster.nodes.values()), "node": node, "shards": field.shards, "table": TABLE}
        return cls(_LED % (member, NAME), (_SERVED + PROOF) % dict(placeholders, create=CREATE % TABLE))
