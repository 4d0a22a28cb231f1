"""Recovery from lost metadata and lost disks."""

from __future__ import annotations

from typing import Any

from stories.disasters import empty_disk, members_wiped, new_members_over_old_data, quorum_gone_for_good
from stories.markers import uses_scenario


def assert_recovered(results: Any) -> None:
    """Check that the cluster has recovered. A data node may only have ended because it couldn't release a lock while all members were down."""
    assert results["ready in"] < 30
    assert results["same map"] and results["ended for another reason"] == []
    assert results["read"] == 16 and results["read with new rows"] == results["written"] == 24
    assert [(c["Name"], c["ShardTotal"], c["TopologyType"]) for c in results["cluster"]] == [("defaultCluster", 8, "static")]


@uses_scenario(members_wiped)
def test_a_snapshot_restores_all_metadata_while_data_nodes_run(results: Any) -> None:
    assert_recovered(results)


@uses_scenario(members_wiped)
def test_a_shard_changed_since_the_snapshot_rejects_new_tables(results: Any) -> None:
    """If the simulator accepted the table, a restore that doesn't restart the data nodes would seem complete."""
    assert results["a new table"]


@uses_scenario(quorum_gone_for_good)
def test_one_database_file_restores_all_metadata(results: Any) -> None:
    assert_recovered(results)


@uses_scenario(empty_disk)
def test_shards_of_an_emptied_disk_hang_in_opening(results: Any) -> None:
    assert results["shards still"] == {"Opening"}
    assert results["its tables"] and all("status:Recovering" in text for text in results["its tables"])
    assert results["other rows"] and results["listed"]


@uses_scenario(empty_disk)
def test_lost_tables_can_be_recreated_empty_after_dropping_their_metadata(results: Any) -> None:
    assert results["rows in the new tables"] == 0
    assert results["written anew"]


@uses_scenario(new_members_over_old_data)
def test_an_empty_horaemeta_over_old_data_restarts_table_ids_at_zero(results: Any) -> None:
    assert results["old tables readable"] == 0
    assert results["first table id"] == 0
