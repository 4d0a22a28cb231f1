#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: meta_restore
short_description: Restores HoraeMeta's metadata on one member
version_added: 0.6.0
description:
  - For a cluster that has permanently lost its quorum or all of its metadata. Restore all members from the same source.
  - Requires C(etcdctl) or C(etcdutl) on the host. Debian's package etcd-client contains C(etcdctl).
  - The playbook C(horaedb.cluster.restore) performs the whole restore and verifies the result. It refuses while there is a quorum.
author:
  - the horaedb.cluster authors (@horaedb)
extends_documentation_fragment:
  - horaedb.cluster.cluster
  - horaedb.cluster.attributes
options:
  host:
    description: Inventory host of the member. The task must run on this host.
    type: str
    required: true
  state:
    description:
      - V(listed) lists the sources on this host and changes nothing.
      - V(staged) prepares the new directories beside those in use. It refuses a source that is damaged or belongs to another cluster.
      - V(restored) stops HoraeMeta and replaces its directories. It doesn't start HoraeMeta, because all members must be started together.
      - V(emptied) stops HoraeMeta and moves its directories away, for a member that joins again (M(horaedb.cluster.etcd_member)).
      - V(renumbered) advances the table ids after the members run again. The source doesn't contain later tables, and data nodes find rows by the table id, so
        a new table must not get the id of a later one. Effective once for each restore.
      - V(ended) marks the restore as complete, after all data nodes and HoraeMeta have the same tables (M(horaedb.cluster.lost_tables)).
    type: str
    choices: [listed, staged, restored, emptied, renumbered, ended]
    required: true
  snapshot_dir:
    description: Directory with the snapshots for O(state=listed).
    type: path
  source:
    description: With O(state=staged), a snapshot or a member's database on this host.
    type: path
  time:
    description: Start time of the restore. Pass the same text to all members, and never reuse one. It keeps members with older data out of the cluster.
    type: str
  user:
    description: The user that runs HoraeMeta and owns its data.
    type: str
    default: horaemeta
  etcdctl:
    description: Name or path of C(etcdctl) or C(etcdutl).
    type: str
    default: etcdctl
attributes:
  check_mode:
    description: Only O(state=listed) does anything.
    support: full
  idempotent:
    description: Each execution restores again.
    support: none
seealso:
  - module: horaedb.cluster.meta_snapshot
  - module: horaedb.cluster.etcd_member
"""

EXAMPLES = r"""
- name: List the sources for a restore
  horaedb.cluster.meta_restore:
    topology: "{{ checked.topology }}"
    host: "{{ inventory_hostname }}"
    state: listed
    snapshot_dir: /var/backups/horaemeta
"""

RETURN = r"""
kind:
  description: The kind of failure, for programs. V(option) or V(restore.unfit). C(msg) has the text.
  returned: failure
  type: str
sources:
  description:
    - With O(state=listed), the member's own database and its newest snapshots, with C(path), C(kind), C(revision), C(keys), C(size) in bytes and
      C(changed).
  returned: success
  type: list
  elements: dict
replaced:
  description: With O(state=restored) and O(state=emptied), path of the former directories. Empty if there were none.
  returned: success
  type: str
unfinished:
  description: With O(state=renumbered), whether this member's metadata comes from a restore that isn't complete.
  returned: success
  type: bool
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.recovery import member_data, table_numbers

UNIT = "horaemeta.service"
# Exit code of systemctl for an unknown unit.
NO_UNIT = 5


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            host={"type": "str", "required": True},
            state={"type": "str", "choices": ["listed", "staged", "restored", "emptied", "renumbered", "ended"], "required": True},
            snapshot_dir={"type": "path"},
            source={"type": "path"},
            time={"type": "str"},
            user={"type": "str", "default": "horaemeta"},
            etcdctl={"type": "str", "default": "etcdctl"},
        ),
        required_if=[
            ("state", "listed", ["snapshot_dir"]),
            ("state", "staged", ["source", "time"]),
            *(("state", state, ["time"]) for state in ("restored", "emptied")),
        ],
        supports_check_mode=True,
    )
    params = module.params
    try:
        topology = options.topology_of(params)
        member = topology.member(params["host"])
        if member is None:
            raise ValueError("host %s has no HoraeMeta member" % params["host"])
    except ValueError as error:
        module.fail_json(**wrong_option(error))

    def run(command):
        return module.run_command(command, environ_update={"ETCDCTL_API": "3"}, handle_exceptions=False)

    result = {"changed": params["state"] != "listed", "sources": [], "replaced": "", "unfinished": False}
    try:
        if params["state"] == "listed":
            member_data.refuse_a_quorum(Etcd(member.etcd, Client(params["request_timeout"])), member.host)
            sources, unreadable = member_data.sources(member.data_dir, params["snapshot_dir"], params["etcdctl"], run)
            for sentence in unreadable:
                module.warn(sentence)
            result["sources"] = [source.to_dict() for source in sources]
        elif params["state"] == "staged" and not module.check_mode:
            peers = ",".join("%s=%s" % (peer.name, peer.peer_url) for peer in topology.members)
            restored_member = member_data.RestoredMember(member.name, member.peer_url, peers, "restored-%s" % params["time"])
            nodes = [node.name for node in topology.nodes]
            member_data.stage(member.data_dir, params["source"], nodes, restored_member, params["etcdctl"], run, topology.static)
        elif params["state"] == "renumbered":
            result["changed"] = not module.check_mode and table_numbers.skip(topology, member.data_dir, params["request_timeout"])
            result["unfinished"] = table_numbers.unfinished(member.data_dir)
        elif params["state"] == "ended":
            result["changed"] = not module.check_mode and table_numbers.end(member.data_dir)
        elif not module.check_mode:
            member_data.refuse_mounts(member.data_dir)
            code, _out, err = module.run_command(["systemctl", "stop", UNIT])
            if code not in (0, NO_UNIT):
                module.fail_json(msg="HoraeMeta can't be stopped: %s" % err.strip())
            if params["state"] == "restored":
                result["replaced"] = member_data.switch(member.data_dir, params["user"], params["time"])
            else:
                result["replaced"] = member_data.move_old_data(member.data_dir, params["time"])
    except (member_data.UnfitSource, CallFailed) as error:
        module.fail_json(**result_of(error))
    except OSError as error:
        module.fail_json(msg="%s: %s" % (error.filename or member.data_dir, error.strerror))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
