"""Tasks that run on the controller."""

from __future__ import annotations

import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]


def test_no_task_runs_sudo_on_the_controller() -> None:
    """ansible_become in group_vars/all also applies to localhost, and overrides the keyword `become: false`."""
    for path in (*ROOT.glob("playbooks/*.yml"), *ROOT.glob("playbooks/steps/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")):
        assert not re.search(r"delegate_to: localhost\n(?! +vars: \{ansible_become: false\})", path.read_text(encoding="utf-8")), path
