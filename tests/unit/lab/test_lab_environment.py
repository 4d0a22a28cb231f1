"""The environment variables that the test tools run with."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from lab import cleaning, environment


def test_bytecode_is_cached_in_a_folder_that_make_clean_removes(tmp_path: Path) -> None:
    """Without the cache, each start of Ansible compiles everything again and takes twice as long."""
    (tmp_path / "one.py").write_text("")
    variables = {**environment.variables(Path(sys.executable).parent), "PYTHONPATH": str(tmp_path)}
    subprocess.run([sys.executable, "-c", "import one"], env=variables, check=True)
    cache = Path(variables["PYTHONPYCACHEPREFIX"])
    [bytecode] = (cache / tmp_path.relative_to("/")).glob("one.*.pyc")
    bytecode.unlink()
    assert any(cache.match(pattern) for pattern in cleaning.MADE_IN_CACHE)


@pytest.mark.parametrize(("name", "locale"), [("LC_ALL", "C"), ("LANG", "xx_XX.UTF-8")])
def test_ansible_starts_with_any_locale(monkeypatch: pytest.MonkeyPatch, name: str, locale: str) -> None:
    """ssh may pass on a locale that this machine doesn't have, which would stop the demo at its first playbook."""
    monkeypatch.delenv("LC_ALL", raising=False)
    monkeypatch.setenv(name, locale)
    subprocess.run([sys.executable, "-c", "import ansible.cli"], env=environment.variables(Path(sys.executable).parent), check=True)
