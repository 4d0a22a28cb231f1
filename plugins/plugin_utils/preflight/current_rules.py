# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Detect in preflight that all hosts have their firewall rules. The playbooks then skip the module `firewall`, which saves a third of a run.

After any difference the module runs on all hosts. It also runs with ufw, firewalld, --limit, or a monitoring host outside of the cluster.
"""

from __future__ import annotations

import base64
import hashlib
import re
import shlex
from typing import Any, Mapping

from ansible_collections.horaedb.cluster.plugins.module_utils.firewall import nftables, places
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.apply import Record
from ansible_collections.horaedb.cluster.plugins.module_utils.firewall.rules import Ruleset
from ansible_collections.horaedb.cluster.plugins.module_utils.model.topology import Topology
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.access import advertised_addresses
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight import connections
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.access_needs import Host
from ansible_collections.horaedb.cluster.plugins.plugin_utils.preflight.host_state import HostState

_FILES = (places.RULES, places.RECORD, places.OWN_ADDRESSES, nftables.UNIT_PATH, nftables.DROP_IN_PATH)
_SCRIPT = """
if [ -e %(rules)s ]; then
  echo "firewall digest $(cat %(files)s 2>/dev/null | sha256sum)"
  echo "firewall table $(%(nft)s list table %(table)s 2>/dev/null | base64 -w 0)"
  echo firewall unit $(%(show)s)
  echo "firewall sources $(%(sources)s)"
fi
"""


def script(python: str, topology: Topology, host: str) -> str:
    """Return the part of the host's check that prints HostState.firewall."""
    commands = {"show": shlex.join(nftables.SHOW_STATE), "sources": connections.addresses_command(python, topology, host)}
    return _SCRIPT % {"rules": places.RULES, "files": shlex.join(_FILES), "nft": places.NFT, "table": places.TABLE, **commands}


def has_current_rules(topology: Topology, hosts: Mapping[str, Host], states: Mapping[str, HostState], monitoring: Mapping[str, Any]) -> bool:
    try:
        sources = {name: connections.parse(states[name].firewall.get("sources", ""))["addresses"] for name in hosts}
    except ValueError:  # The host has no rules, or its Python printed other text.
        return False
    # A former port is closed later in the run.
    if set(sources) != {*topology.hosts, *monitoring.get("servers", ())} or any(member.former_client_port for member in topology.members):
        return False
    # Only a host can resolve a name. If the result isn't among the sources, the record differs.
    addresses = {name: [*filter(_is_remote_address, names), *sources[name]] for name, names in advertised_addresses(topology).items()}
    for name, host in hosts.items():
        reported = states[name].firewall
        if not host.wanted.firewall or host.opens_other_firewall or sorted(reported["unit"].split()) != nftables.GOOD_STATE:
            return False
        ruleset = Ruleset.from_dict({"rules": host.wanted.firewall_rules(topology, name, monitoring), "addresses": addresses})
        record = Record(ruleset, base64.b64decode(reported["table"]).decode(errors="replace"), [])
        own_addresses = " ".join(sorted(sources[name])) + "\n" if sources[name] else ""
        try:
            texts = nftables.script(ruleset) + record.text() + own_addresses + nftables.UNIT + nftables.DROP_IN
        except ValueError:  # The module reports a wrong network.
            return False
        if not reported["digest"].startswith(hashlib.sha256(texts.encode()).hexdigest()):
            return False
    return True


def _is_remote_address(name: str) -> bool:
    return bool(re.fullmatch(r"\d+(\.\d+){3}", name)) and not name.startswith("127.")
