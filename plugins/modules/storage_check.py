#!/usr/bin/python
# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: storage_check
short_description: Tests the object store and the WAL from a data node
version_added: 0.3.0
description:
  - With HoraeMeta, HoraeDB starts even if its object store is unreachable or the bucket doesn't exist, and acknowledges rows. They are lost at the
    first flush. So run this module on each data node before the deployment.
  - S3 and compatible stores, and Aliyun OSS. Checks that the name resolves, TCP connects, the certificate is trusted, the clocks agree, and the
    credentials allow to list the prefix and to write, read and delete a small object below it.
  - Kafka. Sends HoraeDB's own metadata request to the brokers, and connects to each broker's advertised address.
  - OceanBase. Checks that the name in C(param_url) resolves and TCP connects.
  - Local directories. Checks that they can be created, have enough space, and are neither in memory nor on a network file system.
  - Returns the existing ownership mark, objects and HoraeDB topics, which M(horaedb.cluster.topology_check) validates.
  - docs/rules.md explains every finding and its remedy.
author:
  - the horaedb.cluster authors (@horaedb)
options:
  object_store:
    description:
      - The table C([analytic.storage.object_store]) as in HoraeDB's file.
      - If neither this option nor O(wal) is set, both come from the variables of the role horaedb for this host.
    type: dict
  wal:
    description: The table C([analytic.wal]) as in HoraeDB's file.
    type: dict
  environment:
    description:
      - Environment variables of the HoraeDB process. HoraeDB uses their proxy settings for the object store.
      - The default is the variable C(horaedb_environment) of the host.
    type: dict
    version_added: 0.6.0
  refuse:
    description: Whether errors make the task fail. If V(false), they are only returned.
    type: bool
    default: true
  timeout:
    description: Timeout of each step in seconds, for a connection as well as for an answer.
    type: float
    default: 5.0
  claim: {description: "Internal. The owner mark to write to C(.horaedb-cluster-owner) below the prefix. If it is set, nothing is tested.", type: dict}
extends_documentation_fragment:
  - horaedb.cluster.attributes
attributes:
  action:
    description: The controller evaluates the variables. Everything else runs on the host.
    support: full
  check_mode:
    description: Lists and reads, but writes nothing, so the permissions to write and delete aren't checked.
    support: full
  diff_mode:
    description: Shows the ownership mark that is written.
    support: full
  idempotent:
    description: Removes its test objects. An existing ownership mark stays.
    support: full
notes:
  - Results, diffs and the journal contain no secrets.
  - Works with Python 3.8 and newer and needs only the standard library.
  - The store's certificate must come from a public CA, because HoraeDB ignores CAs that were added to the host's trust store.
seealso:
  - module: horaedb.cluster.topology_check
"""

EXAMPLES = r"""
- name: Test the storage from every data node
  hosts: horaedb
  gather_facts: false
  become: true
  tasks:
    - name: Test the object store and the WAL of the inventory
      horaedb.cluster.storage_check:
      register: tested

    - name: Show the warnings
      ansible.builtin.debug:
        var: tested.storage.findings
"""

RETURN = r"""
storage:
  description: The state of the storage, for the option C(storage) of M(horaedb.cluster.topology_check), which takes it by host.
  returned: without O(claim)
  type: dict
  contains:
    store:
      description: Type, endpoint, bucket and prefix of a remote object store. Empty for a local one.
      type: str
    wal:
      description: Type and addresses of a remote WAL. Empty for a local one.
      type: str
    holds:
      description: Whether there are objects below the prefix, except the collection's own. V(null) if unknown.
      type: bool
    owner:
      description: The ownership mark of the prefix. V(null) if there is none.
      type: dict
    topics:
      description: Topics on the brokers with HoraeDB's names. V(null) if no broker answered.
      type: list
      elements: str
    kafka:
      description: The cluster ID that Kafka generated, which stays the same under other host names. V(null) if unknown.
      type: str
      version_added: 0.6.0
    offset:
      description: Seconds by which the host's clock is ahead of the controller's, including the time to return the result.
      type: float
    findings:
      description: The problems, in the format of RV(horaedb.cluster.topology_check#module:findings).
      type: list
      elements: dict
  sample:
    store: S3 https://s3.example.com horaedb/production
    wal: Kafka kafka1.example.com:9092
    holds: false
    owner: null
    topics: []
    kafka: MkU3OEVBNTcwNTJENDM2Qk
    offset: 0.1
    findings: []
msg:
  description: The errors, one line each.
  returned: failure
  type: str
"""

import platform
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.horaedb.cluster.plugins.module_utils.model.finding import Finding, errors, report, warnings
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import directory_checks, object_store_checks, owner_mark, wal_checks

# Ansible's default result contains every option, including secrets.
QUIET = {"invocation": {}}


def is_remote(table: dict, *local: str) -> bool:
    return bool(table.get("type")) and table["type"] not in local


def check_storage(module: AnsibleModule) -> dict:
    store, wal, timeout = module.params["object_store"] or {}, module.params["wal"] or {}, module.params["timeout"]
    storage = {"store": "", "wal": "", "holds": None, "owner": None, "topics": None, "kafka": None}
    findings = []
    if is_remote(store, "Local"):
        store_result = object_store_checks.attempt(store, module.params["environment"] or {}, not module.check_mode, timeout)
        findings += store_result.findings
        storage.update(store=object_store_checks.place_of(store), holds=store_result.holds, owner=store_result.owner)
    if is_remote(wal, "Local", "RocksDB"):
        wal_result = wal_checks.attempt(wal, timeout)
        findings += wal_result.findings
        storage.update(wal=wal_checks.place_of(wal), topics=wal_result.topics, kafka=wal_result.kafka)
    for table, name in ((store, "horaedb_object_store.data_dir"), (wal, "horaedb_wal.data_dir")):
        if table.get("data_dir") and not is_remote(table, "Local", "RocksDB"):
            findings += directory_checks.attempt(str(table["data_dir"]), name)
    return dict(storage, findings=[finding.to_dict() for finding in findings])


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "object_store": {"type": "dict"},
            "wal": {"type": "dict"},
            "environment": {"type": "dict"},
            "refuse": {"type": "bool", "default": True},
            "claim": {"type": "dict"},
            "timeout": {"type": "float", "default": 5.0},
        },
        supports_check_mode=True,
    )
    params = module.params
    if params["timeout"] <= 0:
        module.fail_json(msg="option timeout has to be more than 0 seconds", **QUIET)
    if params["claim"] is not None:
        claim(module)
    storage = check_storage(module)
    this_host = (platform.node(),)
    findings = [Finding(**dict(finding, hosts=this_host)) for finding in storage["findings"]]
    if params["refuse"]:
        for warning in warnings(findings):
            module.warn(warning.sentence())
        if errors(findings):
            module.fail_json(msg=report(errors(findings)), storage=storage, **QUIET)
    module.exit_json(changed=False, storage=storage, time=time.time(), **QUIET)


def claim(module: AnsibleModule) -> None:
    store = module.params["object_store"] or {}
    place = object_store_checks.place_of(store)
    after = owner_mark.to_bytes(module.params["claim"]).decode()
    if not module.check_mode:
        refusal = object_store_checks.claim(store, module.params["environment"] or {}, module.params["claim"], module.params["timeout"])
        if refusal:
            module.fail_json(msg="%s %s" % (refusal.what, refusal.change), **QUIET)
    module.exit_json(changed=True, diff={"before": "", "after": after, "before_header": place, "after_header": place}, **QUIET)


if __name__ == "__main__":
    main()
