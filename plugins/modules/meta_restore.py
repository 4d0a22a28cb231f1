#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: meta_restore
short_description: "Internal: restore HoraeMeta's metadata on one member"
version_added: 0.6.0
description:
  - V(listed) lists the sources. V(staged) prepares new directories. V(restored) stops HoraeMeta and replaces its directories; start all members together.
  - V(renumbered) advances the table ids, once for each restore. V(ended) marks the restore as complete.
  - V(emptied) stops HoraeMeta and moves its directories away, for a member that joins again.
author: the horaedb.cluster authors (@horaedb)
extends_documentation_fragment: [horaedb.cluster.cluster, horaedb.cluster.internal]
options:
  host: {description: Inventory host of the member., type: str, required: true}
  state: {description: The step., type: str, choices: [listed, staged, restored, emptied, renumbered, ended], required: true}
  snapshot_dir: {description: Directory with the snapshots for O(state=listed)., type: path}
  source: {description: "With O(state=staged), a snapshot or a member's database on this host.", type: path}
  time: {description: "Start of the restore, the same on all members. Never reuse it, because it keeps members with older data out.", type: str}
  user: {description: The user that runs HoraeMeta and owns its data., type: str, default: horaemeta}
  etcdctl: {description: Name or path of C(etcdctl) or C(etcdutl)., type: str, default: etcdctl}
"""

EXAMPLES = r"""
# Only supported modules have examples.
"""

RETURN = r"""
kind: {description: V(option) or V(restore.unfit)., returned: failure, type: str}
sources: {description: The member's database and its newest snapshots., returned: success, type: list, elements: dict}
replaced: {description: "With O(state=restored) and O(state=emptied), path of the former directories.", returned: success, type: str}
unfinished: {description: Whether the metadata comes from an incomplete restore., returned: success, type: bool}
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
