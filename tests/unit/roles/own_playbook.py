"""Run a user's playbook with a copy of the collection that records the daemons' desired state instead of applying it."""

from __future__ import annotations

import json
import shutil
import sys

import yaml

from tests.unit.action.playbook_runner import ROOT, Run, ansible

DAEMON = """
import json, pathlib
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        options = plain(self._task.args)
        path = pathlib.Path("hosts/%s.%s.json" % (task_vars["ansible_host"], options["name"]))
        is_stale = path.exists() and json.loads(path.read_text()) != options
        path.write_text(json.dumps(options))
        return {"stale": is_stale}
"""
# Each host is an empty machine with the records that the daemons' roles have written.
HOST_CHECK = """
def _empty_host(self, *_args, **_options):
    import json, pathlib
    files = [file for path in pathlib.Path("hosts").glob(self._play_context.remote_addr + ".hora*") for file in json.loads(path.read_text())["files"]]
    lines = [output.BEGIN, "uid=0", "systemd=252", "python=3.11", "node_holds=no", *(file["content"] for file in files if file["path"].endswith(".playbook"))]
    return {"rc": 0, "stdout": "\\n".join([*lines, output.END])}

ActionModule._low_level_execute_command = _empty_host
"""
ADMIT = """
- ansible.builtin.copy: {content: "{{ lookup('horaedb.cluster.run', 'access') | to_json }}", dest: "$FOLDER/hosts/{{ ansible_host }}.access.json"}
"""


def role(name, **parameters):
    return {"role": "horaedb.cluster." + name, **parameters}


class Site:
    """A user's folder. The members are m1, m2... at 0.0.0.1x, and the data nodes d1, d2... at 0.0.0.2x."""

    def __init__(self, folder, members=1, nodes=1):
        self.folder = folder
        collection = folder / "collections/ansible_collections/horaedb/cluster"
        for name in ("meta", "playbooks", "plugins", "roles"):
            shutil.copytree(ROOT / name, collection / name, ignore=shutil.ignore_patterns("collections", "__pycache__"))
        (collection / "plugins/action/daemon.py").write_text(DAEMON)
        (collection / "roles/access/tasks/admit.yml").write_text(ADMIT.replace("$FOLDER", str(folder)))
        with (collection / "plugins/action/host_check.py").open("a") as stream:
            stream.write(HOST_CHECK)
        (folder / "hosts").mkdir()
        for name in ("program", "other-program"):
            (folder / name).write_text("#!/bin/sh\n")
        variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "horaemeta_binary": "program", "horaedb_binary": "program"}
        groups = {
            group: {"hosts": {"%s%d" % (prefix, number): {"ansible_host": "0.0.0.%d" % (base + number)} for number in range(1, count + 1)}}
            for group, prefix, base, count in (("horaemeta", "m", 10, members), ("horaedb", "d", 20, nodes))
        }
        self.write("inventory/hosts.yml", {"all": {"vars": variables, "children": groups}})

    def write(self, name, content):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(yaml.safe_dump(content))

    def run(self, plays, *arguments):
        """Run the plays. `results` has the desired state of each daemon, such as `0.0.0.21.horaedb`."""
        self.write("play.yml", [{"gather_facts": False, **play} if "hosts" in play else play for play in plays])
        run = ansible(
            self.folder,
            *("playbook", "-i", "inventory", "play.yml", *arguments),
            ANSIBLE_COLLECTIONS_PATH=str(self.folder / "collections"),
            ANSIBLE_INTERNAL_POLL_INTERVAL="0.01",
            ANSIBLE_PIPELINING="true",
        )
        return Run(run.returncode, run.stdout + run.stderr, {path.stem: json.loads(path.read_text()) for path in self.folder.glob("hosts/*")})


def plays(members=None, nodes=None):
    """Return the plays of the manual. The arguments replace or add keywords of the last two."""
    return [
        {"hosts": "horaemeta:horaedb", "roles": [role("access")]},
        {"hosts": "horaemeta", "roles": [role("horaemeta"), role("shard_keeper")], **(members or {})},
        {"hosts": "horaedb", "roles": [role("meta_proxy"), role("horaedb")], **(nodes or {})},
    ]
