"""Runs that change nothing send no module for a daemon, which would take half a second on each host. `make bench` measures the times."""


def test_a_run_without_changes_sends_no_daemon(operator):
    run = operator.deploy()
    assert run.changed == 0 and run.output.count("\nSuccess: ") == 1, run.output
    assert run.executions and [host for host, module in run.executions if module == "horaedb.cluster.daemon"] == []
