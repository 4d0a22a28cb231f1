"""Plot the duration of a run by the number of hosts: plot.py RESULTS FIGURE.
It runs in the environment with matplotlib and imports nothing from this checkout.
"""

import json
import sys
from pathlib import Path

import matplotlib

matplotlib.use("svg")
import matplotlib.pyplot as plot

COLOURS = {"site.yml": "#c2410c", "ssh scripts": "#1d4ed8"}
STYLES = {"first": ("-", "bare hosts to a proven cluster"), "again": ("--", "nothing to change")}


def main(results: str, figure: str) -> None:
    records = [record for record in json.loads(Path(results).read_text()) if "seconds" in record]
    # The same results give the same file, and text isn't converted to paths.
    plot.rcParams.update({"svg.hashsalt": "bench", "svg.fonttype": "none", "font.family": "sans-serif", "font.size": 10})
    picture, axes = plot.subplots(figsize=(7.5, 4), layout="constrained")
    for tool, colour in COLOURS.items():
        for run_kind, (line, label) in STYLES.items():
            series = [record for record in records if (record["who"], record["what"]) == (tool, run_kind)]
            sizes = sorted({record["hosts"] for record in series})
            best = [min(record["seconds"] for record in series if record["hosts"] == size) for size in sizes]
            axes.plot(sizes, best, line, color=colour, marker="o", label=f"{tool}: {label}")
    axes.set(xlabel="hosts", ylabel="seconds", xticks=sizes, ylim=0)
    axes.grid(color="#e5e7eb")
    axes.spines[["top", "right"]].set_visible(False)
    axes.legend(frameon=False)
    picture.savefig(figure, metadata={"Date": None})
    # matplotlib leaves spaces at the end of lines.
    path = Path(figure)
    path.write_text("".join(line.rstrip() + "\n" for line in path.read_text().splitlines()))


if __name__ == "__main__":
    main(*sys.argv[1:])
