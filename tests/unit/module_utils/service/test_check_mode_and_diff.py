"""Check mode, diffs, and the masking of secrets in results."""

from __future__ import annotations

import json

from tests.unit.helpers.daemon_fakes import FakeHost, converge, options
from tests.unit.module_utils.service.host_paths import all_paths


def test_check_mode_on_a_fresh_host_predicts_the_steps_and_changes_nothing(host: FakeHost) -> None:
    del host.groups["tiny"]
    before = all_paths(host)
    predicted = converge(host, options(packages=[{"name": "tinylib", "provides": "/usr/lib/tiny.so"}]), check_mode=True)
    assert (all_paths(host), host.points, host.commands) == (before, 0, [])
    assert predicted["changed"] and predicted["steps"][0] == "install package tinylib"
    host.groups["tiny"] = 600
    assert predicted["steps"][1:] == converge(host, options())["steps"]


def test_check_mode_predicts_the_steps_of_a_restart(host: FakeHost) -> None:
    converge(host, options())
    commands = list(host.commands)
    predicted = converge(host, options("a = 2\n", state="restarted"), check_mode=True)
    assert host.commands == commands
    assert predicted["steps"] == converge(host, options("a = 2\n", state="restarted"))["steps"]


def test_the_diff_shows_changes_and_masks_secrets(host: FakeHost) -> None:
    converge(host, options('key_secret = "canary1"\nnote = "x"\n', environment={"DB_PASSWORD": "canary2", "A": "1"}))
    module_options = options('key_secret = "canary3"\nnote = "canary4"\n', environment={"DB_PASSWORD": "canary2", "A": "2"}, secrets=["canary4"])
    result = converge(host, module_options, with_diff=True)
    output = json.dumps(result)
    assert "canary" not in output
    by_name = {entry["after_header"]: entry for entry in result["diff"]}
    assert by_name["/opt/tiny/current/environment"]["after"] == 'A="2"\nDB_PASSWORD="********"\n'
    assert "/opt/tiny/current/tiny.service" not in by_name, "the name of the generation alone is no difference"


def test_the_diff_names_the_generation_for_the_next_restart(host: FakeHost) -> None:
    running = converge(host, options("a = 1\n"))["generation"]
    result = converge(host, options("a = 2\n"), with_diff=True)
    service = result["diff"][-1]
    assert running in service["before"] and running in service["after"]
    assert result["generation"] in service["after"] and result["generation"] not in service["before"]


def test_a_changed_secret_alone_appears_as_a_difference(host: FakeHost) -> None:
    converge(host, options('password = "canary1"\n'))
    entry = converge(host, options('password = "canary2"\n'), with_diff=True)["diff"][0]
    assert entry["before"] != entry["after"] and "canary" not in json.dumps(entry)


def test_the_diff_of_a_secret_file_has_no_content(host: FakeHost) -> None:
    for password in ("canary1", "canary2"):
        module_options = options(state="restarted")
        module_options["configs"].append({"name": "users.csv", "content": "app,%s\n" % password, "secret": True})
        result = converge(host, module_options, with_diff=True)
        assert "/opt/tiny/current/users.csv" in json.dumps(result["diff"]) and "canary" not in json.dumps(result)


def test_the_diff_has_one_digest_for_all_source_code_if_it_changes(host: FakeHost) -> None:
    for config, source, count in (("a = 1\n", "canary1", 1), ("a = 1\n", "canary2", 1), ("a = 2\n", "canary2", 0)):
        module_options = options(config, state="restarted")
        module_options["configs"] += [{"name": name, "content": source, "code": True} for name in ("main.py", "library.py")]
        diff = converge(host, module_options, with_diff=True)["diff"]
        assert [entry["after_header"] for entry in diff].count("source code of tiny") == count and "canary" not in json.dumps(diff)


def test_a_changed_proxy_password_is_detected_and_masked(host: FakeHost) -> None:
    """--check --diff must not print the password in a proxy URL, but files must be compared by their unmasked texts."""
    first, second = (options(environment={"HTTPS_PROXY": "http://tiny:%s@proxy:3128" % password}) for password in ("canary1", "canary2"))
    before = converge(host, first)
    result = converge(host, second, check_mode=True, with_diff=True)
    [entry] = [entry for entry in result["diff"] if entry["after_header"] == "/opt/tiny/current/environment"]
    assert entry["before"] == 'HTTPS_PROXY="http://********@proxy:3128"\n'
    assert entry["after"] == entry["before"] + "# (the difference is in a masked value)\n"
    assert "canary" not in json.dumps(result) and result["generation"] != before["generation"]


def test_the_log_of_a_crash_is_shown_without_secrets(host: FakeHost) -> None:
    converge(host, options())
    result = converge(host, options('crash\nkey_secret = "canary1"\nplain = "canary2"\n', state="restarted", secrets=["canary2"]))
    assert "boom" in result["msg"] and "key_secret" in result["msg"] and "canary" not in json.dumps(result)
