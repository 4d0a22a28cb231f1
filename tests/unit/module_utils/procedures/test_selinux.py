"""The SELinux module of a host. The commands are faked, because no test host has SELinux."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures import selinux
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult

from tests.unit.helpers.daemon_fakes import FakeHost
from tests.unit.helpers.model_inventory import Case

TOPOLOGY = Case("", {}, nodes={"db1": {"horaedb_install_dir": "/srv/db.1", "horaedb_log_dir": "/data/log"}}).built().topology


class Host(FakeHost):
    module, failing = None, ""

    def run(self, argv, limit=0):  # noqa: ARG002
        if argv[0] == self.failing:
            return CommandResult(1, "", "failed")
        if argv[1] == "--list-modules":
            return CommandResult(0, "rhcs\n" + ("horaedb_cluster\n" if self.module else ""), "")
        self.commands.append(list(argv))
        if argv[0] == "semodule":
            self.module = self.read(argv[2]).decode() if argv[1] == "--install" else None
        return CommandResult(0, "", "")

    def orphaned(self):
        return False


@pytest.fixture
def machine(tmp_path):
    host = Host(tmp_path)
    (tmp_path / "etc" / "selinux").mkdir()
    return host


def configure(machine, host="db1", check_mode=False, **options):
    context = Context(TOPOLOGY, host, machine, check_mode)
    selinux.configure_selinux(context, **options)
    return context.changed


def test_the_module_is_installed_once_and_removed(machine):
    assert configure(machine, check_mode=True) and machine.commands == []
    assert configure(machine) and not configure(machine)
    assert "nnp_transition" in machine.module and "name_connect" in machine.module
    assert '"/srv/db[.]1(/.*)?" any (system_u object_r usr_t' in machine.module and '"/data/log(/.*)?" any (system_u object_r var_log_t' in machine.module
    assert machine.commands[-1][0] == "restorecon" and set(machine.commands[-1][3:]) == {"/srv/db.1", "/data/log"}
    assert configure(machine, remove=True) and not configure(machine, remove=True)
    assert (machine.module, machine.names("/etc/selinux")) == (None, [])


def test_a_member_in_the_usual_directories_needs_no_module(machine):
    assert not configure(machine, "meta1")


def test_a_failed_relabelling_is_repeated(machine):
    machine.failing = "restorecon"
    with pytest.raises(ProcedureFailed):
        configure(machine)
    machine.failing = ""
    assert configure(machine) and machine.commands[-1][0] == "restorecon"
