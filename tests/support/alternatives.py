"""Another value for every variable of the daemons' roles. The scenario `changes` applies them to a running cluster.
tests/unit/support/test_alternatives.py checks that every variable is listed here.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import TABLE, Change, variables


@dataclass(frozen=True)
class Elsewhere:
    """A variable that the scenario can't test: the reason, and the test that covers it."""

    why: str
    test: str


CONTAINER = Elsewhere("an engine on the hosts", "molecule/container/tests/test_container.py")
GROUPS = Elsewhere("other groups are another inventory", "molecule/guards/tests/test_3_running_cluster.py")
PROGRAM = Elsewhere("another program is an upgrade", "molecule/operations/tests/test_4_upgrade.py")

ALTERNATIVES: Mapping[str, object] = {
    # Variables of the classes moves and never.
    "horaemeta_node_name": "other-{{ inventory_hostname }}",
    "horaemeta_data_dir": "/srv/horaemeta",
    "horaemeta_storage_root_path": "/other",
    "horaemeta_default_cluster_name": "other",
    "horaemeta_default_cluster_shard_total": 9,
    "horaemeta_topology_type": "dynamic",
    "horaemeta_address": "{{ inventory_hostname }}.example.com",
    "horaemeta_peer_port": 22380,
    "horaemeta_user": "tsdb",
    "horaedb_server_addr": "{{ inventory_hostname }}.example.com",
    "horaedb_grpc_port": 18831,
    "horaedb_wal": {"type": "Local", "data_dir": "/srv/wal"},
    "horaedb_object_store": {"type": "Local", "data_dir": "/srv/store"},
    "horaedb_cluster_name": "other",
    "horaedb_etcd_root_path": "/other",
    "horaedb_address": "{{ inventory_hostname }}.example.com",
    "horaedb_data_dir": "/srv/horaedb",
    "horaedb_user": "tsdb",
    # Variables of the class rolls.
    "horaemeta_http_port": 18080,
    "horaemeta_client_port": 12379,
    "horaemeta_group": GROUPS,
    "horaemeta_default_cluster_node_count": Elsewhere("follows the data nodes", "molecule/rebalance/tests/test_1_resize.py"),
    "horaemeta_binary": PROGRAM,
    "horaemeta_checksum": PROGRAM,
    "horaemeta_image_binary": CONTAINER,
    "horaemeta_install_method": CONTAINER,
    "horaemeta_engine_options": CONTAINER,
    # Checked with the keys of 2.1.0, with a warning.
    "horaemeta_version": "2.1.1",
    "horaemeta_settings": {"log": {"level": "warn"}},
    "horaemeta_environment": {"GOGC": "150"},
    "horaemeta_log_dir": "/srv/log/horaemeta",
    "horaemeta_config_dir": "/etc/other-horaemeta",
    "horaemeta_install_dir": "/opt/other-horaemeta",
    "horaemeta_keep_generations": 4,
    "horaemeta_snapshot_dir": "/srv/snapshots",
    "horaemeta_snapshot_keep": 5,
    "horaemeta_ready_timeout": 80,
    "horaemeta_stop_timeout": 31,
    "horaemeta_limit_nofile": 65535,
    "horaemeta_private_users": False,
    "horaemeta_service_options": {"OOMScoreAdjust": 10},
    "horaedb_bind_addr": "{{ ansible_host }}",
    "horaedb_http_port": 15440,
    "horaedb_mysql_port": 13307,
    "horaedb_postgresql_port": 15433,
    "horaedb_meta_endpoint": Elsewhere("needs a balancer", "molecule/changes/tests/test_2_changes.py"),
    "horaedb_group": GROUPS,
    "horaedb_data_keeper_enabled": Elsewhere("removes a service", "molecule/standalone/tests/test_data_keeper.py"),
    "horaedb_retention": "30d",
    "horaedb_wal_limit_mib": 48,
    "horaedb_data_keeper_executable": "/bin/python3",
    "horaedb_data_keeper_install_dir": "/opt/other-data-keeper",
    "horaedb_binary": PROGRAM,
    "horaedb_checksum": PROGRAM,
    "horaedb_image_binary": CONTAINER,
    "horaedb_install_method": CONTAINER,
    "horaedb_engine_options": CONTAINER,
    "horaedb_version": "2.1.1",
    "horaedb_wal_rocksdb_built": True,
    "horaedb_settings": {"logger": {"level": "warn"}},
    "horaedb_environment": {"RUST_BACKTRACE": "full"},
    "horaedb_users": Elsewhere("the clients need a login", "molecule/access/tests/test_access.py"),
    "horaedb_log_dir": "/srv/log/horaedb",
    "horaedb_config_dir": "/etc/other-horaedb",
    "horaedb_install_dir": "/opt/other-horaedb",
    "horaedb_keep_generations": 4,
    "horaedb_ready_timeout": 70,
    "horaedb_stop_timeout": 31,
    "horaedb_limit_nofile": 65535,
    "horaedb_private_users": False,
    "horaedb_service_options": {"OOMScoreAdjust": 10},
    # The supporting services. The paths lead to the same programs.
    "meta_proxy_port": 22379,
    "meta_proxy_check_writes": Elsewhere("the simulators have no gRPC", "molecule/workload/tests/test_workload.py"),
    "meta_proxy_package": "another-haproxy",
    "meta_proxy_executable": "/sbin/haproxy",
    "meta_proxy_install_dir": "/opt/other-proxy",
    "meta_proxy_user": "tsdb-proxy",
    "meta_proxy_log_dir": "/srv/log/proxy",
    "meta_proxy_keep_generations": 4,
    "meta_proxy_ready_timeout": 31,
    "meta_proxy_limit_nofile": 65535,
    "meta_proxy_private_users": False,
    "shard_keeper_enabled": Elsewhere("the other changes need the keepers", "molecule/hangs/tests/test_hangs.py"),
    "shard_keeper_silence": 2.6,
    "shard_keeper_silence_locked": 5.9,
    "shard_keeper_repair": False,
    "shard_keeper_port": 12381,
    "shard_keeper_package": "another-python",
    "shard_keeper_executable": "/bin/python3",
    "shard_keeper_install_dir": "/opt/other-keeper",
    "shard_keeper_state_dir": "/srv/keeper",
    "shard_keeper_log_dir": "/srv/log/keeper",
    "shard_keeper_user": "tsdb-keeper",
    "shard_keeper_keep_generations": 4,
    "shard_keeper_ready_timeout": 31,
    "shard_keeper_memory_max": "255M",
    "shard_keeper_cpu_quota": "51%",
    "shard_keeper_tasks_max": 1023,
    "shard_keeper_private_users": False,
}


def of(*classes: Change) -> dict[str, object]:
    """Return the values to test for variables of these classes."""
    class_of = {name: row.change for daemon in TABLE for name, row in variables(daemon).items()}
    return {name: value for name, value in ALTERNATIVES.items() if class_of.get(name, Change.ROLLS) in classes and not isinstance(value, Elsewhere)}
