"""The keeper over HTTP with the fake cluster: the installed program as a process, and single actions in this process."""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
import time

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import Client, Unreachable
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.keeper_config import keeper_config

from tests.support.brokers import free_port
from tests.unit.helpers.keeper_world import leader_watch, service

MOVE = ("meta1", "meta2")
MOVE_REFUSED = (500, {"status": "error", "error": "(#500)move leader"})
LEASE = 77
SHORT_TIMES = {"silence": 0.5, "silence_locked": 60, "unmapped": 1, "pause": 0.5, "interval": 0.1, "timeout": 0.4}

single_member = pytest.mark.parametrize("world", [1], indirect=True)
three_members = pytest.mark.parametrize("world", [3], indirect=True)


def wait_for(condition):
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end, "the condition wasn't met within 60 s"
        time.sleep(0.02)


def unused_url():
    return "http://127.0.0.1:%d" % free_port()


class Keeper:
    """The keeper of meta1, with the files that the role installs."""

    def __init__(self, world, folder):
        self.world, self.folder, self.process = world, folder, None
        self.kill_file, self.restart_file, self.addresses_file = folder / "kill", folder / "restart", folder / "node_addresses.json"
        installed = keeper_config(world.topology, "meta1", {**SHORT_TIMES, "port": free_port(), "user": "k", "state_dir": str(folder), "log_dir": str(folder)})
        self.config = {**installed["config"], **SHORT_TIMES, "kill_file": str(self.kill_file), "restart_file": str(self.restart_file)}
        (folder / "shard_keeper.pyz").write_bytes(base64.b64decode(installed["configs"][0]["content"]))

    def start(self, *options, **changes):
        (self.folder / "keeper.json").write_text(json.dumps({**self.config, **changes}))
        # -E and -S leave only the standard library and the keeper's files.
        command = [sys.executable, "-BES", "shard_keeper.pyz", "--config", "keeper.json", *options]
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log, env={**os.environ, "http_proxy": unused_url()})

    def start_watching(self, *options, **changes):
        self.start(*options, **changes)
        wait_for(lambda: self.state == "watch" and self.page().count(": answers\n") == len(self.world.nodes))

    def stop(self):
        self.process.terminate()
        return self.process.wait(20)

    def page(self, path="/"):
        try:
            return Client(5).get("http://127.0.0.1:%d%s" % (self.config["port"], path)).body.decode()
        except Unreachable:
            return ""

    @property
    def state(self):
        return self.page().partition(":")[0]

    @property
    def log(self):
        return (self.folder / "log").read_text()

    @property
    def metrics(self):
        samples = [line.rsplit(" ", 1) for line in self.page("/metrics").splitlines() if not line.startswith("#")]
        return {name.removeprefix("horaedb_shard_keeper_"): float(value) for name, value in samples}

    def wait_for_count(self, action, result="done"):
        wait_for(lambda: self.metrics.get('%s_total{result="%s"}' % (action, result)))

    def wait_for_kill(self):
        """Act as root's unit."""
        wait_for(self.kill_file.exists)
        self.kill_file.unlink()
        self.world.hangs.discard("meta1")

    @property
    def settings(self):
        """Settings for calls in this process, with time limits for a busy machine."""
        return service.Settings.read(json.dumps({**self.config, "timeout": 5, "silence": 6}))

    def cure(self, target="name-meta2", since=0.0):
        return service.cure(self.settings, leader_watch.Order(leader_watch.CURE, "it hangs", target, since=since))


def count_requests(world, host, path):
    return sum((call.host, call.path) == (host, path) for call in world.calls)


def assert_protected(world):
    assert world.moves == [], world.moves
    world.nodes["db1"].stop()
    wait_for(lambda: world.moves == [MOVE])
