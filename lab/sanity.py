"""Run ansible-test sanity, which needs a folder named .../ansible_collections/horaedb/cluster and wants to download pip."""

from __future__ import annotations

import re
import shutil
import tempfile
from pathlib import Path

from lab.console import LabError
from lab.context import Context
from lab.paths import CACHE, ROOT

# These files aren't in the built collection, so its users can't run sanity on them.
NOT_COPIED = (".git", ".collections", "collections", ".ansible", ".ci", ".cache", "build", "extensions", "lab", "molecule", "tests", "__pycache__", ".*_cache", ".hypothesis", "*.tar.gz")
HOME = CACHE / "ansible-test"
# Python contains a copy of pip. ansible-test would download pip from a host that may be unreachable.
BOOTSTRAP = """\
import subprocess
import sys

subprocess.check_call([sys.executable, "-m", "ensurepip", "--default-pip"])
"""


def pinned_pip(source: str) -> str:
    """Read the pip version that ansible-test needs from its source."""
    match = re.search(r"pip='([0-9.]+)'", source)
    if match is None:
        raise LabError("can't find the pip version that ansible-test requires; adapt lab/sanity.py to this ansible-core")
    return match[1]


def _provide_pip(bin_folder: Path) -> None:
    [source] = bin_folder.parent.glob("lib/python*/site-packages/ansible_test/_internal/python_requirements.py")
    bootstrap = HOME / ".ansible" / "test" / "cache" / f"get_pip_{pinned_pip(source.read_text()).replace('.', '_')}.py"
    bootstrap.parent.mkdir(parents=True, exist_ok=True)
    bootstrap.write_text(BOOTSTRAP)


def check(context: Context) -> None:
    _provide_pip(context.bin_folder)
    [python] = (path.name for path in (context.bin_folder.parent / "lib").glob("python*"))
    with tempfile.TemporaryDirectory(prefix="sanity-", dir=CACHE) as folder:
        copy = Path(folder) / "ansible_collections" / "horaedb" / "cluster"
        shutil.copytree(ROOT, copy, symlinks=True, ignore=shutil.ignore_patterns(*NOT_COPIED))
        options = ("--color", "no", "--python", python.replace("python", ""), "--junit")
        try:
            context.call("ansible-test", "sanity", *options, cwd=copy, extra={"HOME": str(HOME)})
        finally:
            for report in (copy / "tests" / "output" / "junit").glob("*.xml"):
                # Checks such as pslint find no file of their language.
                if "No tests applicable." not in report.read_text():
                    # The reports of all ansible-core versions have the same names.
                    shutil.copy(report, context.reports / f"{context.bin_folder.parent.name}-{report.name}")
