#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: meta_snapshot
short_description: Saves and verifies a snapshot of HoraeMeta's metadata
version_added: 0.2.0
description:
  - Saves the same file as C(etcdctl snapshot save), through the JSON gateway of the member on this host. No etcd program is needed. The file gets its name
    after its checksum was verified.
  - The snapshot contains clusters, tables, the shard map, the assignment record, the lock and the journal. It doesn't contain the rows of the tables.
  - The playbook C(horaedb.cluster.restore) restores it.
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
  path:
    description: Directory for the snapshots, created with mode 0700. The file names are UTC times.
    type: path
    required: true
  keep:
    description: Number of snapshots to keep. Older ones are deleted after the new one is complete.
    type: int
    default: 10
attributes:
  check_mode:
    description: Reports a change without saving a snapshot.
    support: full
  idempotent:
    description: Each execution saves another snapshot.
    support: none
seealso:
  - module: horaedb.cluster.topology_check
"""

EXAMPLES = r"""
- name: Save HoraeMeta's metadata on every member
  hosts: horaemeta
  gather_facts: false
  become: true
  tasks:
    - name: Build the model of the cluster
      horaedb.cluster.topology_check: {live: false}
      register: checked
      run_once: true

    - name: Save a snapshot
      horaedb.cluster.meta_snapshot:
        topology: "{{ checked.topology }}"
        host: "{{ inventory_hostname }}"
        path: /var/backups/horaemeta-manual
        keep: 3
      register: saved

    - name: Show the number of keys
      ansible.builtin.debug:
        var: saved.key_count
"""

RETURN = r"""
kind:
  description:
    - The kind of failure, for programs. V(option), V(snapshot.spoiled), V(call.unreachable), or another kind that begins with C(call.). C(msg) has the
      text.
  returned: failure
  type: str
snapshot:
  description: Path of the new snapshot. V(null) in check mode.
  returned: success
  type: str
size:
  description: Size of the snapshot in bytes. V(null) in check mode.
  returned: success
  type: int
revision:
  description:
    - Revision of the member's database at the start of the snapshot. A member without connection to the others has a lower one. V(null) in check mode.
  returned: success
  type: int
key_count:
  description: Number of keys in the snapshot. V(null) in check mode. Also returned as C(keys), which Jinja can only read as C(result['keys']).
  returned: success
  type: int
removed:
  description: Paths of the deleted snapshots.
  returned: success
  type: list
  elements: str
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.api import etcd_snapshot, options
from ansible_collections.horaedb.cluster.plugins.module_utils.api.etcd import Etcd
from ansible_collections.horaedb.cluster.plugins.module_utils.api.http import CallFailed, Client
from ansible_collections.horaedb.cluster.plugins.module_utils.errors import result_of, wrong_option
from ansible_collections.horaedb.cluster.plugins.module_utils.records import journal, snapshots


def main() -> None:
    module = AnsibleModule(
        argument_spec=dict(
            options.ARGUMENTS,
            host={"type": "str", "required": True},
            path={"type": "path", "required": True},
            keep={"type": "int", "default": 10},
        ),
        supports_check_mode=True,
    )
    folder, keep = module.params["path"], module.params["keep"]
    try:
        if keep < 1:
            raise ValueError("keep must be 1 or more")
        topology = options.topology_of(module.params)
        member = topology.member(module.params["host"])
        if member is None:
            members = ", ".join(other.host for other in topology.members)
            raise ValueError("host %s has no HoraeMeta member; the members are on %s" % (module.params["host"], members))
    except ValueError as error:
        module.fail_json(**wrong_option(error))
    if module.check_mode:
        module.exit_json(changed=True, snapshot=None, size=None, revision=None, key_count=None, keys=None, removed=[])
    name = journal.now().strftime("%Y%m%dT%H%M%SZ.snapshot")
    try:
        etcd = Etcd(member.etcd, Client())
        # Finds out which of two ports answers after a change. It doesn't use the health check, which needs a quorum.
        revision, keys = etcd.status().revision, etcd.count()
        size = etcd_snapshot.save(etcd.url, folder, name)
        snapshot = snapshots.TakenSnapshot(journal.text_of(journal.now()), member.host, size)
        removed = [os.path.join(folder, old) for old in etcd_snapshot.surplus_snapshots(os.listdir(folder), keep)]
        for path in removed:
            os.unlink(path)
    except (CallFailed, etcd_snapshot.CorruptSnapshot) as error:
        module.fail_json(**result_of(error, "the snapshot failed: %s"))
    except OSError as error:
        module.fail_json(msg="the snapshot couldn't be written to %s (horaemeta_snapshot_dir): %s" % (folder, error.strerror))
    try:
        snapshots.note(topology, snapshot, module.params["request_timeout"])
    except CallFailed as error:
        module.warn("the snapshot is complete, but horaedb.cluster.status won't show it: %s" % error)
    module.exit_json(changed=True, snapshot=os.path.join(folder, name), size=size, revision=revision, key_count=keys, keys=keys, removed=removed)


if __name__ == "__main__":
    main()
