"""The script that generates the table in docs/measurements.md."""

from __future__ import annotations

import json
import pathlib

import pytest

from tests import figures
from tests.support.load import Figures, Move, Phase

MARKERS = (figures.BEGIN % "the simulators", figures.END % "the simulators")


@pytest.fixture
def folder(tmp_path: pathlib.Path) -> pathlib.Path:
    phase = Phase("`restart.yml`", 61.2, 900, 12, 1200, 9, {"db1": [3.2, 0.4], "db2": []}, [Move("meta1", "meta2", 1)])
    Figures(tmp_path / "figures", "operations").add(phase.record())
    return tmp_path / "figures"


def test_recorded_figures_become_a_table_between_the_markers(folder: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """The surrounding text must stay, and a second run must not add a second table."""
    document = tmp_path / "measurements.md"
    document.write_text("before\n%s\nold\n%s\nafter\n" % MARKERS)
    assert figures.main([str(folder), str(document)]) == 0
    first_text = document.read_text()
    assert first_text.startswith("before\n") and first_text.endswith("\nafter\n") and "old" not in first_text
    [row] = [line for line in first_text.splitlines() if "restart.yml" in line]
    assert row == "| `restart.yml` | 61 s | db1 3.2 s | 1 (1) | 12 of 900 | 1200, 9, 0 |"
    assert figures.main([str(folder), str(document)]) == 0
    assert document.read_text() == first_text


def test_simulators_and_real_daemons_have_separate_tables(folder: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """Figures of simulators must not pass for figures of HoraeDB, and a run with one kind must not remove the other kind's table."""
    Figures(folder, "operations", "real").add(Phase("`upgrade.yml`", 41.2, 900, 12, 1200, 9, {"db1": [2.9]}, []).record())
    document = tmp_path / "measurements.md"
    real = (figures.BEGIN % "the real daemons", figures.END % "the real daemons")
    document.write_text("\n".join([*real, *MARKERS, ""]))
    assert figures.main([str(folder), str(document)]) == 0
    real_section, simulator_section = document.read_text().split(MARKERS[0])
    assert (
        "Measured with the real daemons on one machine with" in real_section
        and "upgrade.yml" in real_section
        and "restart.yml" not in real_section
    )
    assert "Measured with the simulators on one machine with" in simulator_section and "upgrade.yml" not in simulator_section
    (folder / "real" / "operations.jsonl").unlink()
    assert figures.main([str(folder), str(document)]) == 0
    assert document.read_text().split(MARKERS[0])[0] == real_section


def test_without_figures_or_markers_the_document_is_unchanged(
    folder: pathlib.Path, tmp_path: pathlib.Path, capsys: pytest.CaptureFixture[str]
) -> None:
    document = tmp_path / "measurements.md"
    document.write_text("%s\nold\n%s\n" % MARKERS)
    assert figures.main([str(tmp_path / "nothing"), str(document)]) == 1
    assert "make molecule SCENARIO=operations" in capsys.readouterr().err
    document.write_text("no markers\n")
    assert figures.main([str(folder), str(document)]) == 1
    assert document.read_text() == "no markers\n"


def test_a_new_run_begins_a_new_file(folder: pathlib.Path) -> None:
    """Otherwise the table would mix two runs."""
    path = folder / "simulators" / "operations.jsonl"
    assert json.loads(path.read_text())["scenario"] == "operations"
    Figures(folder, "operations")
    assert path.read_text() == ""
