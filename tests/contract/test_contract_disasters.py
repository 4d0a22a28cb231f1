"""Recovery from lost metadata and lost disks."""

from __future__ import annotations

from typing import Any

from stories.disasters import empty_disk, members_wiped, new_members_over_old_data, quorum_gone_for_good
from stories.telling import told_by


def whole_again(told: Any) -> None:
    """Check that the cluster has recovered. A data node may only have ended because it couldn't release a lock while all members were down."""
    assert told["ready in"] < 30
    assert told["same map"] and told["ended for another reason"] == []
    assert told["read"] == 16 and told["read with new rows"] == told["written"] == 24
    assert [(c["Name"], c["ShardTotal"], c["TopologyType"]) for c in told["cluster"]] == [("defaultCluster", 8, "static")]


@told_by(members_wiped)
def test_a_snapshot_restores_all_metadata_while_data_nodes_run(told: Any) -> None:
    whole_again(told)


@told_by(members_wiped)
def test_a_shard_changed_since_the_snapshot_rejects_new_tables(told: Any) -> None:
    """If the simulator accepted the table, a restore that doesn't restart the data nodes would seem complete."""
    assert told["a new table"]


@told_by(quorum_gone_for_good)
def test_one_database_file_restores_all_metadata(told: Any) -> None:
    whole_again(told)


@told_by(empty_disk)
def test_shards_of_an_emptied_disk_hang_in_opening(told: Any) -> None:
    assert told["shards still"] == {"Opening"}
    assert told["its tables"] and all("status:Recovering" in text for text in told["its tables"])
    assert told["other rows"] and told["listed"]


@told_by(empty_disk)
def test_lost_tables_can_be_recreated_empty_after_dropping_their_metadata(told: Any) -> None:
    assert told["rows in the new tables"] == 0
    assert told["written anew"]


@told_by(new_members_over_old_data)
def test_an_empty_horaemeta_over_old_data_restarts_table_ids_at_zero(told: Any) -> None:
    assert told["old tables readable"] == 0
    assert told["first table id"] == 0
