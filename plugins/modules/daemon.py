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
options:
  name:
    description: Name of the unit, without C(.service).
    type: str
    required: true
  root:
    description: Directory for the generations of this daemon. Other daemons can't share it.
    type: path
    required: true
  user:
    description: User that the unit runs as. The binary is also tested as this user, if the user exists.
    type: str
  group:
    description: Group that may read the configuration and run the binary. All files belong to root.
    type: str
  binary:
    description: Executable that is installed with the generation. Set exactly one of this option, O(executable) and O(image).
    type: dict
    suboptions:
      name:
        description: Name of the file in the generation.
        type: str
        required: true
      src:
        description:
          - A path on the controller, resolved relative to the current directory first, then like the C(src) of M(ansible.builtin.copy).
          - Or a URL (http, https or file), or an image (C(docker://registry/name:tag@sha256:digest), C(oci-archive:/path) or
            C(docker-archive:/path)). The controller downloads it once, and only if a host lacks the binary or its digest isn't known.
          - Or a list of these. The first one that is available is used.
          - The variables C(horaedb_cluster_registry_username), C(horaedb_cluster_registry_password), C(horaedb_cluster_registry_tls_verify) and
            C(horaedb_cluster_image_architecture) configure the access to registries.
        type: raw
      checksum:
        description:
          - C(sha256:) followed by the digest of the binary in hex. Always verified if set.
          - Required for a URL, unless the variable C(horaedb_cluster_unchecked_downloads) is true.
        type: str
      image_path:
        description: Path of the binary in an image. The default is C(/usr/bin/) and the name.
        type: str
      hint:
        description: Where these options are set, such as the names of variables. It ends the message if the binary isn't available.
        type: str
      version_command:
        description: Arguments that make the binary print its version, as a test on the host before the binary is used. If empty, the binary isn't tested.
        type: list
        elements: str
        default: []
      path:
        description: Path of the copied binary on the host. Set by the action plugin.
        type: path
      size:
        description: Size of the binary in bytes. Set by the action plugin.
        type: int
  image:
    description:
      - Image that a container engine on the host runs, instead of O(binary) and O(executable). O(unit) calls the engine and refers to the image as C(@image@).
      - It is pulled and tested before the switch, belongs to the generation, and is removed with the last generation that uses it.
    type: dict
    suboptions:
      engine:
        description: The engine. It is installed from the distribution if it is missing.
        type: str
        choices: [podman, docker]
        required: true
      src:
        description:
          - C(docker://registry/name:tag@sha256:<digest>), pulled by the engine of the host. The digest is required.
          - Or C(docker-archive:/path) or C(oci-archive:/path), a file on the controller, which is copied to hosts that lack its image.
        type: str
      checksum:
        description: C(sha256:) followed by the digest of the archive in hex. Verified if set.
        type: str
      program:
        description: Absolute path of the executable in the image.
        type: str
        required: true
      version_command:
        description: Arguments that make the program print its version, as a test on the host before the image is used. If empty, the image isn't tested.
        type: list
        elements: str
        default: []
      username:
        description: User name for the registry.
        type: str
        default: ''
      password:
        description: Password for the registry. It is stored in a file that only root can read, and only while the image is being pulled.
        type: str
        default: ''
      tls_verify:
        description: Whether podman requires a valid certificate from the registry. For docker, configure this in C(daemon.json) on the host.
        type: bool
        default: true
      hint:
        description: Where these options are set, such as the names of variables. It ends the message if the image isn't available.
        type: str
      reference:
        description: Image reference for the engine, pinned by a digest. Set by the action plugin.
        type: str
      archive:
        description: Whether the image comes from an archive. Set by the action plugin.
        type: bool
        default: false
      path:
        description: Path of the copied archive on the host. Set by the action plugin.
        type: path
      size:
        description: Size of the archive in bytes. Set by the action plugin.
        type: int
  product:
    description: Name that the program's version output must contain, in upper or lower case. Other programs are refused. If empty, any program is accepted.
    type: str
    default: ''
    version_added: 0.6.0
  executable:
    description: Executable of a distribution package. It is run from its own path.
    type: path
  packages:
    description: Distribution packages that are installed if their files are missing.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the package.
        type: str
        required: true
      provides:
        description: Path of a file of the package. If it exists, the package counts as installed.
        type: path
        required: true
      unused_service:
        description: Service of the package that isn't needed. It is disabled and stopped after the installation.
        type: str
        version_added: 0.6.0
  configs:
    description: Configuration files of the generation, mode 0640. Secrets in them are masked in all output.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Plain name of the file.
        type: str
        required: true
      content:
        description: Content of the file.
        type: str
        required: true
  environment:
    description: Environment variables, written to the file C(environment) of the generation. Load it in the unit with C(EnvironmentFile=@dir@/environment).
    type: dict
    default: {}
  unit:
    description:
      - Text of the unit. C(@dir@) stands for the directory of the generation, C(@generation@) for its name.
      - It must contain the line C(Environment=HORAE_GENERATION=@generation@).
    type: str
  checks:
    description: Commands, each a list of words, that must succeed on a new generation before it is used. C(@dir@) stands for its directory.
    type: list
    elements: list
    default: []
  files:
    description: Files outside of the generation. Changes to them don't require a restart.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Absolute path.
        type: path
        required: true
      content:
        description: Content of the file.
        type: str
        required: true
      mode:
        description: Mode in octal digits.
        type: str
        default: '0644'
      apply:
        description: Run systemd-sysusers or systemd-tmpfiles on the file after it has been written.
        type: str
        choices: [none, sysusers, tmpfiles]
        default: none
  links:
    description: Symbolic links for convenience. C(@current@) in the target stands for the link to the current generation.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Absolute path of the link.
        type: path
        required: true
      target:
        description: Target of the link.
        type: str
        required: true
  state:
    description:
      - V(staged) installs and tests the generation, and leaves the service as it is.
      - V(started) installs or stages the generation, and starts the service if it isn't running. It never restarts a running process.
      - V(restarted) restarts the process if it doesn't run the desired generation.
      - V(rerun) restarts the process with its current files and ignores the desired and the staged generation. It is for emergencies. If the process doesn't
        get ready, systemd keeps restarting it, because there is no other generation to restore.
      - V(stopped) stops the service and changes nothing else. With O(at_boot=false) it also disables the start at boot.
      - V(absent) stops and disables the service and removes its unit, O(files), O(links) and O(root). Data, logs and the user stay.
    type: str
    choices: [staged, started, restarted, rerun, stopped, absent]
    default: started
  force:
    description: With O(state=restarted), restart the process even if it already runs the desired generation.
    type: bool
    default: false
  downgrade:
    description:
      - Whether to accept a binary that reports a lower version than the current one. The older version may not be able to read the data.
    type: bool
    default: false
  ready:
    description:
      - Condition for the service to be ready. C(kind) is C(http) with C(url), C(tcp) with C(host) and C(port), or one of C(member), C(node) and
        C(node_shards) with C(topology) and C(host). C(node_shards) also requires C(expect), the numbers of the node's shards.
      - If not set, a process that keeps running for a moment counts as ready.
    type: dict
  start_after:
    description:
      - Condition for starting the service, for a daemon that exits if a service that it depends on is missing. Everything else is done before that. After
        O(ready_timeout) the service is started in any case, so that it is running when the other service returns.
      - C(kind) is one of the values for O(ready), or C(leader) with C(topology), which waits until HoraeMeta has a leader that this host can reach.
    type: dict
    version_added: 0.6.0
  protection:
    description:
      - Protects the shards of a data node. In a static cluster with several members the module moves HoraeMeta's leadership, because a leader forgets the
        shards of a node that has sent no heartbeat for 10 s. A new leader doesn't, as long as it has never received a heartbeat from that node.
      - With O(state=stopped) the leadership is moved once, as soon as the node is silent, and the module waits for the new leader. It also revokes the node's
        shard locks, in every topology, so that the next owner of its shards doesn't have to wait for them.
      - Before a running node is restarted, the module waits until all of its shard locks have been renewed, for half of their TTL at most and never more than
        15 s. HoraeDB panics if it takes back a lock that is about to expire.
      - With O(state=restarted) and O(state=started) the leadership is moved if the node is silent for O(protection.silent_after).
    type: dict
    version_added: 0.5.0
    suboptions:
      topology:
        description: The cluster model, RV(horaedb.cluster.topology_check#module:topology).
        type: dict
        required: true
      host:
        description: Inventory name of the data node's host.
        type: str
        required: true
      silent_after:
        description: Seconds since the stop after which the leadership is moved if the node is still silent. If not set, it is never moved.
        type: float
      in_step:
        description:
          - Stop the node 3.5 s before the next tick of HoraeMeta's scheduler, which limits the node's outage. If the time of the tick isn't
            known, the leadership is moved first.
        type: bool
        default: false
  ready_timeout:
    description: Seconds until the service must be ready.
    type: float
    default: 60
  rollback_timeout:
    description: Seconds until the previous generation must be ready again after a rollback.
    type: float
    default: 90
  crashes:
    description: Stop waiting after this number of crashes without being ready. V(0) always waits for O(ready_timeout).
    type: int
    default: 3
  ports:
    description: Ports that the daemon will listen on. The module fails before a start if another process uses one of them.
    type: list
    elements: int
    default: []
  bind:
    description: Address that the daemon listens on.
    type: str
    default: 0.0.0.0
  space:
    description: Bytes that must be free on the filesystems of O(root) (in addition to the size of the binary) and of O(paths).
    type: int
    default: 268435456
  paths:
    description: Directories for data and logs, whose filesystems are checked for O(space) before a start.
    type: list
    elements: path
    default: []
  at_boot:
    description: With O(state=stopped), whether the service starts at the next boot. V(started) and V(restarted) enable it again.
    type: bool
    default: true
    version_added: 0.4.0
  min_age:
    description: Minimum age of the running process in seconds before O(state=restarted) or O(state=stopped) stops it. The module waits until then.
    type: float
    default: 0
  keep:
    description: Number of generations to keep, in addition to the current, the staged and the previous one.
    type: int
    default: 3
  log:
    description:
      - Log file of the daemon. If the service doesn't get ready, the message contains the panics and errors since the start, without stack traces,
        configuration and repetitions. Without a log file it contains the last lines of the journal.
    type: path
  lines:
    description: Maximum number of log lines in the message.
    type: int
    default: 20
  secrets:
    description: Values that are masked in all output. The values of keys with secret names (password, token, key_secret and so on) are always masked.
    type: list
    elements: str
    default: []
  lock_timeout:
    description: Seconds to wait for another run on the same daemon.
    type: float
    default: 300
extends_documentation_fragment:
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
from ansible_collections.horaedb.cluster.plugins.module_utils.service import lock as service_lock
from ansible_collections.horaedb.cluster.plugins.module_utils.service import (
    options,
    run,
    spec,
)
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
        where = error.filename or "the host"
        result.update(failed=True, msg="%s: %s. The previous version is still in place. Run the same command again." % (where, error.strerror))
    # Ansible's default result contains every option, including the configurations.
    result["invocation"] = {}
    if result.get("failed"):
        module.fail_json(**result)
    module.exit_json(**result)


def locked_run(module: AnsibleModule) -> dict:
    if os.geteuid() != 0:
        raise spec.Refused("the daemon can only be managed by root: set become to true for this host.")
    params = module.params
    lock = spec.Layout(params["name"], spec.root_of(params)).lock
    create = not module.check_mode and params["state"] not in ("stopped", "absent")
    with service_lock.locked(lock, params["lock_timeout"], create=create, trace=not module.check_mode):
        return run.run(TargetHost(module), params, module.check_mode, module._diff)


if __name__ == "__main__":
    main()
