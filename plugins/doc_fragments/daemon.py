# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The options of the module `daemon`. In the module's own file they would be sent to the host with every execution."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  name: {description: "Name of the unit, without C(.service).", type: str, required: true}
  root: {description: Directory for the generations of this daemon., type: path, required: true}
  user: {description: User that the unit runs as., type: str}
  group: {description: Group that may read the configuration and run the binary., type: str}
  binary:
    description: Program of the generation. Set exactly one of this option, O(executable) and O(image).
    type: dict
    suboptions:
      name: {description: Name of the file in the generation., type: str, required: true}
      src: {description: "A path on the controller, a URL, an image, or a list of alternatives. See docs/programs.md.", type: raw}
      checksum: {description: "C(sha256:) and the digest. Required for a URL, unless C(horaedb_cluster_unchecked_downloads) is true.", type: str}
      image_path: {description: Path in an image. The default is C(/usr/bin/) and the name., type: str}
      hint: {description: The variables to name in an error message., type: str}
      version_command: {description: "Arguments that print the version. If empty, nothing is tested.", type: list, elements: str, default: []}
      path: {description: Set by the action plugin., type: path}
      size: {description: Set by the action plugin., type: int}
  image:
    description: Image for a container engine on the host. O(unit) refers to it as C(@image@).
    type: dict
    suboptions:
      engine: {description: The engine., type: str, choices: [podman, docker], required: true}
      src: {description: "C(docker://) with a digest, or C(docker-archive:) or C(oci-archive:) with a path on the controller.", type: str}
      checksum: {description: C(sha256:) followed by the digest of the archive in hex., type: str}
      program: {description: Absolute path of the executable in the image., type: str, required: true}
      version_command: {description: "Arguments that print the version. If empty, nothing is tested.", type: list, elements: str, default: []}
      username: {description: User name for the registry., type: str, default: ""}
      password: {description: Password for the registry. It is on the host only during the pull., type: str, default: ""}
      tls_verify: {description: Whether podman verifies the registry's certificate. Docker reads C(daemon.json)., type: bool, default: true}
      hint: {description: The variables to name in an error message., type: str}
      reference: {description: Set by the action plugin., type: str}
      archive: {description: Set by the action plugin., type: bool, default: false}
      path: {description: Set by the action plugin., type: path}
      size: {description: Set by the action plugin., type: int}
  product: {description: Name that the program's version output must contain., type: str, default: ""}
  executable: {description: Executable of a distribution package., type: path}
  packages:
    description: Distribution packages that are installed if their files are missing.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the package., type: str, required: true}
      provides: {description: A file that shows that the package is installed., type: path, required: true}
      unused_service: {description: Service of the package to disable and stop., type: str}
  configs:
    description: Configuration files of the generation, mode 0640.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Plain name of the file., type: str, required: true}
      content: {description: Content of the file., type: str, required: true}
      secret: {description: Whether the whole file is a secret., type: bool, default: false}
      code: {description: Whether a diff shows a digest instead of the text., type: bool}
      base64: {description: Whether the content is a binary file in Base64., type: bool}
  environment: {description: Variables for the file C(@dir@/environment)., type: dict, default: {}}
  unit: {description: "Text of the unit, with C(Environment=HORAE_GENERATION=@generation@). C(@dir@) is the generation's directory.", type: str}
  checks: {description: Commands that must succeed on a new generation., type: list, elements: list, default: []}
  files:
    description: Files outside of the generation. A change needs no restart.
    type: list
    elements: dict
    default: []
    suboptions:
      path: {description: Absolute path., type: path, required: true}
      content: {description: Content of the file., type: str, required: true}
      mode: {description: Mode in octal digits., type: str, default: "0644"}
      apply: {description: The systemd tool to run on the file., type: str, choices: [none, sysusers, tmpfiles], default: none}
  links:
    description: Symbolic links. C(@current@) in a target is the current generation.
    type: list
    elements: dict
    default: []
    suboptions:
      path: {description: Absolute path of the link., type: path, required: true}
      target: {description: Target of the link., type: str, required: true}
  state:
    description:
      - V(staged) installs and tests the generation. V(started) also starts a stopped service. V(restarted) also restarts a process of another generation.
      - V(attached) is like V(restarted), but doesn't wait for the process. It is for a unit that only runs while another unit does.
      - V(rerun) restarts the process with its current files, without a rollback. V(absent) removes everything except data, logs and the user.
    type: str
    choices: [staged, started, restarted, attached, rerun, stopped, absent]
    default: started
  force: {description: "With O(state=restarted), restart the process even if it already runs the desired generation.", type: bool, default: false}
  downgrade: {description: "Accept a lower version, which may not be able to read the data.", type: bool, default: false}
  ready: {description: "Condition of the C(kind) C(http), C(tcp), C(member), C(node) or C(node_shards). By default the process must keep running.", type: dict}
  start_after: {description: "Condition for the start, as in O(ready) or C(leader). After O(ready_timeout) the service starts anyway.", type: dict}
  protection:
    description: Protects the shards of a data node, see C(plugins/module_utils/leadership/restart.py).
    type: dict
    suboptions:
      topology: {description: The cluster model., type: dict, required: true}
      host: {description: Inventory name of the data node's host., type: str, required: true}
      silent_after: {description: Seconds after the stop until the leadership is moved. By default it isn't moved., type: float}
      in_step: {description: "Deprecated and without effect, because the shards are opened on request.", type: bool}
  ready_timeout: {description: Seconds until the service must be ready., type: float, default: 60}
  rollback_timeout: {description: Seconds until the previous generation must be ready again after a rollback., type: float, default: 90}
  crashes: {description: Stop waiting after this number of crashes. V(0) waits for O(ready_timeout)., type: int, default: 3}
  ports: {description: Ports that the daemon will listen on., type: list, elements: int, default: []}
  bind: {description: Address that the daemon listens on., type: str, default: "0.0.0.0"}
  space: {description: Bytes that must stay free in O(root) and O(paths)., type: int, default: 268435456}
  paths: {description: Directories for data and logs., type: list, elements: path, default: []}
  at_boot: {description: "With O(state=stopped), whether the service starts at the next boot.", type: bool, default: true}
  min_age: {description: Seconds that the process must have run before it is stopped., type: float, default: 0}
  keep: {description: "Number of generations to keep, in addition to the current, the staged and the previous one.", type: int, default: 3}
  log: {description: Log file for error messages. The default is the journal., type: path}
  lines: {description: Maximum number of log lines in the message., type: int, default: 20}
  secrets: {description: Further values to mask in all output., type: list, elements: str, default: []}
  lock_timeout: {description: Seconds to wait for another run on the same daemon., type: float, default: 300}
"""
