"""Each variable of the data nodes and the proxies is changed alone, so that no other change causes the restart."""

import pytest

from tests.support.rolling_changes import NODE_CHANGES, assert_applied


@pytest.mark.parametrize("name", NODE_CHANGES)
def test_a_single_change_is_applied(operator, load, cluster, name):
    assert_applied(operator, load, cluster, {name: NODE_CHANGES[name]})
