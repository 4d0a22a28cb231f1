"""Mistakes that only real hosts reveal, and a few that the inventory reveals. tests/unit/plugin_utils/preflight has the cases of all rules.

`{db1}` is replaced with the address of db1.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from tests.support.site import Variables

# A digest that matches no file.
WRONG_DIGEST = "sha256:" + "0" * 64
COUNT = "horaemeta_default_cluster_node_count"
SHARDS = "horaemeta_default_cluster_shard_total"


@dataclass(frozen=True)
class Case:
    """A change that breaks a rule. `expect`: words of the one message that starts with the rule."""

    rule: str
    expect: Sequence[str]
    everywhere: Variables = field(default_factory=dict)
    hosts: Mapping[str, Variables] = field(default_factory=dict)
    groups: Mapping[str, Sequence[str]] = field(default_factory=dict)
    arguments: Sequence[str] = ()
    prefix: Sequence[str] = ()


def changes(cases: Sequence[Case]) -> tuple[dict[str, object], dict[str, dict[str, object]]]:
    """Combine the changes of all cases into one inventory. Return the variables for all hosts and for each host."""
    hosts: dict[str, dict[str, object]] = {}
    for case in cases:
        for host, changed in case.hosts.items():
            hosts.setdefault(host, {}).update(changed)
    return {name: value for case in cases for name, value in case.everywhere.items()}, hosts


# Each tuple is one run: mistakes in one inventory that are reported together. These are found on the controller, from the inventory alone.
STATIC = [
    (
        Case("inventory.variable", ["db2", "horaedb_http_port"], hosts={"db2": {"horeadb_http_port": 5441}}),
        Case("value.missing", ["meta1, meta2, meta3", "horaemeta_binary"], {"horaemeta_binary": None}),
        Case("artifact.binary", ["db2", WRONG_DIGEST, "horaedb_checksum"], hosts={"db2": {"horaedb_checksum": WRONG_DIGEST}}),
        Case("count.static", ["meta1, meta2, meta3", COUNT], {COUNT: 2}),
        Case("settings.value", ["db3", "horaedb_settings.server.timeout"], hosts={"db3": {"horaedb_settings": {"server": {"timeout": 30}}}}),
    ),
    # These change how Ansible runs the plays.
    (Case("inventory.members", ["horaemeta_group"], groups={"horaemeta": []}),),
    (Case("inventory.nodes", ["horaedb_group"], groups={"horaedb": []}),),
    (Case("run.strategy", ["free", "ANSIBLE_STRATEGY=linear"], prefix=["env", "ANSIBLE_STRATEGY=free"]),),
]

# Reported as warnings only.
WARNED = [
    Case("members.even", ["meta1, meta2"], groups={"horaemeta": ["meta1", "meta2"]}),
    Case("artifact.source", ["meta2", "/nowhere/server"], hosts={"meta2": {"horaemeta_binary": ["/nowhere/server", "/usr/bin/python3"]}}),
    Case("settings.schema", ["horaemeta_version", "2.9.0", "2.1.0"], {"horaemeta_version": "2.9.0"}),
]

SUDO = {"ansible_user": "ops-password", "ansible_become": True}
# These need a shell command on the host, but no module.
UNUSABLE_HOSTS = [
    (
        Case("host.python", ["nopy", "/usr/bin/python3", "3.8", "apt-get install python3"], groups={"horaedb": ["db1", "db2", "db3", "nopy"]}),
        Case("host.systemd", ["nopy", "241", "247"]),
        Case("host.root", ["db2", "1000", "ansible_become"], hosts={"db2": {"ansible_user": "ops"}}),
        Case("host.become", ["db1", "Incorrect sudo password"], hosts={"db1": {**SUDO, "ansible_become_password": "wrong"}}),
        Case("host.become", ["db3", "Missing sudo password", "ansible_become_password"], hosts={"db3": SUDO}),
        Case("host.shell", ["meta1", "not in the sudoers"], hosts={"meta1": {**SUDO, "ansible_user": "plain", "ansible_become_password": "a-password"}}),
        Case("host.shell", ["meta2", "currently not available"], hosts={"meta2": {"ansible_user": "games"}}),
    ),
]

WITH_SPARE = {"horaedb": ["db1", "db2", "db3", "spare"]}
# The hosts can be deployed, but their combined facts are refused. No cluster runs yet.
FRESH = [
    (
        Case("machine.twice", ["db2, spare", "ansible_host"], hosts={"spare": {"ansible_host": "{db2}", "horaedb_address": "{spare}"}}, groups=WITH_SPARE),
        Case("paths.owner", ["db1", "/srv/theirs", "games", "horaedb_data_dir"], hosts={"db1": {"horaedb_data_dir": "/srv/theirs"}}),
        Case("paths.owner", ["db1", "/srv/link", "/var/lib", "horaedb_log_dir"], hosts={"db1": {"horaedb_log_dir": "/srv/link"}}),
    ),
    (Case("connection.address", ["db2", "{spare}", "horaedb_server_addr", "{db2}"], hosts={"db2": {"horaedb_server_addr": "{spare}"}}),),
    (
        Case("run.forks", ["--forks 3"], arguments=["--forks", "1"]),
        Case("bootstrap.partial", ["meta1, meta2, db1, db2, db3", "--limit"], arguments=["--limit", "meta3"]),
    ),
]

# These depend on values that preflight reads from the running daemons.
RUNNING = [
    (
        Case("live.shard-total", ["8", "16", SHARDS], {SHARDS: 16}),
        Case("live.user", ["db1", "horaedb_user", "tsdb"], hosts={"db1": {"horaedb_user": "tsdb"}}),
        Case("live.data-place", ["db2", "/var/lib/horaedb", "/srv/horaedb"], hosts={"db2": {"horaedb_data_dir": "/srv/horaedb"}}),
        Case("live.node-name", ["db3", "{db3}:8831", "{db3}:8832"], hosts={"db3": {"horaedb_grpc_port": 8832}}),
        Case("live.member-address", ["meta2", "http://{meta2}:2390"], hosts={"meta2": {"horaemeta_peer_port": 2390}}),
        Case("live.left-behind", ["db3", "rm -r /opt/horaedb"], hosts={"db3": {"horaedb_install_dir": "/srv/programs"}}),
        Case("live.member-data", ["meta1", "/var/lib/horaemeta", "/srv/meta"], hosts={"meta1": {"horaemeta_data_dir": "/srv/meta"}}),
    ),
    (Case("run.limit", ["db1", "meta1, meta2, meta3, db2, db3", "--limit"], hosts={"db1": {"horaedb_http_port": 5441}}, arguments=["--limit", "db1"]),),
    (Case("live.fixed", ["horaemeta_storage_root_path", "/other", "/horaedb"], {"horaemeta_storage_root_path": "/other"}),),
    (
        Case("live.ports", ["meta1", "horaemeta_http_port", "2379"], {"horaemeta_client_port": 2389, "horaemeta_http_port": 2379}),
        Case("live.keeper-state", ["/var/lib/horaedb-shard-keeper"], {"shard_keeper_state_dir": "/srv/keeper", "horaedb_http_port": 15440}),
    ),
    (
        Case("live.nodes-removed", ["{db3}:8831", "remove_node"]),
        Case("live.nodes-added", ["{spare}:8831", "{db1}:8831, {db2}:8831, {db3}:8831"], groups={"horaedb": ["db1", "db2", "spare"]}),
    ),
    # A separate run: without the leader in the inventory, preflight can't read the cluster's data nodes.
    (Case("live.member-removed", ["meta3", "http://{meta3}:2380"], groups={"horaemeta": ["meta1", "meta2"]}),),
]

# Each of these needs its own test, which first changes the hosts.
UNREACHABLE = Case("host.unreachable", ["db3", "timed out", "ansible_host", "--limit"])
NO_PACKAGE = Case(
    "host.packages",
    ["db3", "no-such-package"],
    hosts={"db3": {"meta_proxy_package": "no-such-package", "meta_proxy_executable": "/usr/sbin/no-such-program"}},
)
STALE_DATA = Case("data.members-empty", ["meta1, meta2, meta3", "db1", "docs/backup.md"])
EMPTIED_MEMBER = Case("live.member-empty", ["meta3", "/var/lib/horaemeta/etcd", "horaemeta_replace=meta3"])
SWAPPED_MEMBER = Case("live.member-identity", ["meta3", "/var/lib/horaemeta", "horaemeta_replace=meta3"])
RESTORE_WHILE_RUNNING = Case("run.restore", ["3 of 3"])
RESTORED = Case("run.restored", ["meta1", "horaedb.cluster.repair"])
DOWNTIME = Case("live.downtime", ["db2", "2026-11-24T10:00:00Z", "ann", "horaedb_downtime=end --limit db2"])
BLOCKED = Case("connection.blocked", ["meta1", "8080", "from meta2, meta3, db1, db2, db3", "firewall-cmd"])
PORT_IN_USE = Case("connection.port", ["db1", "5440"])
