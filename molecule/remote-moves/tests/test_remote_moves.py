"""A shard moves without a copy, and a single member loads the new map."""

from tests.support.operator import Operator
from tests.support.resizing import Resizable
from tests.support.site import Site


def test_a_shard_moves_and_returns(inventory, tmp_path, cluster, machines, storage):
    site = Resizable(Operator(Site(inventory, tmp_path)), cluster, machines, horaedb_object_store=storage.store, horaedb_wal=storage.wal)
    shard = site.shard_on("db1")
    with site.under_load([shard]):
        site.move(shard, "db2")
        site.move(shard, "db1")
    site.assert_durable()
    assert site.done("site").changed == 0
