"""The simulator of horaemeta-server."""

from __future__ import annotations

import os
import signal
import sys
import threading
import time
from typing import List, Optional

from common import flavour, log
from common.etcd import Etcd
from common.http import listen
from common.knobs import Knobs

from horaemeta import golang
from horaemeta.api import TOPOLOGY_TYPES, Api
from horaemeta.config import Config, ConfigError, host_and_port, load
from horaemeta.etcd_process import EtcdProcess, Panicked, StartFailed
from horaemeta.front import Front
from horaemeta.leadership import Leadership
from horaemeta.manager import Manager
from horaemeta.members import MemberApi
from horaemeta.rpc import Rpc
from horaemeta.store import Store

WATCHDOG = 0.5
# The knob SEGFAULT: the share of starts that crash if a request arrives before the start is complete, and the seconds in which this can happen.
# Real members crash rarely, and only if a request arrives in that moment.
SEGFAULTS = 0.01
SEGFAULT_WINDOW = 0.3


def arguments(words: List[str]) -> Optional[str]:
    """Return the path of the configuration file. Exits like Go's flag package."""
    path = None
    rest = list(words)
    while rest:
        word = rest.pop(0)
        name, _, value = word.lstrip("-").partition("=")
        if name == "config" and (value or rest):
            path = value or rest.pop(0)
        else:
            sys.stderr.write("flag provided but not defined: %s\n" % word)
            sys.exit(2)
    return path


def main() -> None:
    log.use(log.zap)
    flavour.die_like_an_old_glibc(sys.argv[0])
    if {"--version", "-version"} & set(sys.argv[1:]):
        # Go's println writes to stderr.
        sys.stderr.write(version_text() + "\n")
        return
    try:
        config = load(arguments(sys.argv[1:]))
    except ConfigError as error:
        golang.panic(str(error))
    threading.excepthook = lambda failure: golang.panic(log.failure_text(failure))
    log.info("server start with version: %s" % version_text(), "horaemeta-server/main.go:98")
    log.info("server start with config", "horaemeta-server/main.go:100", config=config.dump())
    flavour.misbehave_at_start()
    run(config)


def version_text() -> str:
    """Return the four lines of the version text. In a plain build of the real daemon, nothing follows the colons."""
    return "HoraeMeta Server\nGit commit:%s\nGit branch:%s\nBuild date:%s" % ("0" * 40, flavour.BRANCH, "1980-01-01")


def run(config: Config) -> None:
    """Start the member. Like the real daemon, a failed start exits with 0."""
    stopping = threading.Event()
    etcd_process = EtcdProcess(config)
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM, signal.SIGQUIT):
        signal.signal(number, lambda *_: _stop_early(stopping, etcd_process))
    rpc = Rpc()
    try:
        os.makedirs(config["data-dir"], exist_ok=True)
    except OSError as error:
        golang.panic("fail to create data dir, data_dir:%s, err:%s" % (config["data-dir"], error))
    try:
        # The ports are open from the start, like those of the embedded etcd. Early requests are answered when there is a leader.
        fronts = [Front(*host_and_port(url), etcd_url=etcd_process.url, rpc=rpc) for url in config.client_urls]
        etcd_process.start()
    except Panicked as panicked:
        golang.panic(str(panicked), panicked.trace)
    except (StartFailed, OSError) as error:
        golang.log_failure("fail to run server", "horaemeta-server/main.go:124", str(error))
        etcd_process.stop()
        return
    serve(config, etcd_process, fronts, rpc, stopping)


def _stop_early(stopping: threading.Event, etcd_process: EtcdProcess) -> None:
    """Handle a signal. While etcd waits for a quorum, the event isn't checked yet, so exit directly."""
    if stopping.is_set():
        return
    stopping.set()
    if not etcd_process.started:
        etcd_process.stop()
        os._exit(0)


def start_serving(fronts: List[Front]) -> None:
    for front in fronts:
        threading.Thread(target=front.serve_forever, daemon=True).start()


def serve(config: Config, etcd_process: EtcdProcess, fronts: List[Front], rpc: Rpc, stopping: threading.Event) -> None:
    knobs = Knobs([os.path.join(config["data-dir"], "simulator")])
    early = knobs.happens("SEGFAULT", SEGFAULTS)
    if early:
        # A request at this point crashes the member.
        start_serving(fronts)
        time.sleep(SEGFAULT_WINDOW)
    if config["topology-type"] not in TOPOLOGY_TYPES:
        message = "could not be parsed to topologyType, rawString:%s: (#500)parse topology type, cause:<nil>" % config["topology-type"]
        golang.log_failure("fail to run server", "horaemeta-server/main.go:124", message)
        etcd_process.stop()
        return
    etcd = Etcd([etcd_process.url], config["etcd-call-timeout-ms"] / 1000, keep_connections=True)
    store = Store(etcd, config["storage-root-path"], config["id-allocator-step"])
    manager = Manager(config, store, knobs)
    client = Etcd([config.endpoint], config["etcd-call-timeout-ms"] / 1000, keep_connections=True)
    leadership = Leadership(
        etcd, client, store.root, config["node-name"], config.endpoint, config["lease-sec"], manager.elected, manager.deposed
    )
    limiter = {name: config["flow-limiter." + name] for name in ("enable", "limit", "burst")}
    api = Api(manager, leadership, config["http-port"], limiter)
    MemberApi(etcd).add_to(api)
    rpc.begin(manager, leadership)
    if not early:
        start_serving(fronts)
    try:
        http = listen("0.0.0.0", config["http-port"], api.routes)
        threading.Thread(target=http.serve_forever, daemon=True).start()
    except OSError as error:
        # The real daemon continues without its HTTP API.
        golang.log_failure("start http service failed", "server/server.go:274", str(error))
    log.info("server started", "server/server.go:279")
    leadership.start()
    while not stopping.wait(WATCHDOG):
        if etcd_process.exited():
            log.error("embedded etcd has exited")
            break
    log.info("got signal to exit", "horaemeta-server/main.go:129", signal="terminated")
    # A member that hangs doesn't get past this line. It still answers as before, and only SIGKILL ends it.
    leadership.stop()
    etcd_process.stop()
    sys.stdout.flush()
    os._exit(0)


if __name__ == "__main__":
    main()
