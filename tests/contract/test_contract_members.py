"""HoraeMeta's members."""

from __future__ import annotations

from typing import Any

from stories.members import alone, late_renewals, leaders, quorum, replacement
from stories.telling import told_by


@told_by(leaders)
def test_members_started_together_are_ready_in_seconds(told: Any) -> None:
    """Measured on real daemons: 4 s. On a busy machine an election may need a second round."""
    assert told["ready together in"] < 25


@told_by(leaders)
def test_few_queries_fail_during_a_leader_move(told: Any) -> None:
    """With real daemons and five queries per second, one query failed. This test sends ten per second."""
    assert told["failed while the leader moved"] <= 15


@told_by(leaders)
def test_no_query_fails_when_an_unused_follower_is_restarted(told: Any) -> None:
    assert told["failed without a follower"] == 0 < told["asked without a follower"]
    assert told["follower's exit code"] == 0


@told_by(leaders)
def test_a_stopped_leader_is_replaced_after_an_election(told: Any) -> None:
    """Measured on real daemons: 4-6 s."""
    assert 2 < told["new leader after a stop"] < 14


@told_by(leaders)
def test_a_killed_leader_is_replaced_only_when_its_lease_expires(told: Any) -> None:
    """Measured on real daemons: 16 s."""
    assert 8 < told["new leader after SIGKILL"] < 30
    assert not told["etcd survives its daemon"]


@told_by(leaders)
def test_leader_changes_do_not_move_shards(told: Any) -> None:
    assert told["same map"] and told["read"] == told["written"]


@told_by(quorum)
def test_only_the_etcd_health_check_reports_a_lost_quorum(told: Any) -> None:
    assert told["etcd health"]["health"] == "false"
    assert told["meta health"] == {"status": "success"}


@told_by(quorum)
def test_a_long_outage_of_all_members_loses_no_shards_or_rows(told: Any) -> None:
    """Sometimes a data node panics because it can't release a lock. It is restarted and opens its shards again."""
    assert told["same map"] and told["read"] == told["written"]
    assert told["ended for another reason"] == []


@told_by(late_renewals)
def test_restarting_members_delays_the_renewal_of_shard_locks(told: Any) -> None:
    """Normally a lock is renewed after a third of its 30 s. After a failed renewal, the next attempt is made when a quarter is left."""
    assert told["renewed in time while all is well"]
    assert told["late after"] < 35


@told_by(late_renewals)
def test_a_node_restarted_before_a_late_renewal_panics_but_keeps_its_rows(told: Any) -> None:
    """The node reacquires a lock that is about to expire, gives it up, and tries to close a shard that isn't open yet."""
    assert "shard not found when closing shard" in told["log"] and told["restarts"] > 0
    assert told["read"] == told["written"]


@told_by(alone)
def test_a_member_started_alone_gives_up_with_exit_code_0(told: Any) -> None:
    assert told["exit code"] == 0
    assert 3.5 < told["after"] < 25
    assert "quorum" in told["log"] or "timeout" in told["log"]


@told_by(replacement)
def test_a_wiped_member_is_refused_with_exit_code_0(told: Any) -> None:
    assert told["wiped exit code"] == 0
    assert "has already been bootstrapped" in told["wiped log"]


@told_by(replacement)
def test_a_lost_member_is_replaced_through_a_learner(told: Any) -> None:
    assert told["removed"] == told["promoted"] == {"status": "success", "data": "ok"}
    assert told["learner says"] == {"status": "success"}
    assert sorted(told["voting members"]) == ["m1", "m2", "m3"]


@told_by(replacement)
def test_put_member_adds_a_voter_that_only_its_id_can_remove(told: Any) -> None:
    added = told["voter added"]
    assert added["status"] == 200 and len(added["nameless"]) == 1 and not added["nameless"][0].get("isLearner")
    assert added["by name"].status == 500 and "member not found" in added["by name"].text
    assert added["by id"] == 200 and added["left"] == 3
