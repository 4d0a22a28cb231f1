"""Put secrets into every setting that accepts one, and search all places that must not contain them."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterable, Sequence
from typing import Any

from tests.support.traffic import post

PREFIX = "canary-"
# For searches on a host: this pattern doesn't match itself in the process list or the journal.
_PATTERN = "[c]anary-"
_SEARCHED = "searched to the end"
FOLDERS = ("/etc", "/opt", "/root", "/home", "/run", "/tmp", "/var")
# Container engines keep files with any mode in folders that only root can enter. The search as user nobody finds the files that other users can read there.
ENGINES = ("/var/lib/containers/", "/var/lib/docker/", "/var/lib/containerd/", "/run/containers/", "/run/containerd/", "/run/docker/", "/run/crun/", "/run/runc/")
UNITS = ("horaemeta", "horaedb", "horaedb-meta-proxy", "horaedb-shard-keeper")
NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups sh -c"
_LONGEST = 160

# Other secrets for the same settings as in the scenarios' molecule.yml, to change them: a diff must show the change but not the values.
CHANGED: dict[str, object] = {
    "horaedb_settings": {"limiter": {"write_block_list": ["key_secret=" + PREFIX + "new-in-the-file"]}},
    "horaedb_environment": {"HORAE_TEST_PASSWORD": PREFIX + "new-in-the-environment"},
    "horaemeta_environment": {"HORAE_TEST_PASSWORD": PREFIX + "new-in-the-environment"},
}


def leaks(location: str, text: str) -> list[str]:
    """Return a message for each line that contains a secret."""
    messages = []
    for line in text.splitlines():
        if PREFIX in line:
            start = max(0, line.index(PREFIX) - _LONGEST // 2)
            messages.append("%s: ...%s..." % (location, line[start : start + _LONGEST]))
    return messages


def leaks_on(host: Any, folders: Sequence[str] = FOLDERS, units: Sequence[str] = UNITS) -> list[str]:
    """Return the secrets on a host that users other than root and the service can read. `host` is a testinfra host with root access."""
    messages = leaks("the process list", host.check_output("ps axww -o args="))
    messages += leaks("systemctl show", host.check_output("systemctl show %s" % " ".join(units)))
    messages += leaks("the journal", host.check_output("journalctl --output=verbose --no-pager"))
    messages += ["%s can be read by anybody" % path for path in _as_nobody(host, "find %s -xdev -type f -readable -exec grep -l" % " ".join(folders))]
    messages += ["%s can be read by anybody" % path for path in _as_nobody(host, "find /proc -maxdepth 2 -name environ -readable -exec grep -l")]
    return messages + [sentence for line in _holders(host, folders) for sentence in _too_open(line)]


def leaks_in_etcd(address: str) -> list[str]:
    """Return the secrets in the cluster's etcd: record, lock, journal and HoraeMeta's own keys. Every snapshot contains them."""
    everything = base64.b64encode(b"\0").decode()
    answer: Any = post("http://%s:2379/v3/kv/range" % address, {"key": everything, "range_end": everything})
    pairs = [{part: base64.b64decode(pair.get(part, "")).decode(errors="replace") for part in ("key", "value")} for pair in answer["kvs"]]
    assert any("/ansible/horaedb.cluster/" in pair["key"] for pair in pairs), "etcd has no keys of the collection, so this proves nothing"
    return [leak for pair in pairs for leak in leaks("etcd", json.dumps(pair))]


def holders(host: Any, folders: Sequence[str] = FOLDERS) -> list[str]:
    """Return the files that contain a secret. If there are none, a search for leaks proves nothing."""
    return [line.split(" ", 2)[2] for line in _holders(host, folders)]


def _as_nobody(host: Any, search: str) -> Iterable[str]:
    lines = host.run("%s \"%s '%s' {} +; echo '%s'\"" % (NOBODY, search, _PATTERN, _SEARCHED)).stdout.splitlines()
    assert lines and lines[-1] == _SEARCHED, "the unprivileged search failed: %s" % lines
    return lines[:-1]


def _holders(host: Any, folders: Sequence[str]) -> list[str]:
    # Ignore the exit code: a file may disappear during the search, and there may be no match.
    command = "find %s -xdev -type f -exec grep -lZ '%s' {} + | xargs -0 -r stat -c '%%a %%U %%n'" % (" ".join(folders), _PATTERN)
    return [line for line in host.run(command).stdout.splitlines() if not line.split(" ", 2)[2].startswith(ENGINES)]


def _too_open(line: str) -> list[str]:
    mode, owner, path = line.split(" ", 2)
    return [] if int(mode, 8) & 0o137 == 0 and owner == "root" else ["%s holds a secret, and is %s's with mode %s" % (path, owner, mode)]
