#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: daemon
short_description: Installs, starts, restarts or removes one daemon in one transaction
version_added: 0.1.0
description:
  - Compares the daemon on this host with its complete desired state (binary, configuration, environment, unit, readiness) and applies the
    difference. If the module fails, the previous state is restored.
  - Binary, configuration, environment and unit form a generation, named by a digest of their contents. A new generation is staged beside the
    current one, tested on the host (the binary prints its version, systemd accepts the unit, the O(checks) succeed), and activated by
    replacing the unit file. The previous generation is kept.
  - O(state=started) never restarts a running process. It only stages the new generation and returns RV(stale=true).
    O(state=restarted) activates it, one host at a time if the play has C(serial=1).
  - If the service isn't ready after the switch, the previous generation is restored, and the message contains the panics and errors
    from the service's log, each once, with their cause.
  - The next run completes an interrupted run. A lock on the host prevents concurrent runs.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.daemon
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  platform:
    platforms: linux
    support: full
  idempotent:
    description: Nothing changes if the daemon is already in the desired state.
    support: full
notes:
  - Requires systemd on the host, and root privileges.
  - Runs at most twice per host, and only once if nothing has to change.
seealso:
  - module: horaedb.cluster.config_check
  - module: horaedb.cluster.cluster_ready
"""

EXAMPLES = r"""
- name: Install and start HoraeMeta
  horaedb.cluster.daemon:
    name: horaemeta
    root: /opt/horaemeta
    user: horaemeta
    group: horaemeta
    binary:
      name: horaemeta-server
      src: horaemeta-server
      version_command: [--version]
    configs:
      - name: horaemeta.toml
        content: "{{ horaemeta_toml }}"
    unit: |
      [Unit]
      Description=HoraeMeta
      [Service]
      User=horaemeta
      Environment=HORAE_GENERATION=@generation@
      EnvironmentFile=@dir@/environment
      ExecStart=@dir@/horaemeta-server --config @dir@/horaemeta.toml
      StandardOutput=append:/var/log/horaemeta/horaemeta.log
      Restart=always
      [Install]
      WantedBy=multi-user.target
    files:
      - path: /etc/sysusers.d/horaemeta.conf
        content: "u horaemeta - \"HoraeMeta\" /var/lib/horaemeta\n"
        apply: sysusers
    ports: [8080, 2379, 2380]
    ready:
      kind: http
      url: http://192.0.2.11:2379/health
    log: /var/log/horaemeta/horaemeta.log

- name: Activate a staged generation, one host at a time (the play has serial 1)
  horaedb.cluster.daemon:
    state: restarted
    name: haproxy-example
    root: /opt/haproxy-example
    user: haproxy
    group: haproxy
    executable: /usr/sbin/haproxy
    packages: [{name: haproxy, provides: /usr/sbin/haproxy}]
    configs:
      - name: haproxy.cfg
        content: "{{ lookup('ansible.builtin.template', 'haproxy.cfg.j2') }}"
    checks: [[/usr/sbin/haproxy, -c, -f, "@dir@/haproxy.cfg"]]
    unit: "{{ lookup('ansible.builtin.template', 'haproxy.service.j2') }}"

- name: Remove HoraeMeta but keep its data
  horaedb.cluster.daemon:
    state: absent
    name: horaemeta
    root: /opt/horaemeta
"""

RETURN = r"""
kind:
  description: The kind of failure, for programs. C(msg) has the text. One of V(daemon.refused) and V(daemon.rolled_back).
  returned: failure
  type: str
generation:
  description: Name of the desired generation, a digest. V(null) for O(state=stopped) and O(state=absent).
  type: str
  returned: always
running:
  description: Generation of the running process. V(null) if there is no process, V(unknown) if another unit started it.
  type: str
  returned: always
current:
  description: Generation that was ready last.
  type: str
  returned: always
previous:
  description: Generation before RV(current).
  type: str
  returned: always
staged:
  description: Generation that the next restart activates.
  type: str
  returned: always
differs:
  description: The parts in which RV(current) differs from the desired generation, V(program) and V(configuration). The unit counts as configuration.
  returned: success
  type: list
  elements: str
  version_added: 0.6.0
damaged:
  description: Whether a file or the image of the desired generation is missing or was changed on the host. Only true in check mode.
  returned: success
  type: bool
  version_added: 0.6.0
stale:
  description: Whether the running process needs a restart to reach the desired state.
  type: bool
  returned: always
started:
  description: Whether this run started the service.
  type: bool
  returned: always
restarted:
  description: Whether this run restarted the process.
  type: bool
  returned: always
rolled_back:
  description: After a failure, whether the previous generation is restored and ready. V(null) if there was nothing to roll back.
  type: bool
  returned: always
version:
  description: Version that the binary reports.
  type: str
  returned: always
before:
  description: C(generation) and C(version) that were in use before this run. Empty if there were none.
  type: dict
  returned: always
after:
  description: C(generation) and C(version) that are in use now.
  type: dict
  returned: always
kept:
  description: Directories of O(root) and O(links) that weren't removed, because they contain other files or existed before.
  type: list
  elements: str
  returned: with O(state=absent), except in check mode
  version_added: 0.6.0
steps:
  description: The steps that were taken, or in check mode would be taken, as texts.
  type: list
  elements: str
  returned: always
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of
from ansible_collections.horaedb.cluster.plugins.module_utils.service import lock, options, run, spec
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import TargetHost


def main() -> None:
    required = ("user", "group", "unit")
    module = AnsibleModule(
        argument_spec=options.argument_spec(),
        supports_check_mode=True,
        required_if=[("state", state, required) for state in ("staged", "started", "restarted")],
    )
    result = {}
    try:
        result = locked_run(module)
    except spec.Refused as refused:
        result.update(result_of(refused), failed=True)
    except OSError as error:
        location = error.filename or "the host"
        result.update(failed=True, msg="%s: %s. The previous version is still in place. Run the same command again." % (location, error.strerror))
    # Ansible's default result contains every option, including the configurations.
    result["invocation"] = {}
    if result.get("failed"):
        module.fail_json(**result)
    module.exit_json(**result)


def locked_run(module: AnsibleModule) -> dict:
    if os.geteuid() != 0:
        raise spec.Refused("the daemon can only be managed by root: set become to true for this host.")
    params = module.params
    lock_path = spec.Layout(params["name"], spec.root_of(params)).lock
    create = not module.check_mode and params["state"] not in ("stopped", "absent")
    with lock.locked(lock_path, params["lock_timeout"], create=create, trace=not module.check_mode):
        return run.run(TargetHost(module), params, module.check_mode, module._diff)


if __name__ == "__main__":
    main()
