"""HoraeMeta's record of the shard map is only changed if it can be written back exactly."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.records.shard_map import MapRefused, ShardMap

# Written by HoraeMeta 2.1.0. Shard 0 has no field for its number.
RECORD = b'\x10\x06\x18\x01"\x16\x08\x02\x1a\x1210.213.124.16:8831"\x14\x1a\x1210.213.124.16:88310\xdc\xc5\xbe\xfa\xab4'


def test_a_real_record_is_read_and_written_back():
    shard_map = ShardMap.decode(RECORD)
    assert (shard_map.version, shard_map.state, shard_map.entries) == (6, 1, ((2, "10.213.124.16:8831"), (0, "10.213.124.16:8831")))
    assert shard_map.encode() == RECORD


@pytest.mark.parametrize(
    "value",
    [RECORD + b"\x38\x01", RECORD + b"\x2a\x01x", RECORD + b'"\x05\x10\x01\x1a\x01n', RECORD + b"\x20\x01", RECORD[:-1], RECORD[:20], b'{"version": 1}'],
    ids=["new field", "cause", "follower", "entry of another type", "cut in a number", "cut in an entry", "JSON"],
)
def test_another_format_is_refused(value):
    with pytest.raises(MapRefused, match="another format"):
        ShardMap.decode(value)
