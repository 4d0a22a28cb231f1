# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Detect hangs that only show over time. leadership/hung.py explains their cause and ends them."""

from __future__ import annotations

import time
from dataclasses import replace
from typing import Optional

from ansible_collections.horaedb.cluster.plugins.module_utils.common.wait import Clock
from ansible_collections.horaedb.cluster.plugins.module_utils.health.member import HangDetector
from ansible_collections.horaedb.cluster.plugins.module_utils.health.observation import MemberStatus, Observation


class Stalls:
    """Detect a member that has led etcd for longer than an election takes without naming itself HoraeMeta's leader.

    Such a member deadlocked when it stepped down before. It follows and forwards like a healthy one, but can't lead. Only its own answer counts.
    """

    def __init__(self, clock: Clock = time) -> None:
        self._clock = clock
        self._leads: Optional[str] = None
        self._detector = HangDetector()

    def note(self, observation: Observation) -> Observation:
        """Return the observation, with etcd's leader marked as stalled if all observations have shown this for long enough."""
        now = self._clock.monotonic()
        leader = etcd_leader(observation)
        stalled = leader is not None and leader.reachable and not leader.hung and leader.leader != leader.host
        if leader is None or not stalled:
            self._leads = None
            return observation
        if leader.host != self._leads:
            self._leads, self._detector = leader.host, HangDetector()
        self._detector.observe(now, stalled=True)
        if self._detector.symptom(now) is None:
            return observation
        return replace(observation, members=tuple(replace(m, stalled=True) if m.host == leader.host else m for m in observation.members))


def etcd_leader(observation: Observation) -> Optional[MemberStatus]:
    """Return the member that every voting member's etcd reports as its leader."""
    etcd_leaders = {member.etcd_leader for member in observation.members if member.voting}
    return observation.member(etcd_leaders.pop() or "") if len(etcd_leaders) == 1 else None
