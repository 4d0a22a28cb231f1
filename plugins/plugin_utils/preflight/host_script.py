# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The shell script that examines a host before anything is changed there. It needs only a POSIX shell, so it can report that Python is missing.

A shell command takes 10 ms per host, a module 200 ms. host_state.py reads the output.
"""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.firewall import places as firewall_places
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Node, Topology
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery.member_data import UNFINISHED
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import MARK
from ansible_collections.horaedb.cluster.plugins.module_utils.takeover import places as takeover_places
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.paths import unfit_character
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render import sizing
from ansible_collections.horaedb.cluster.plugins.plugin_utils.render.data_protection import was_used_command
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import TABLE, Change, values_of_keys

# `held` prints yes for the first path that contains a non-empty file or can't be read. Caches, traces, kept links and replaced data don't count.
# `runs` prints the settings of the running daemon, from its generation, which may differ from the one on disk. For a stopped daemon they come from its
# unit, if they lead to its data. Without data the daemon was never in use and everything may change. Only these keys leave the host; others may be secret.
#
# Starting a process takes as long as a hundred lines of shell, and a call to systemd as long as ten processes. So the shell reads files itself if it can,
# and calls systemd once. Older shells write here-documents to a disk, which may be full, so there are none. Results are in $value: `property UNIT PROPERTY`
# reads a property of a unit, `first FILE WORD` the rest of the first line that begins with the word.
_RUNS = """
[ -n "$shown" ] || shown=$(systemctl show --property=Id,MainPID,ActiveState horaemeta horaedb horaedb-shard-keeper horaedb-meta-proxy 2>/dev/null)
property() {
  unit='' value='' rest="$shown

"
  while [ -n "$rest" ]; do
    line=${rest%%%%"
"*}
    rest=${rest#*"
"}
    case $line in
      "Id=$1.service") unit=$1 ;;
      "$2="*) value=${line#*=} ;;
      '') [ -z "$unit" ] || return 0; value='' ;;
    esac
  done
}
first() {
  value=''
  [ -r "$1" ] || return 0
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in "$2"*) value=${line#"$2"}; return 0 ;; esac
  done <"$1"
}
held() {
  for path in "$@"; do
    found=$(find -H "$path" -mindepth 1 \\( -name cache -o -name sst_cache -o -name tracing -o -name .kept -o -name 'replaced-*' \\) -prune -o \\
      -type f -size +0 -print -quit 2>/dev/null) ||
      [ ! -d "$path" ] || found=unreadable
    [ -n "$found" ] && { echo yes; return; }
  done
  echo no
}
runs() {
  generation=''
  property "$1" MainPID
  [ "${value:-0}" = 0 ] || generation=$(tr 2>/dev/null '\\0' '\\n' <"/proc/$value/environ" | sed -n 's/^%(mark)s=//p')
  # The operator's own lines come after ours.
  first "/etc/systemd/system/$1.service" EnvironmentFile=
  folder=${value%%/*}
  # It isn't installed.
  [ -n "$folder" ] || return 0
  if [ -n "$generation" ]; then
    folder=${folder%%/*}/$generation
  elif grep -q '^data[-_]dir = ' "$folder/$1.toml" 2>/dev/null; then
    sed -n 's/^data[-_]dir = "\\(.*\\)"$/\\1/p' "$folder/$1.toml" | while read -r path; do held "$path"; done | grep -q yes || return 0
  else
    # Its data are elsewhere, and it has been ready with them.
    [ -L "${folder%%%%/generations/*}/current" ] || return 0
  fi
  [ -d "$folder" ] || return 0
  stat -c "runs $1 user=%%G" "$folder"
  echo "runs $1 install_dir=${folder%%/generations/*}"
  environment=$folder/environment unit=$folder/$1.service
  [ -r "$environment" ] || environment=/dev/null
  [ -r "$unit" ] || unit=/dev/null
  awk -v daemon="$1" '
    FNR == 1 { section = "" }
    sub(/^StandardOutput=append:/, "") { sub("/[^/]*$", ""); print "runs " daemon " log_dir=" $0; next }
    /^(%(environment)s)=/ { print "runs " daemon " " $0; next }
    # A list has a line for each of its values.
    list { sub(/^ +/, ""); list = list $0; if ($0 == "]") { print list; list = "" }; next }
    /^\\[/ { section = substr($0, 2, index($0, "]") - 2) "."; next }
    { key = section substr($0, 1, index($0, " = ") - 1) }
    key ~ /^(%(keys)s)$/ {
      line = "runs " daemon " " key "=" substr($0, index($0, " = ") + 3)
      if (line ~ /=\\[$/) list = line; else print line
    }' "$unit" "$environment" "$folder/$1.toml"
}
# The keeper and the proxy have no such file. Their units contain their directories.
beside() {
  property "$1" ActiveState
  [ "$value" = active ] || return 0
  echo "runs $1 active=yes"
  sed -nE "s|^EnvironmentFile=(.*)/generations/.*|runs $1 install_dir=\\1|p; s|^StandardOutput=append:(.*)/[^/]*$|runs $1 log_dir=\\1|p
    s|^ReadWritePaths=(.*)|runs $1 state_dir=\\1|p" "/etc/systemd/system/$1.service"
  first "/etc/systemd/system/$1.service" EnvironmentFile=
  [ ! -r "${value%%/*}/keeper.json" ] || echo "runs $1 nodes=$(sed -n '/^    "nodes"/,/}/p' "${value%%/*}/keeper.json" | tr -d ' \\n')"
  property "$1" MainPID
  config=$(tr 2>/dev/null '\\0' '\\n' <"/proc/$value/cmdline" | grep '/haproxy\\.cfg$') || return 0
  echo "runs $1 asks=$(sed -n 's/^ *server .* \\([^ ]*\\) check port .*/"\\1",/p' "$config" | tr -d '\\n')"
}
runs horaemeta
runs horaedb
beside horaedb-shard-keeper
beside horaedb-meta-proxy
"""
# Prints the words of HostState.access.
_ACCESS = """
access=''
[ ! -e /usr/sbin/ufw ] || ! grep -qsx ENABLED=yes /etc/ufw/ufw.conf || access="$access ufw"
[ ! -e /usr/sbin/firewalld ] || ! systemctl is-active --quiet firewalld || access="$access firewalld"
[ ! -e /sys/fs/selinux/enforce ] || access="$access selinux"
[ ! -e /opt/horaedb-https ] || access="$access https"
[ ! -e /opt/horaedb-node-exporter ] || access="$access exporter"
[ ! -e /opt/horaedb-backup ] || access="$access backup"
if [ -d %(FOLDER)s ]; then
  access="$access rules"
  ! %(NFT)s list table %(TABLE)s >/dev/null 2>&1 || access="$access table"
  first %(OWN_ADDRESSES)s ''
  admitted=admitted
  for address in $value; do grep -qswF "$address" /proc/net/fib_trie || admitted=''; done
  access="$access $admitted"
fi
echo "access=$access"
""" % vars(firewall_places)
_SCRIPT = """
# Whether etcd's files contain an assignment record, which each successful run writes, or a table other than the write-read test's.
used() {
  for path in "$@"; do
    set -- "$path/member/snap/db" "${path%%/etcd}"/wal/*.wal "$path"/member/wal/*.wal
    grep -zaqsE '/ansible/horaedb.cluster/.+/assignment' "$@" && { echo yes; return; }
    tables=$(grep -zaohsE '/table/[0-9]{20}' "$@" | tr '\\0' '\\n' | sort -u | wc -l)
    [ "$tables" = 0 ] || { [ "$tables" = 1 ] && grep -zaqsF %(test_table)s "$@"; } || { echo yes; return; }
  done
  echo no
}
# The start of etcd's log contains the member ID.
log_head() {
  for path in "$@"; do
    for log in "${path%%/etcd}"/wal/*.wal "$path"/member/wal/*.wal; do
      [ -f "$log" ] && { od -A n -v -t x1 -N 128 "$log" | tr -d ' \n'; return; }
    done
  done
}
echo "uid=$(id -u)"
echo "architecture=$(uname -m)"
echo "glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null)"
first /proc/meminfo MemTotal:
echo "memory=$value"
first /etc/machine-id ''
echo "machine=$value"
first /proc/sys/kernel/random/boot_id ''
echo "boot=$value"
set -- $(systemctl --version 2>/dev/null)
echo "systemd=$2"
echo "python=$(%(python)s -sESc 'import sys; print("%%d.%%d" %% sys.version_info[:2])' 2>/dev/null)"
holds=$(held %(member)s)
echo "member_holds=$holds"
[ "$holds" = no ] || echo "member_used=$(used %(member)s)"
echo "member_log=$(log_head %(member)s)"
echo "node_holds=$(held %(node)s)"
for path in %(member)s; do [ ! -e "${path%%/etcd}/%(restored)s" ] || echo restored=yes; done
# For each existing directory: its owner's name and UID, whether it has content, and its resolved path.
for path in %(directories)s; do
  [ -d "$path" ] || continue
  inside=''
  [ -e "$path/.horaedb-moving" ] || inside=$(find -L "$path" -mindepth 1 -maxdepth 1 %(not_ours)s -print -quit 2>/dev/null)
  echo "place $(stat -L -c '%%U %%u' "$path") ${inside:+filled} $(cd -P -- "$path" && pwd -P)=$path"
done
for path in %(links)s; do
  [ -L "$path" ] || continue
  [ -d "$path" ] && kind=directory || kind=missing
  echo "link $path $kind $(readlink -m -- "$path")"
done
for name in horaemeta horaedb; do
  [ ! -e "/etc/systemd/system/$name.service" ] || echo "installed $name"
  [ ! -e "%(takeover)s" ] || echo takeover=yes
done
"""

# Prints the reason why a missing package can't be installed. The download tests the package sources; its files are removed.
# A host that has just booted may hold dpkg's lock for its own updates. Ansible also waits 60 s for it.
_PACKAGES = """
apt_get() { LC_ALL=C apt-get -qq -o APT::Sandbox::User=root -o Dir::Cache="$folder" "$@"; }
fetch() { apt_get install --yes --download-only "$@"; }
try_package() {
  if command -v apt-get; then
    fetch -o DPkg::Lock::Timeout=60 "$1" ||
      { apt_get update -o Dir::State::Lists="$folder/lists" && fetch -o Dir::State::Lists="$folder/lists" "$1"; }
  elif command -v dnf; then
    LC_ALL=C dnf --quiet list "$1"
  fi
}
set -- %(packages)s
while [ $# -gt 0 ]; do
  if [ ! -e "$2" ]; then
    folder=$(mktemp -d)
    mkdir "$folder/lists"
    if ! output=$(try_package "$1" 2>&1 >/dev/null); then
      # An unreachable source or proxy is only a warning of the update, and the last error is then that the package is unknown.
      reason=$(echo "$output" | sed -n 's/.*\\(Could not connect to \\)/\\1/p' | head -n 1)
      echo "package $1 ${reason:-$(echo "$output" | sed -n 's/^E[a-z]*: //p' | tail -n 1)}"
    fi
    rm -rf "$folder"
  fi
  shift 2
done
"""

# The table of the write-read test. health/write_read_test.py is slow to import.
TEST_TABLE = "horaedb_cluster_smoke"

# Files that a new file system contains, and files that an interrupted copy, restore or move has left (module_utils/recovery).
_OURS = ("lost+found", ".new-data", ".held-data", "replaced-*", "restore", "restored")

# The settings that need more than a rolling restart, and the addresses at which other processes reach the daemons.
ROWS = tuple(row for daemon in TABLE for row in values_of_keys(daemon) if row.change is not Change.ROLLS)
_KEYS = (
    *(row.key for row in ROWS),
    *("initial-cluster", "http-port", "client-urls", "advertise-client-urls", "advertise-peer-urls"),
    *("server.http_port", "server.auth.enable", "cluster_deployment.etcd_client.server_addrs", "cluster_deployment.meta_client.meta_addr"),
    *("analytic.%s.%s" % (table, key) for table in ("wal", "storage.object_store") for key in ("type", "data_dir")),
    *("analytic.storage.object_store.%s" % key for key in ("endpoint", "bucket", "prefix")),
    "analytic.wal.kafka.client.boost_brokers",
)


def script(
    python: str,
    member_paths: Sequence[str],
    node_paths: Sequence[str],
    directories: Sequence[str] = (),
    packages: Sequence[Tuple[str, str]] = (),
    links: Sequence[str] = (),
) -> str:
    """Return the shell script to run as root on the host.

    `packages` have to be installed or available, each with a path that it provides. `links`: directories that may be links.
    """
    parameters = {
        "python": shlex.quote(python),
        "member": shlex.join(member_paths),
        "node": shlex.join(node_paths),
        "directories": shlex.join(directories),
        "links": shlex.join(links),
        "not_ours": " ".join("! -name '%s'" % name for name in _OURS),
        "restored": UNFINISHED,
        "test_table": TEST_TABLE,
        "takeover": "%s/$name/%s" % (takeover_places.FOLDER, takeover_places.UNFINISHED),
    }
    try_packages = _PACKAGES % {"packages": shlex.join(word for package in packages for word in package)} if packages else ""
    return "shown=''" + runs_script() + _SCRIPT % parameters + try_packages


def folders_script(topology: Topology, host: str) -> str:
    """Return the part that prints the daemons' missing data folders. host_state.missing_folders_of() reads its output."""
    return "".join(
        "[ -d %s ] || { %s && used=yes || used=no; echo absent $used %s; }\n" % (folder, was_used_command(daemon, root, folder), folder)
        for daemon, process in (("horaemeta", topology.member(host)), ("horaedb", topology.node(host)))
        if process
        for root in [process.directories[daemon + "_install_dir"]]
        for folder in process.data_folders
        if not unfit_character(root + folder)
    )


def sizing_script(node: Node) -> str:
    """Return the part that prints HostState.sized_for."""
    path = shlex.quote(node.directories["horaedb_install_dir"] + "/current/horaedb.toml")
    return '[ ! -e %s ] || { first %s %s; echo "sized_for=${value:-0}"; }\n' % (path, path, shlex.quote(sizing.COMMENT))


def runs_script() -> str:
    """Return the part that prints the settings of the running daemons and the firewalls. host_state.runs_of() and access_of() read its output."""
    keys, environment = "|".join(_KEYS).replace(".", r"\."), "|".join(row.environment for row in ROWS if row.environment)
    return _RUNS % {"mark": MARK, "keys": keys, "environment": environment} + _ACCESS
