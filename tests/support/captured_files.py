"""A small data directory that the real HoraeDB has written."""

import base64
import json
from pathlib import Path

FILES = {name: base64.b64decode(content) for name, content in json.loads((Path(__file__).parents[1] / "captures/files-2.1.0.json").read_text())["files"].items()}
# The folder of the table cpu in the store.
CPU = "2/2199023255553"


def write(directory, files=FILES):
    for name, content in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_bytes(content)
    return directory


def add_file(host, name, content):
    """Write a file into the data directory of a lab host."""
    script = 'mkdir -p "${1%/*}" && echo "$2" | base64 -d >"$1"'
    host.check_output("runuser -u horaedb -- sh -c %s sh %s %s", script, "/var/lib/horaedb/" + name, base64.b64encode(content).decode())
