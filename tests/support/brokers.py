"""Kafka for tests: a simulated broker that answers the two requests about a cluster, and a real one if lab/kafka.py has found a JVM."""

from __future__ import annotations

import contextlib
import pathlib
import random
import socket
import socketserver
import struct
import subprocess
import threading
import time
from collections.abc import Iterator, Sequence
from typing import Optional

from lab.kafka import JARS, VERSION, can_run

PROPERTIES = """process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:{controller}
listeners=PLAINTEXT://{address}:{port},CONTROLLER://127.0.0.1:{controller}
advertised.listeners=PLAINTEXT://{address}:{port}
controller.listener.names=CONTROLLER
inter.broker.listener.name=PLAINTEXT
log.dirs={folder}/log
offsets.topic.replication.factor=1
"""


def text(value: Optional[str]) -> bytes:
    return struct.pack(">h", -1) if value is None else struct.pack(">h", len(value)) + value.encode()


class Broker(socketserver.ThreadingTCPServer):
    """The simulated broker. Its answers can be changed while it runs."""

    daemon_threads = True
    allow_reuse_address = True

    def __init__(self, address: str = "127.0.0.1", port: int = 0) -> None:
        super().__init__((address, port), _Handler)
        self.address = (address, int(self.server_address[1]))
        self.brokers: list[tuple[str, int]] = [self.address]
        self.topics: list[str] = []
        self.versions = {3: (0, 13), 18: (0, 4)}
        # If set, the broker sends these bytes instead of an answer.
        self.raw: Optional[bytes] = None
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()

    @property
    def name(self) -> str:
        return "%s:%d" % self.address

    def versions_answer(self) -> bytes:
        entries = [struct.pack(">hhh", api, *span) for api, span in self.versions.items()]
        return struct.pack(">hi", 0, len(entries)) + b"".join(entries)

    def metadata_answer(self) -> bytes:
        brokers = [struct.pack(">i", number) + text(host) + struct.pack(">i", port) + text(None) for number, (host, port) in enumerate(self.brokers, 1)]
        partition = struct.pack(">hiii", 0, 0, 1, 1) + struct.pack(">i", 1) + struct.pack(">ii", 1, 1)
        topics = [struct.pack(">h", 0) + text(name) + b"\0" + struct.pack(">i", 1) + partition for name in self.topics]
        return (
            struct.pack(">i", len(brokers)) + b"".join(brokers) + struct.pack(">i", 1) + struct.pack(">i", len(topics)) + b"".join(topics)
        )

    def __exit__(self, *_exception: object) -> None:
        self.shutdown()
        self.server_close()


class _Handler(socketserver.StreamRequestHandler):
    server: Broker

    def handle(self) -> None:
        # struct.error: the client has closed the connection.
        with contextlib.suppress(OSError, struct.error):
            while True:
                (length,) = struct.unpack(">i", self.rfile.read(4))
                request = self.rfile.read(length)
                api, version, correlation = struct.unpack(">hhi", request[:8])
                if self.server.raw is not None:
                    self.request.sendall(self.server.raw)
                    return
                # A real broker closes the connection if it doesn't know the version.
                if (api, version) not in ((3, 1), (18, 0)):
                    return
                answer = struct.pack(">i", correlation) + (self.server.metadata_answer() if api == 3 else self.server.versions_answer())
                self.request.sendall(struct.pack(">i", len(answer)) + answer)


def _java(memory: int) -> list[str]:
    return ["java", "-Xmx%dm" % memory, "-XX:TieredStopAtLevel=1", "-cp", "%s/*" % JARS]


def free_port(address: str = "127.0.0.1") -> int:
    """Return a free port below the kernel's range for outgoing connections.
    A JVM takes seconds to listen, and an outgoing connection could take the port meanwhile.
    """
    for port in random.sample(range(20000, 32000), 100):
        with contextlib.suppress(OSError), socket.create_server((address, port)):
            return port
    raise AssertionError("no port is free at %s" % address)


@contextlib.contextmanager
def kafka(folder: pathlib.Path, address: str = "127.0.0.1") -> Iterator[str]:
    """Run a real broker with one node, and yield host:port. It takes 300 MB and 4 s."""
    java = _java(256)
    port, controller = free_port(address), free_port()
    properties = folder / "server.properties"
    properties.write_text(PROPERTIES.format(address=address, port=port, controller=controller, folder=folder))
    formatting = [*java, "kafka.tools.StorageTool", "format", "-t", "AAAAAAAAAAAAAAAAAAAAAA", "-c", str(properties)]
    subprocess.run(formatting, check=True, timeout=60, capture_output=True)
    with (folder / "kafka.log").open("wb") as log:
        process = subprocess.Popen([*java, "kafka.Kafka", str(properties)], stdout=log, stderr=subprocess.STDOUT)
        try:
            _wait(address, port, process, folder / "kafka.log")
            yield "%s:%d" % (address, port)
        finally:
            process.kill()
            process.wait()


# The simulated brokers that take the place of Kafka in a scenario.
DOUBLES: list[Broker] = []


@contextlib.contextmanager
def some(folder: pathlib.Path, address: str) -> Iterator[str]:
    """Run a real broker if possible, else a simulated one, and print which."""
    real = can_run()
    print("Kafka is %s" % ("%s, on a JVM" % VERSION if real else "a double"))
    if real:
        with kafka(folder, address) as name:
            yield name
    else:
        with Broker(address) as broker:
            DOUBLES.append(broker)
            yield broker.name


def make_topics(broker: str, topics: Sequence[str]) -> None:
    """Create topics, with Kafka's own tool on a real broker."""
    for double in DOUBLES:
        if double.name == broker:
            double.topics = list(topics)
            return
    for topic in topics:
        command = [*_java(128), "org.apache.kafka.tools.TopicCommand", "--bootstrap-server", broker, "--create", "--topic", topic]
        subprocess.run(command, check=True, timeout=60, capture_output=True)


def _wait(address: str, port: int, process: subprocess.Popen[bytes], log: pathlib.Path) -> None:
    deadline = time.monotonic() + 60
    while True:
        with contextlib.suppress(OSError):
            socket.create_connection((address, port), timeout=1).close()
            return
        assert process.poll() is None and time.monotonic() < deadline, log.read_text(errors="replace")[-2000:]
        time.sleep(0.1)
