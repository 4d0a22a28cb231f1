# /// script
# dependencies = ["nox>=2025.02.09", "antsibull-nox"]
# ///
"""Sessions of nox: the checks of antsibull-nox.toml, and the mutation tests. `python3 -m lab tool nox -l` lists them."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import antsibull_nox
import nox

# Ignored by git, and removed by `make clean`.
nox.options.envdir = "build/nox"

antsibull_nox.load_antsibull_nox_toml()


@nox.session(default=False)
def mutants(session: nox.Session) -> None:
    """Change one file in many small ways and list the changes that its tests don't notice: -- FILE TESTS..."""
    source, *tests = session.posargs
    session.install("cosmic-ray")
    # In a copy, because the file itself is changed for each test run.
    copy = Path("build/mutants").resolve()
    shutil.rmtree(copy, ignore_errors=True)
    for name in subprocess.run(["git", "ls-files"], check=True, capture_output=True, text=True).stdout.splitlines():
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(name, copy / name, follow_symlinks=False)
    command = [sys.executable, "-m", "pytest", "-x", "-q", "-p", "no:cacheprovider", *tests]
    settings = {"module-path": source, "timeout": 120.0, "excluded-modules": [], "test-command": " ".join(command)}
    lines = [f"{key} = {json.dumps(value)}" for key, value in settings.items()]
    (copy / "mutants.toml").write_text("\n".join(["[cosmic-ray]", *lines, "[cosmic-ray.distributor]", 'name = "local"', ""]))
    with session.chdir(copy):
        for step in ("baseline", "init", "exec"):
            session.run("cosmic-ray", step, "mutants.toml", *(["mutants.sqlite"] if step != "baseline" else []))
        session.run("cr-report", "--show-diff", "--surviving-only", "mutants.sqlite")


if __name__ == "__main__":
    nox.main()
