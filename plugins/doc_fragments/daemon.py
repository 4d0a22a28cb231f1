# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The options of the module `daemon`. In the module's own file they would be sent to the host with every execution."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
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
        description: Path of the copied binary on the host, which ends with C(.gz) if it is compressed. Set by the action plugin.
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
      secret:
        description: Whether the whole file is a secret. A diff then only shows that it changes.
        type: bool
        default: false
        version_added: 0.6.0
      code:
        description: Whether the file is source code. A diff shows one digest for all such files instead of their text.
        type: bool
        version_added: 0.6.0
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
        get ready, it isn't stopped, because there is no other generation to restore.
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
"""
