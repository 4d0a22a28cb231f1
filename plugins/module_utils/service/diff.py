# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Describe a plan's changes for ansible-playbook --diff, without secrets."""

from __future__ import annotations

import hashlib
import posixpath
from typing import Dict, List, Optional, Sequence, Set

from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import Redactor
from ansible_collections.horaedb.cluster.plugins.module_utils.service import inspect
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import Host
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import ServiceFacts, Step, StepKind
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Desired

_HIDDEN = "# (the difference is in a masked value)\n"


def diff(host: Host, desired: Desired, host_state: ServiceFacts, steps: Sequence[Step], redactor: Redactor) -> List[Dict[str, str]]:
    """Return one entry for each file that is written, one for the binary and one for the service."""
    kinds = {step.kind for step in steps}
    entries = [_outside(host, desired, step.arg, redactor) for step in steps if step.kind is StepKind.WRITE_OUTSIDE_FILE]
    base = _base(desired, host_state)
    if StepKind.STAGE in kinds or any(d.kind != "attributes" for d in host_state.damage):
        entries += _texts(host, desired, base, redactor)
        entries += _program_entries(host, desired, base)
    entries += _service(desired, host_state, kinds)
    return [entry for entry in entries if entry["before"] != entry["after"]]


def _base(desired: Desired, host_state: ServiceFacts) -> Optional[str]:
    """Return the generation with which the diff compares."""
    if desired.generation in host_state.generations:
        return desired.generation
    return host_state.staged or host_state.current


def _outside(host: Host, desired: Desired, path: str, redactor: Redactor) -> Dict[str, str]:
    content = next(f.content for f in desired.outside if f.path == path)
    return _text(path, host.read(path), content.encode(), redactor)


def _texts(host: Host, desired: Desired, base: Optional[str], redactor: Redactor) -> List[Dict[str, str]]:
    layout = desired.layout
    entries, old_code, new_code = [], b"", b""
    for name, content in desired.texts.items():
        before = host.read(posixpath.join(layout.generation(base), name)) if base else None
        if base and name == layout.service and base != desired.generation:
            # Every unit contains its generation's name, which isn't a change made by the operator.
            before = (before or b"").replace(base.encode(), desired.generation.encode())
        path = posixpath.join(layout.link("current"), name)
        if name in desired.secret_configs:
            entries.append(_entry(path, "", "" if before == content else "# (the content is secret)\n"))
        elif name in desired.code_configs:
            old_code, new_code = old_code + (before or b""), new_code + content
        else:
            entries.append(_text(path, before, content, redactor))
    digests = ("%s\n" % hashlib.sha256(code).hexdigest() if code else "" for code in (old_code, new_code))
    return [*entries, _entry("source code of %s" % desired.name, *digests)]


def _text(path: str, before: Optional[bytes], after: bytes, redactor: Redactor) -> Dict[str, str]:
    old, new = redactor.mask((before or b"").decode(errors="replace")), redactor.mask(after.decode(errors="replace"))
    if old == new and before is not None and before != after:
        new += _HIDDEN
    return _entry(path, old, new)


def _program_entries(host: Host, desired: Desired, base: Optional[str]) -> List[Dict[str, str]]:
    """Return an entry if the program changes, even from a binary to an image or back."""
    if desired.binary is None and desired.image is None:
        return []
    manifest = inspect.manifest(host, desired.layout.generation(base)) if base else {}
    before = "".join("%s\n" % manifest[key] for key in ("sha256", "image", "version") if manifest.get(key))
    header, after = (desired.binary.name, desired.binary.sha256) if desired.binary else ("image", desired.image.reference if desired.image else "")
    same = after in (manifest.get("sha256"), manifest.get("image"))
    return [_entry(header, before, before if same else "%s\n" % after)]


def _service(desired: Desired, host_state: ServiceFacts, kinds: Set[StepKind]) -> List[Dict[str, str]]:
    service = host_state.service
    running = ("running generation %s" % service.running) if service.up else "not running"
    after = "running generation %s" % desired.generation if StepKind.RESTART in kinds else running
    staged = host_state.staged
    if StepKind.LINK_STAGED in kinds:
        staged = desired.generation
    elif kinds & {StepKind.MAKE_CURRENT, StepKind.UNLINK_STAGED}:
        staged = None
    return [_entry(desired.layout.service, running + _staged_note(host_state.staged), after + _staged_note(staged))]


def _staged_note(generation: Optional[str]) -> str:
    return "; the next restart uses %s\n" % generation if generation else "\n"


def _entry(header: str, before: str, after: str) -> Dict[str, str]:
    return {"before_header": header, "after_header": header, "before": before, "after": after}
