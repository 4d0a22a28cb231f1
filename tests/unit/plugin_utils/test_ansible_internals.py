"""A release of ansible-core that renames a private attribute causes a clear failure."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.vars.manager import VariableManager
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals


@pytest.mark.parametrize("name", ["_vars_cache", "_nonpersistent_fact_cache", "safe_basedir"])
def test_a_renamed_attribute_is_not_assigned_silently(name):
    manager = VariableManager(DataLoader())
    assert not getattr(ansible_internals.inventory_only(manager, []), name)
    delattr(manager, name)
    with pytest.raises(ansible_internals.UnsupportedAnsible, match=name):
        ansible_internals.inventory_only(manager, [])
