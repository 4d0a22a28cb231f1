"""Send heartbeats of simulated data nodes: `python3 -m tests.support.heartbeats http://192.0.2.11:2379 http://192.0.2.12:2379`.
A static cluster accepts them and forgets such a node 10 s after its last heartbeat. This shows how HoraeMeta behaves with many data nodes,
especially in an election. The program ends with SIGTERM or SIGINT, or after --seconds, and prints the results of the heartbeats every 10 s.
"""

from __future__ import annotations

import argparse
import asyncio
import signal
import sys
from collections import Counter
from collections.abc import Iterator, Sequence
from urllib.parse import urlsplit

import grpc
import grpc.aio

# rpc NodeHeartbeat(NodeHeartbeatRequest) in HoraeDB's meta_service.proto.
METHOD = "/meta_service.MetaRpcService/NodeHeartbeat"


def _varint(number: int) -> bytes:
    low, rest = number & 0x7F, number >> 7
    return bytes([low | 0x80]) + _varint(rest) if rest else bytes([low])


def _field(number: int, value: bytes | str | int) -> bytes:
    """Encode one field of a protobuf message: text, a message, or an unsigned number."""
    if isinstance(value, int):
        return _varint(number << 3) + _varint(value)
    data = value.encode() if isinstance(value, str) else value
    return _varint(number << 3 | 2) + _varint(len(data)) + data


def heartbeat(cluster: str, name: str, lease_ms: int) -> bytes:
    """Encode a NodeHeartbeatRequest: header = 1 {node = 1, cluster_name = 2}, info = 2 {endpoint = 1, lease = 2, zone = 3, binary_version = 4}."""
    header = _field(1, name) + _field(2, cluster)
    info = _field(1, name) + _field(2, lease_ms) + _field(3, "") + _field(4, "2.1.0")
    return _field(1, header) + _field(2, info)


def outcome(answer: bytes) -> str:
    """Decode a NodeHeartbeatResponse: header = 1 {code = 1, error = 2}. An empty header means success."""
    fields = list(answer[2 : 2 + answer[1]]) if len(answer) > 1 else []
    return "refused" if fields[:1] == [1 << 3] and fields[1:2] != [0] else "ok"


class Node:
    """A simulated data node. It uses one member until that member fails, like a node behind a proxy."""

    def __init__(self, name: str, cluster: str, period: float, first: int) -> None:
        self._message = heartbeat(cluster, name, int(period * 1500))
        self._period = period
        self._at = first

    async def run(self, calls: Sequence[grpc.aio.UnaryUnaryMultiCallable], delay: float, outcomes: Counter[str]) -> None:
        await asyncio.sleep(delay)
        clock = asyncio.get_running_loop()
        while True:
            began = clock.time()
            try:
                answer = await calls[self._at % len(calls)](self._message, timeout=self._period)
                outcomes[outcome(answer)] += 1
            except grpc.aio.AioRpcError as error:
                outcomes[error.code().name] += 1
                self._at += 1
            await asyncio.sleep(max(0.0, self._period - (clock.time() - began)))


def names(count: int) -> Iterator[str]:
    """Yield names with addresses reserved for benchmarks (RFC 2544)."""
    for number in range(count):
        yield "198.18.%d.%d:8831" % divmod(number + 1, 250)


async def send(urls: Sequence[str], cluster: str, count: int, period: float, seconds: float) -> None:
    channels = [grpc.aio.insecure_channel(urlsplit(url).netloc) for url in urls]
    calls = [channel.unary_unary(METHOD) for channel in channels]
    outcomes: Counter[str] = Counter()
    stop = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stop.set)
    nodes = [Node(name, cluster, period, index) for index, name in enumerate(names(count))]
    tasks = [asyncio.create_task(node.run(calls, period * index / count, outcomes)) for index, node in enumerate(nodes)]
    end = asyncio.get_running_loop().time() + seconds if seconds else float("inf")
    while not stop.is_set() and asyncio.get_running_loop().time() < end:
        try:
            await asyncio.wait_for(stop.wait(), min(10.0, end - asyncio.get_running_loop().time()))
        except asyncio.TimeoutError:
            sys.stdout.write(", ".join("%s %d" % pair for pair in sorted(outcomes.items())) + "\n")
            sys.stdout.flush()
            outcomes.clear()
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)
    for channel in channels:
        await channel.close()


def main() -> None:
    parser = argparse.ArgumentParser(description="Sends the heartbeats of data nodes that don't exist.")
    parser.add_argument("members", nargs="+", help="the members' client URLs")
    parser.add_argument("--cluster", default="defaultCluster")
    parser.add_argument("--names", type=int, default=50, help="how many data nodes")
    parser.add_argument("--period", type=float, default=2.0, help="seconds between two heartbeats of one")
    parser.add_argument("--seconds", type=float, default=0.0, help="when to end; 0: at a signal")
    arguments = parser.parse_args()
    asyncio.run(send(arguments.members, arguments.cluster, arguments.names, arguments.period, arguments.seconds))


if __name__ == "__main__":
    main()
