# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Install or remove the SELinux module that the cluster needs on a host.

The boolean haproxy_connect_any isn't enough. The units have NoNewPrivileges, so RHEL 9's policy leaves haproxy in systemd's domain, which may not connect to
the members. The daemons themselves are unconfined services, if systemd may read their programs and logs.
"""

from __future__ import annotations

import posixpath
import re
from typing import Any, Dict, List, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed

MODULE = "horaedb_cluster"
# semodule names a module after its file.
SOURCE = "/etc/selinux/%s.cil" % MODULE
# A copy of the source, written after the relabelling.
APPLIED = SOURCE + ".applied"
# Debian's policy has no domain for haproxy.
PROXY_RULES = """\
(optional horaedb_cluster_haproxy
    (allow init_t haproxy_t (process2 (nnp_transition nosuid_transition)))
    (allow haproxy_t node_t (tcp_socket (node_bind)))
    (allow haproxy_t port_type (tcp_socket (name_bind name_connect))))
"""
# End of a variable's name, the directory below which the policy already has the right type, and that type.
LABELS = (("_install_dir", "/opt/", "usr_t"), ("_log_dir", "/var/log/", "var_log_t"))
# Seconds. semodule compiles the whole policy.
LIMIT = 300


def configure_selinux(context: Context, remove: bool = False) -> Dict[str, Any]:
    labels = wanted_labels(context)
    text = "" if remove else source(labels, context.topology.node(context.host) is not None)
    is_installed = MODULE in _run(context, "semodule", "--list-modules").split()
    applied = (context.machine.read(APPLIED) or b"").decode(errors="replace")
    if applied == text and is_installed == bool(text):
        return {}
    context.changed = True
    if context.may_change():
        if text:
            context.machine.write(SOURCE, text.encode(), 0o644, "root")
            _run(context, "semodule", "--install", SOURCE)
        elif is_installed:
            _run(context, "semodule", "--remove", MODULE)
        if labels:
            # -i: the directories don't exist before the first deployment. They get their labels when they are created.
            _run(context, "restorecon", "-R", "-i", *labels)
        if text:
            context.machine.write(APPLIED, text.encode(), 0o644, "root")
        else:
            context.machine.remove(SOURCE)
            context.machine.remove(APPLIED)
    return {"diff": {"before_header": SOURCE, "after_header": SOURCE, "before": applied, "after": text}}


def wanted_labels(context: Context) -> Dict[str, str]:
    """Return the type of each directory for programs or logs outside of the usual places."""
    daemons = (context.topology.member(context.host), context.topology.node(context.host))
    directories = {name: posixpath.normpath(path) for daemon in daemons if daemon for name, path in daemon.directories.items()}
    return {path: label for name, path in directories.items() for ending, usual, label in LABELS if name.endswith(ending) and not path.startswith(usual)}


def source(labels: Mapping[str, str], has_proxy: bool) -> str:
    """Return the module in SELinux's language CIL; an empty text if the host needs none."""
    lines: List[str] = [PROXY_RULES] if has_proxy else []
    for path, label in sorted(labels.items()):
        pattern = re.sub(r"[.+]", r"[\g<0>]", path)
        lines.append('(filecon "%s(/.*)?" any (system_u object_r %s ((s0) (s0))))\n' % (pattern, label))
    return "".join(lines)


def _run(context: Context, *command: str) -> str:
    result = context.machine.run(command, limit=LIMIT)
    if result.rc != 0:
        raise ProcedureFailed(
            "`%s` failed with exit status %d: %s. SELinux's tools are in the package policycoreutils." % (" ".join(command), result.rc, result.output)
        )
    return result.out
