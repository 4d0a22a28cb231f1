"""The clusters of the current leader. They are loaded when it is elected and discarded when it steps down.
One lock protects them, used as in the real daemon: an election locks it for writing twice, to load the clusters and to create the default one,
which usually exists. A heartbeat locks it for reading twice, nested. If a heartbeat waits while the clusters are loaded, it gets its first lock when
loading ends. The heartbeat and the second writer then wait for each other: the leader hangs forever (see common/rwlock.py).
"""

from __future__ import annotations

import threading
import time
from typing import Dict, List, Optional

from common import log
from common.etcd import EtcdError
from common.http import Unreachable
from common.knobs import Knobs
from common.rwlock import RwLock

from horaemeta import golang
from horaemeta.cluster import Cluster, now_ms
from horaemeta.config import Config
from horaemeta.dispatch import Dispatcher
from horaemeta.model import ClusterInfo, View
from horaemeta.store import Loaded, Store

# Measured: 13 ms on an empty cluster, 60 to 70 ms with 3,000 tables.
LOAD_BASE = 0.013
LOAD_PER_TABLE = 0.000018
POLL_INTERVAL = 0.001


class Manager:
    def __init__(self, config: Config, store: Store, knobs: Knobs) -> None:
        self._config = config
        self._store = store
        self._knobs = knobs
        self._lock = RwLock()
        self._clusters: Dict[str, Cluster] = {}
        self._running = False
        # Set by PUT /debug/simulator/..., each for one hang.
        self.hang_next_election = False
        self.hang_next_transfer = False

    @property
    def stuck(self) -> bool:
        """True if a reader waits for a writer that waits for readers, for a moment or forever."""
        return self._lock.readers > 0 and self._lock.writer and self._lock.waiting_readers > 0

    def elected(self, revision: int) -> None:
        """Load the clusters after an election. Panics if etcd fails."""
        # By default nothing hangs, because random hangs in every fiftieth election would make tests less reliable.
        hang = self.hang_next_election or self._knobs.happens("HANG", 0.0)
        self.hang_next_election = False
        try:
            with self._lock.write():
                if hang:
                    self._start_blocked_heartbeat()
                self._load(revision)
                self._running = True
                if not hang:
                    self._create_default()
            if hang:
                with self._lock.write():
                    self._create_default()
        except (Unreachable, EtcdError) as error:
            golang.panic("cluster manager fail to start, err:%s" % error)

    def _start_blocked_heartbeat(self) -> None:
        """Start a heartbeat, and return when it is waiting for the lock that the caller holds."""
        threading.Thread(target=self.register, args=("", "", {}), daemon=True).start()
        while not self._lock.waiting_readers:
            time.sleep(POLL_INTERVAL)

    def _load(self, revision: int) -> None:
        self._store.begin_term(revision)
        dispatcher = Dispatcher()
        clusters = self._store.load()
        time.sleep(LOAD_BASE + LOAD_PER_TABLE * sum(len(loaded.tables) for loaded in clusters))
        self._clusters = {}
        for loaded in clusters:
            log.info("open cluster successfully", "cluster/manager.go:463", cluster=loaded.info.name)
            self._begin(loaded, dispatcher)

    def _create_default(self) -> None:
        config = self._config
        name = config["default-cluster-name"]
        if name in self._clusters:
            log.warn("create default cluster failed", "server/server.go:341", error="(#1002)cluster already exists, cause:<nil>")
            return
        counts = config["default-cluster-node-count"], config["default-cluster-shard-total"]
        self._create(name, *counts, config["topology-type"], config["procedure-executing-batch-size"])
        log.info("create default cluster succeed", "server/server.go:349", cluster=name)

    def deposed(self) -> None:
        if self.hang_next_transfer:
            self.hang_next_transfer = False
            threading.Thread(target=self._read_twice_around_a_writer, daemon=True).start()
            while not self._lock.readers:
                time.sleep(POLL_INTERVAL)
        with self._lock.write():
            for cluster in self._clusters.values():
                cluster.stop()
            self._clusters = {}
            self._running = False

    def _read_twice_around_a_writer(self) -> None:
        with self._lock.read():
            while not self._lock.writer:
                time.sleep(POLL_INTERVAL)
            self.get("")

    def _begin(self, loaded: Loaded, dispatcher: Dispatcher) -> Cluster:
        cluster = Cluster(loaded, self._store, dispatcher)
        self._clusters[cluster.name] = cluster
        cluster.start()
        return cluster

    def create(self, name: str, node_count: int, shard_total: int, topology_type: str, batch_size: int) -> Cluster:
        with self._lock.write():
            return self._create(name, node_count, shard_total, topology_type, batch_size)

    def _create(self, name: str, node_count: int, shard_total: int, topology_type: str, batch_size: int) -> Cluster:
        created = now_ms()
        number = self._store.next_id("ClusterID")
        info = ClusterInfo(number, name, node_count, shard_total, topology_type, batch_size, created, created)
        self._store.save_info(info)
        self._store.create_shards(info)
        self._store.save_view(number, View())
        loaded = Loaded(info, View(), [], dict.fromkeys(range(shard_total), 0))
        return self._begin(loaded, Dispatcher())

    def register(self, name: str, node: str, shards: Dict[int, str]) -> bool:
        """Accept a heartbeat. Return False if the cluster doesn't exist. A member that doesn't lead, or is still loading, accepts and ignores it."""
        with self._lock.read():
            if not self._running:
                return True
            cluster = self.get(name)
            if cluster is None:
                return False
            cluster.heartbeat(node, shards)
            return True

    def all(self) -> List[Cluster]:
        with self._lock.read():
            return list(self._clusters.values())

    def get(self, name: str) -> Optional[Cluster]:
        with self._lock.read():
            return self._clusters.get(name)
