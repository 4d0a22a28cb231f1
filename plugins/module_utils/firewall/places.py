# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Names and paths of the firewall on a host. The shell scripts of preflight and status.yml use them too."""

from __future__ import annotations

NFT = "/usr/sbin/nft"
TABLE = "inet horaedb_cluster"
FOLDER = "/etc/horaedb-firewall"
RULES = FOLDER + "/rules.nft"
# The rules of the last complete run, as JSON.
RECORD = FOLDER + "/record.json"
# The addresses under which the other hosts admit this host, on one line.
OWN_ADDRESSES = FOLDER + "/own-addresses"
