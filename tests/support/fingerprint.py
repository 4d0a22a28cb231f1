"""Take a fingerprint of a host, to prove that nothing on it was changed."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor

from testinfra.host import Host

FOLDERS = ("/etc", "/opt", "/var/lib", "/usr/local")
# Files that running daemons and read-only modules write: data, metrics, and the owner of the lock.
CHANGING_PATHS = ("/var/lib/horaemeta", "/var/lib/horaedb", "/var/lib/horaedb-shard-keeper", "*/.lock")

# Services are listed with their main process, so that a restart is visible. Folders are listed without their time,
# because creating and deleting a file in a folder changes nothing else.
_SCRIPT = """
set -eu
{find} -type d -printf 'folder %p %m %u:%g\\n'
{find} -type l -printf 'link %p %u:%g -> %l\\n'
{find} -type f -printf 'file %p %m %u:%g %s %T@\\n'
{find} -type f -exec sha256sum {{}} + | sed 's/^/digest /'
getent passwd | sed 's/^/user /'
getent group | sed 's/^/group /'
services=$(systemctl list-units --type=service --state=running --plain --no-legend | cut -d ' ' -f 1)
for service in $services; do echo "service $service $(systemctl show --value --property=MainPID "$service")"; done
ss -Hltn | awk '{{ print "port " $4 }}'
"""

Fingerprint = Mapping[str, frozenset[str]]


def take(hosts: Mapping[str, Host], without: Iterable[str] = ()) -> Fingerprint:
    """Return for each inventory host one line per file, user, group, running service and listening port."""
    script = _script(without)
    with ThreadPoolExecutor(len(hosts)) as pool:
        outputs = pool.map(lambda host: host.check_output(script), hosts.values())
        return {name: frozenset(output.splitlines()) for name, output in zip(hosts, outputs, strict=True)}


def differences(before: Fingerprint, after: Fingerprint) -> list[str]:
    """Return the removed and added lines of all hosts; empty if nothing was changed."""
    changed_lines = []
    for host in before:
        changed_lines += ["%s: - %s" % (host, line) for line in sorted(before[host] - after[host])]
        changed_lines += ["%s: + %s" % (host, line) for line in sorted(after[host] - before[host])]
    return changed_lines


def _script(without: Iterable[str]) -> str:
    pruned = "".join(" -path %s -prune -o" % shlex.quote(path) for path in without)
    return _SCRIPT.format(find="find %s%s" % (" ".join(FOLDERS), pruned))
