"""site.yml clears the hosts after a failed first deployment."""

from datetime import datetime
from unittest.mock import Mock

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.context import Context, ProcedureFailed
from ansible_collections.horaedb.cluster.plugins.module_utils.procedures.start_over import start_over
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult

FILES = ["etcd/member/db", "notes.txt", "replaced-1/etcd/db", "wal/0.wal"]


@pytest.fixture
def context(tmp_path):
    for path in FILES:
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).touch()
    units = {"/etc/systemd/system/horaemeta.service": b"[Service]\nEnvironmentFile=/opt/meta/generations/1/environment\n"}
    machine = Mock(read=units.get, orphaned=lambda: False, run=Mock(return_value=CommandResult(0, "", "")))
    return Context(None, "meta1", machine, clock=lambda: datetime(2026, 1, 2))


def files_in(folder):
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file())


def test_only_the_daemons_data_are_moved(context, tmp_path):
    start_over(context, [str(tmp_path / "missing"), str(tmp_path), str(tmp_path)])
    assert files_in(tmp_path) == [*FILES[1:3], "replaced-20260102T000000Z/etcd/member/db", "replaced-20260102T000000Z/wal/0.wal"]
    context.machine.remove.assert_called_once_with("/opt/meta/current")


def test_the_data_of_a_daemon_that_keeps_running_stay(context, tmp_path):
    context.machine.run.return_value = CommandResult(1, "", "refused")
    with pytest.raises(ProcedureFailed):
        start_over(context, [str(tmp_path)])
    assert files_in(tmp_path) == FILES


def test_check_mode_stops_and_moves_nothing(context, tmp_path):
    context.check_mode = True
    start_over(context, [str(tmp_path)])
    assert context.changed and files_in(tmp_path) == FILES and not context.machine.run.called
