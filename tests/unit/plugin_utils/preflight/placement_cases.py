"""Mistakes in addresses, names, ports and directories, one case per change."""

from __future__ import annotations

from tests.unit.helpers.model_inventory import DB, META, NODES, ONE, Case

STANDALONE = (ONE, {"one": {}})

PLACEMENT = [
    *(
        Case(
            "a node's address: " + address,
            {"identity.address": {"db1"}},
            ["'%s'" % address, reason, "horaedb_server_addr"],
            nodes={"db1": {"horaedb_server_addr": address}},
        )
        for address, reason in (
            ("192.0.2.21:8831", "port"),
            ("192.0.2.256", "IPv4"),
            ("192.0.2", "IPv4"),
            ("192.0.02.21", "IPv4"),
            ("http://192.0.2.21", "scheme"),
            ("127.0.0.1", "loopback"),
            ("127.0.1.1", "loopback"),
            ("localhost", "loopback"),
            ("0.0.0.0", "wildcard"),
            ("2001:db8::1", "IPv6"),
            ("::1", "IPv6"),
        )
    ),
    Case(
        "the guide's HORAEDB_SERVER_ADDR with its port",
        {"identity.address": DB},
        ["'192.0.2.21:8831'", "db1", "horaedb_environment['HORAEDB_SERVER_ADDR']"],
        nodes={
            host: {"horaedb_environment": {"HORAEDB_SERVER_ADDR": "%s:8831" % values["ansible_host"]}} for host, values in NODES.items()
        },
    ),
    Case(
        "an inventory address that no other host can reach",
        {"identity.address": {"db2"}},
        ["'127.0.0.1'"],
        nodes={"db2": {"ansible_host": "127.0.0.1"}},
    ),
    Case(
        "two nodes with one name",
        {"identity.duplicate": {"db1", "db2"}},
        ["192.0.2.21:8831", "horaedb_server_addr"],
        nodes={"db2": {"horaedb_server_addr": "192.0.2.21"}},
    ),
    *(
        Case(
            "bind address " + bind,
            {"identity.bind": {"db2"}},
            ["'%s'" % bind, reason, "horaedb_bind_addr"],
            nodes={"db2": {"horaedb_bind_addr": bind}},
        )
        for bind, reason in (("localhost", "IPv4"), ("::", "IPv4"), ("db2.example.com", "IPv4"), ("127.0.0.1", "loopback"))
    ),
    Case(
        "a member name that is invalid in initial-cluster",
        {"members.name": {"meta1"}},
        ["'a=b'", "horaemeta_node_name"],
        members={"meta1": {"horaemeta_node_name": "a=b"}},
    ),
    *(
        Case(
            "advertised %s address %s" % (url_kind, url),
            {"members.advertise": {"meta2"}},
            [url_kind, "'%s'" % url, "horaemeta_address"],
            members={"meta2": {"horaemeta_settings": {"advertise-%s-urls" % url_kind: url}}},
        )
        for url_kind, url in (
            ("client", "http://0.0.0.0:2379"),
            ("client", "http://127.0.0.1:2379"),
            ("client", "http://[2001:db8::2]:2379"),
            ("client", "192.0.2.12:2379"),
            ("peer", "http://0.0.0.0:2380"),
            ("peer", "http://[::1:2380"),
        )
    ),
    Case(
        "an IPv6 address for a member",
        {"members.advertise": {"meta2"}},
        ["'http://[2001:db8::2]:2379'"],
        members={"meta2": {"ansible_host": "2001:db8::2"}},
    ),
    Case(
        "upstream's default advertise URL in the environment",
        {"members.advertise": META},
        ["'http://0.0.0.0:2379'"],
        members={"*": {"horaemeta_environment": {"ADVERTISE_CLIENT_URLS": "http://0.0.0.0:2379"}}},
    ),
    Case(
        "two members with one name",
        {"members.duplicate": {"meta1", "meta3"}},
        ["'meta1'", "horaemeta_node_name"],
        members={"meta3": {"horaemeta_node_name": "meta1"}},
    ),
    Case(
        "an even number of members",
        {"members.even": {"meta1", "meta2"}},
        ["2", "0", "1", "horaemeta"],
        members={"meta3": None},
    ),
    Case(
        "two inventory names for one member's machine",
        {"machine.twice": {"meta1", "meta2"}},
        ["192.0.2.11", "horaemeta_address", "ansible_host"],
        members={"meta2": {"ansible_host": "192.0.2.11", "horaemeta_data_dir": "/srv/other"}},
    ),
    Case(
        "two inventory names for one node's machine",
        {"machine.twice": {"db1", "db2"}, "identity.duplicate": {"db1", "db2"}, "paths.collide": {"db1", "db2"}},
        ["192.0.2.21", "horaedb_address"],
        nodes={"db2": {"ansible_host": "192.0.2.21"}},
    ),
    Case(
        "both daemons of a host use one port",
        {"ports.collide": {"one"}},
        ["8080", "horaedb_http_port", "horaemeta_http_port"],
        start=STANDALONE,
        nodes={"one": {"horaedb_http_port": 8080}},
    ),
    Case(
        "both daemons of a host use one port with different addresses",
        {"ports.collide": {"one"}},
        ["2379", "horaedb_grpc_port", "horaemeta_client_port"],
        start=STANDALONE,
        nodes={"one": {"horaedb_grpc_port": 2379, "horaedb_address": "198.51.100.10"}},
    ),
    Case(
        "two inventory names of one machine use one port",
        {"ports.collide": {"meta1", "db1"}},
        ["192.0.2.11", "2380", "horaedb_mysql_port", "horaemeta_peer_port"],
        nodes={"db1": {"ansible_host": "192.0.2.11", "horaedb_mysql_port": 2380}},
    ),
    Case(
        "a port in the environment collides with another port of the daemon",
        {"ports.collide": META},
        ["2379", "horaemeta_client_port", "horaemeta_http_port"],
        members={"*": {"horaemeta_environment": {"HTTP_PORT": 2379}}},
    ),
    Case(
        "the shard keeper's port collides",
        {"ports.collide": {"meta1"}},
        ["8080", "horaemeta_http_port", "shard_keeper_port"],
        members={"meta1": {"shard_keeper_port": 8080}},
    ),
    Case(
        "the proxy's port collides",
        {"ports.collide": DB},
        ["5440", "horaedb_http_port", "meta_proxy_port"],
        nodes={"*": {"meta_proxy_port": 5440}},
    ),
    Case(
        "a relative data directory",
        {"paths.relative": {"meta1"}},
        ["'data'", "horaemeta_data_dir"],
        members={"meta1": {"horaemeta_data_dir": "data"}},
    ),
    *(
        Case(
            "a relative directory in " + variable,
            {"paths.relative": {"db2"}},
            ["'./here'", variable],
            nodes={"db2": {variable: "./here"}},
        )
        for variable in ("horaedb_log_dir", "horaedb_config_dir", "horaedb_install_dir")
    ),
    *(
        Case(
            "%s is %s" % (variable, path),
            {"paths.shared": {"meta2"}},
            [resolved, variable, suggested_path],
            members={"meta2": {variable: path}},
        )
        for variable, path, resolved, suggested_path in (
            ("horaemeta_data_dir", "/", "/", "/var/lib/horaemeta"),
            ("horaemeta_data_dir", "//", "/", "/var/lib/horaemeta"),
            ("horaemeta_data_dir", "/var/lib/", "/var/lib", "/var/lib/horaemeta"),
            ("horaemeta_data_dir", "/var/lib/horaemeta/..", "/var/lib", "/var/lib/horaemeta"),
            ("horaemeta_data_dir", "/srv/../home", "/home", "/var/lib/horaemeta"),
            ("horaemeta_log_dir", "/var/log", "/var/log", "/var/log/horaemeta"),
            ("horaemeta_log_dir", "/home", "/home", "/var/log/horaemeta"),
            ("horaemeta_log_dir", "/var", "/var", "/var/log/horaemeta"),
            ("horaemeta_data_dir", "/usr/games", "/usr/games", "/var/lib/horaemeta"),
            ("horaemeta_log_dir", "/etc/ssh", "/etc/ssh", "/var/log/horaemeta"),
            ("horaemeta_config_dir", "/usr/lib/horaemeta", "/usr/lib/horaemeta", "/etc/horaemeta"),
            ("horaemeta_config_dir", "/etc", "/etc", "/etc/horaemeta"),
            ("horaemeta_install_dir", "/opt", "/opt", "/opt/horaemeta"),
            ("horaemeta_install_dir", "/usr/local", "/usr/local", "/opt/horaemeta"),
            ("shard_keeper_log_dir", "/var/log", "/var/log", "/var/log/shard_keeper"),
        )
    ),
    *(
        Case("%s is %s" % (variable, path), {"paths.temporary": {"db1"}}, [resolved, variable, suggested_path], nodes={"db1": {variable: path}})
        for variable, path, resolved, suggested_path in (
            *(("horaedb_data_dir", path, path, "/var/lib/horaedb") for path in ("/tmp/horaedb", "/tmp", "/var/tmp/h", "/run/h", "/dev/shm/h", "/proc/h")),
            ("horaedb_data_dir", "/var/lib/../../tmp/h", "/tmp/h", "/var/lib/horaedb"),
            ("horaedb_log_dir", "/tmp/h", "/tmp/h", "/var/log/horaedb"),
            ("horaedb_config_dir", "/tmp/h", "/tmp/h", "/etc/horaedb"),
            ("horaedb_install_dir", "/tmp/h", "/tmp/h", "/opt/horaedb"),
        )
    ),
    Case(
        "upstream's default data-dir in the environment",
        {"paths.temporary": {"meta3"}},
        ["/tmp/horaemeta", "horaemeta_data_dir", "horaemeta_environment['DATA_DIR'] on meta3"],
        members={"meta3": {"horaemeta_environment": {"DATA_DIR": "/tmp/horaemeta"}}},
    ),
    Case(
        "a WAL under /tmp",
        {"paths.temporary": {"db2"}},
        ["/tmp/wal", "horaedb_wal.data_dir"],
        nodes={"db2": {"horaedb_wal": {"type": "Local", "data_dir": "/tmp/wal"}}},
    ),
    Case(
        "data in a home directory",
        {"paths.home": {"db1"}},
        ["/home/horae/data", "horaedb_object_store.data_dir"],
        nodes={"db1": {"horaedb_object_store": {"type": "Local", "data_dir": "/home/horae/data"}}},
    ),
    Case(
        "programs in a home directory",
        {"paths.home": {"db1"}},
        ["/root/horaedb", "horaedb_install_dir", "/opt/horaedb"],
        nodes={"db1": {"horaedb_install_dir": "/root/horaedb"}},
    ),
    *(
        Case(
            "HoraeDB's data in HoraeMeta's directory: " + path,
            {"paths.collide": {"one"}},
            ["/srv/horae", path, "horaemeta_data_dir", "horaedb_data_dir"],
            start=STANDALONE,
            members={"one": {"horaemeta_data_dir": "/srv/horae"}},
            nodes={"one": {"horaedb_data_dir": path}},
        )
        for path in ("/srv/horae", "/srv/horae/db")
    ),
    *(
        Case(
            "%s %s overlaps the install directory" % (variable, path),
            {"paths.collide": {"db2"}},
            ["/srv/horae/programs", variable, "horaedb_install_dir"],
            nodes={"db2": {"horaedb_install_dir": "/srv/horae/programs", variable: path}},
        )
        for variable, path in (
            ("horaedb_data_dir", "/srv/horae"),
            ("horaedb_data_dir", "/srv/horae/programs/data"),
            ("horaedb_log_dir", "/srv/horae/programs"),
            ("horaedb_config_dir", "/srv/horae/data/../programs/etc"),
        )
    ),
    *(
        Case(
            "%s is another daemon's directory" % variable,
            {"paths.collide": {"one"}},
            [path, variable, other_variable],
            start=STANDALONE,
            nodes={"one": {variable: path}},
        )
        for variable, path, other_variable in (
            ("horaedb_log_dir", "/var/lib/horaemeta", "horaemeta_data_dir"),
            ("horaedb_log_dir", "/var/log/horaemeta/db", "horaemeta_log_dir"),
            ("horaedb_config_dir", "/opt/horaemeta/etc", "horaemeta_install_dir"),
            ("horaedb_data_dir", "/var/lib/horaedb-shard-keeper", "shard_keeper_state_dir"),
            ("horaedb_install_dir", "/opt/horaemeta", "horaemeta_install_dir"),
        )
    ),
]
