"""HoraeMeta's members."""

from __future__ import annotations

from typing import Any

from stories.markers import uses_scenario
from stories.members import alone, late_renewals, leaders, quorum, replacement


@uses_scenario(leaders)
def test_members_started_together_are_ready_in_seconds(results: Any) -> None:
    """Measured on real daemons: 4 s. On a busy machine an election may need a second round."""
    assert results["ready together in"] < 25


@uses_scenario(leaders)
def test_few_queries_fail_during_a_leader_move(results: Any) -> None:
    """With real daemons and five queries per second, one query failed. This test sends ten per second."""
    assert results["failed while the leader moved"] <= 15


@uses_scenario(leaders)
def test_no_query_fails_when_an_unused_follower_is_restarted(results: Any) -> None:
    assert results["failed without a follower"] == 0 < results["asked without a follower"]
    assert results["follower's exit code"] == 0


@uses_scenario(leaders)
def test_a_stopped_leader_is_replaced_after_an_election(results: Any) -> None:
    """Measured on real daemons: 4-6 s."""
    assert 2 < results["new leader after a stop"] < 14


@uses_scenario(leaders)
def test_a_killed_leader_is_replaced_only_when_its_lease_expires(results: Any) -> None:
    """Measured on real daemons: 16 s."""
    assert 8 < results["new leader after SIGKILL"] < 30
    assert not results["etcd survives its daemon"]


@uses_scenario(leaders)
def test_leader_changes_do_not_move_shards(results: Any) -> None:
    assert results["same map"] and results["read"] == results["written"]


@uses_scenario(quorum)
def test_only_the_etcd_health_check_reports_a_lost_quorum(results: Any) -> None:
    assert results["etcd health"]["health"] == "false"
    assert results["meta health"] == {"status": "success"}


@uses_scenario(quorum)
def test_a_long_outage_of_all_members_loses_no_shards_or_rows(results: Any) -> None:
    """Sometimes a data node panics because it can't release a lock. It is restarted and opens its shards again."""
    assert results["same map"] and results["read"] == results["written"]
    assert results["ended for another reason"] == []


@uses_scenario(late_renewals)
def test_restarting_members_delays_the_renewal_of_shard_locks(results: Any) -> None:
    """Normally a lock is renewed after a third of its 30 s. After a failed renewal, the next attempt is made when a quarter is left."""
    assert results["renewed in time while all is well"]
    assert results["late after"] < 35


@uses_scenario(late_renewals)
def test_a_node_restarted_before_a_late_renewal_panics_but_keeps_its_rows(results: Any) -> None:
    """The node reacquires a lock that is about to expire, gives it up, and tries to close a shard that isn't open yet."""
    assert "shard not found when closing shard" in results["log"] and results["restarts"] > 0
    assert results["read"] == results["written"]


@uses_scenario(alone)
def test_a_member_started_alone_gives_up_with_exit_code_0(results: Any) -> None:
    assert results["exit code"] == 0
    assert 3.5 < results["after"] < 25
    assert "quorum" in results["log"] or "timeout" in results["log"]


@uses_scenario(replacement)
def test_a_wiped_member_is_refused_with_exit_code_0(results: Any) -> None:
    assert results["wiped exit code"] == 0
    assert "has already been bootstrapped" in results["wiped log"]


@uses_scenario(replacement)
def test_a_lost_member_is_replaced_through_a_learner(results: Any) -> None:
    assert results["removed"] == results["promoted"] == {"status": "success", "data": "ok"}
    assert results["learner says"] == {"status": "success"}
    assert sorted(results["voting members"]) == ["m1", "m2", "m3"]


@uses_scenario(replacement)
def test_put_member_adds_a_voter_that_only_its_id_can_remove(results: Any) -> None:
    added = results["voter added"]
    assert added["status"] == 200 and len(added["nameless"]) == 1 and not added["nameless"][0].get("isLearner")
    assert added["by name"].status == 500 and "member not found" in added["by name"].text
    assert added["by id"] == 200 and added["left"] == 3
