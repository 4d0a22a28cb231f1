import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import sizing
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.daemon_config import horaedb_config

from tests.unit.helpers.model_inventory import good


@pytest.mark.parametrize(
    ("host", "has_member", "options", "engine", "expected"),
    [
        (15_600, False, {}, [], 16_384),
        (16_300, True, {"MemoryMax": "infinity"}, [], 15_360),
        (960, True, {}, [], 512),
        (15_600, True, {"MemoryMax": "1.5G", "MemoryHigh": "25%"}, [], 1536),
        (15_600, False, {"MemoryHigh": "25%"}, [], 4096),
        (15_600, False, {"MemoryMax": 2**29}, [], 512),
        (15_600, False, {}, ["--memory-swap=1g", "--memory", "2g"], 2048),
    ],
)
def test_the_lowest_limit_counts(host, has_member, options, engine, expected):
    assert sizing.memory_mib(host, has_member, options, engine) == expected


def test_the_operators_settings_win():
    analytic = horaedb_config(good(), "db1", {"analytic": {"db_write_buffer_size": 7, "replay_batch_size": None}}, memory=1024)["analytic"]
    assert analytic["db_write_buffer_size"] == 7 and "replay_batch_size" not in analytic and analytic["storage"]["mem_cache_capacity"] == "64MiB"


def test_horaedb_keeps_its_timer_without_a_keeper():
    assert [("max_unflushed_duration" in sizing.settings(1024, has_keeper)["analytic"]["compaction"]) for has_keeper in (False, True)] == [False, True]
