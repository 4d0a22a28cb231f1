"""Each variable of the members and the shard keepers is changed alone, so that no other change causes the restart."""

import pytest

from tests.support.rolling_changes import MEMBER_CHANGES, assert_applied


@pytest.mark.parametrize("name", MEMBER_CHANGES)
def test_a_single_change_is_applied(operator, load, cluster, name):
    assert_applied(operator, load, cluster, {name: MEMBER_CHANGES[name]})
