import pytest

from tests.unit.data_keeper.node import Node


@pytest.fixture
def node(tmp_path):
    return Node(tmp_path)
