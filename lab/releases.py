"""Earlier releases of the collection, from the history of this repository."""

from __future__ import annotations

from pathlib import Path

from lab.console import LabError, announce, run
from lab.paths import ROOT

# One commit for each format of records and hosts. 0.5.0-access added users, the firewall and HTTPS.
COMMITS = {
    "0.4.0": "c61372d3c74a3435ff2c22beb9de82e441ef8f17",
    "0.5.0": "05b2309de32b85cbd9e723c83a0a905c5034df65",
    "0.5.0-access": "ea2f26084a77932689e3ede58bc8798c633bbde0",
    "0.6.0": "6cd00d4cf86d63871eb65fc61033187e66cf89e6",
}


def _missing_commits() -> list[str]:
    return [commit for commit in COMMITS.values() if run(["git", "cat-file", "-e", f"{commit}^{{commit}}"], cwd=ROOT, check=False).returncode != 0]


def ensure() -> None:
    """Fetch the history that a shallow clone lacks."""
    if not _missing_commits():
        return
    announce("running `git fetch --unshallow`: the tests deploy earlier releases from the history of this repository")
    fetch = run(["git", "fetch", "--unshallow"], cwd=ROOT, check=False, timeout=600)
    if missing := _missing_commits():
        raise LabError(f"this repository lacks the commit {missing[0]} of an earlier release: run the tests in a full clone. {fetch.stderr.strip()}")


def extract(version: str, folder: Path) -> None:
    """Write the files of a release into a folder."""
    folder.mkdir()
    run(["git", "archive", f"--output={folder}.tar", COMMITS[version]], cwd=ROOT)
    run(["tar", "--extract", f"--file={folder}.tar", f"--directory={folder}"])
