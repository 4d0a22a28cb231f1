"""Daemons in containers. The image is part of the generation, and is fetched and verified before the switch."""

from __future__ import annotations

import json
import pathlib
from typing import Any, Callable, List

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service import image, run
from ansible_collections.horaedb.cluster.plugins.module_utils.service.host import CommandResult
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused, from_options
from ansible_collections.horaedb.cluster.plugins.plugin_utils.service import shell_inspection

from tests.unit.helpers.daemon_fakes import Killed, converge, options
from tests.unit.helpers.engine_fakes import EngineHost, archived, image_options, manifest_of, pinned

CANARY = "canary-password"


@pytest.fixture
def new_host(tmp_path: pathlib.Path, created_hosts: List[EngineHost]) -> Callable[..., EngineHost]:
    def make(engine: str = "podman") -> EngineHost:
        created_hosts.append(EngineHost(tmp_path / str(len(created_hosts)), engine))
        return created_hosts[-1]

    return make


@pytest.mark.parametrize("engine", ["podman", "docker"])
def test_an_image_is_pulled_verified_and_started_only_once(new_host: Callable[..., EngineHost], engine: str) -> None:
    host = new_host(engine)
    module_options = image_options(pinned(1), engine=engine)
    result = converge(host, module_options)
    assert (result["started"], result["version"], result["stale"]) == (True, "tinyd 1.0", False)
    assert [argv[1] for argv in host.commands if argv[0].endswith(engine)] == ["pull", "run"]
    assert pinned(1) in (host.read("/etc/systemd/system/tiny.service") or b"").decode()
    assert manifest_of(host, result["generation"])["image"] == pinned(1)
    points = host.points
    assert converge(host, module_options)["changed"] is False
    assert host.points == points


def test_the_version_check_runs_sandboxed_as_the_user_nobody(host: EngineHost) -> None:
    converge(host, image_options(pinned(1)))
    command = next(argv for argv in host.commands if argv[1] == "run")
    assert command[-2:] == [pinned(1), "--version"]
    assert {"--cap-drop=all", "--read-only", "--security-opt=no-new-privileges", "--pull=never", "--user=65534:65534"} <= set(command)
    assert "--entrypoint=/usr/bin/tinyd" in command, "upstream's entrypoint also starts other programs"


def test_an_archive_is_sent_only_to_a_host_that_lacks_its_image(host: EngineHost) -> None:
    host.mkdir("/opt/tiny", 0o750, "root")
    module_options = image_options(archived(1), image={"archive": True})
    assert run.run(host, module_options)["needs"] == ["image"]
    host.file("/tmp/image").write_text(archived(1))
    with_archive = image_options(archived(1), image={"archive": True, "path": "/tmp/image"})
    assert run.run(host, with_archive)["started"]
    assert "needs" not in run.run(host, image_options(archived(1), "a = 2\n", image={"archive": True}))


def test_docker_runs_a_loaded_image_by_its_name(new_host: Callable[..., EngineHost]) -> None:
    host, name = new_host("docker"), "localhost/horaedb-cluster:" + "a" * 64
    host.file("/tmp/image").write_text(name)
    result = converge(host, image_options(name, engine="docker", image={"archive": True, "path": "/tmp/image"}))
    assert (result["started"], host.images) == (True, {name})


def test_an_archive_with_another_image_in_it_is_refused(host: EngineHost) -> None:
    host.file("/tmp/image").write_text(archived(2))
    with pytest.raises(Refused, match="have the image %s.*Look there" % archived(1)):
        converge(host, image_options(archived(1), image={"archive": True, "path": "/tmp/image", "hint": "Look there."}))


@pytest.mark.parametrize(
    ("inject_fault", "message"),
    [
        (lambda host: host.registry.clear(), "podman on this host can't pull .*: Error: initializing source: manifest unknown. Nothing was switched."),
        (lambda host: setattr(host, "required_login", "x"), "unauthorized: authentication required. Nothing was switched."),
        (lambda host: setattr(host, "program", CommandResult(1, "", "tinyd: panicked")), "doesn't run on this host: exit status 1: tinyd: panicked."),
        (lambda host: setattr(host, "down", "Cannot connect to the Docker daemon"), "doesn't answer on this host.*Cannot connect"),
    ],
)
def test_a_failed_pull_or_verification_leaves_the_old_generation_running(host: EngineHost, inject_fault: Callable[[EngineHost], None], message: str) -> None:
    first = converge(host, image_options(pinned(1)))
    inject_fault(host)
    with pytest.raises(Refused, match=message):
        converge(host, image_options(pinned(2), state="restarted"))
    assert (host.systemd.running, host.names("/opt/tiny/generations")) == (first["generation"], [first["generation"]])
    assert host.images == {pinned(1)}, "the unused image is removed"


@pytest.mark.parametrize(
    ("result", "remedy"),
    [
        (CommandResult(126, "", "Error: OCI runtime error: runc: NoCgroups"), "Install crun"),
        (CommandResult(126, "", "exec /usr/bin/tinyd: exec format error"), "another architecture"),
        (CommandResult(127, "", "crun: executable file `/usr/bin/tinyd` not found: No such file or directory"), "program's path in the image"),
        (CommandResult(124, "", ""), "timed out after 90 s"),
        (
            CommandResult(125, "", "docker: Error response from daemon: no room.\n\nRun 'docker run --help' for more information"),
            "125: docker: Error response from daemon: no room.",
        ),
        (CommandResult(126, "", 'docker: Error: permission denied.\ntime="x" level=error msg="error waiting"'), "126: docker: Error: permission denied."),
        (CommandResult(3, "", ""), "exit status 3: it printed nothing."),
    ],
)
def test_an_image_that_cannot_run_is_explained(result: CommandResult, remedy: str) -> None:
    assert remedy in image.explain(result)


def test_the_registry_login_is_only_in_a_temporary_file(host: EngineHost) -> None:
    host.required_login = "auth"
    result = converge(host, image_options(pinned(1), image={"username": "me", "password": CANARY}))
    assert result["started"] and json.loads(host.logins[0])["auths"]["registry.example.com"]["auth"]
    assert not [argv for argv in host.commands if CANARY in " ".join(argv)]
    written = b"".join(path.read_bytes() for path in pathlib.Path(host.base).rglob("*") if path.is_file())
    assert CANARY.encode() not in written and b'"auth"' not in written
    assert CANARY not in json.dumps(result)


def test_the_run_after_a_kill_converges_and_leaves_no_login_file(new_host: Callable[..., EngineHost]) -> None:
    module_options = image_options(pinned(1), image={"username": "me", "password": CANARY})
    uninterrupted = new_host()
    converge(uninterrupted, module_options)
    for point in range(1, uninterrupted.points + 1):
        host = new_host()
        host.kill_at = point
        with pytest.raises(Killed):
            converge(host, module_options)
        host.kill_at, host.dead = None, False
        converge(host, module_options)
        assert host.systemd.pid and converge(host, module_options)["changed"] is False, point
        assert host.names("/opt/tiny/generations") == [from_options(module_options).generation], point


def test_a_docker_hub_login_also_covers_the_legacy_address() -> None:
    assert sorted(json.loads(image.login("docker.io/a/b@x", "u", "p"))["auths"]) == ["docker.io", "https://index.docker.io/v1/"]


def test_a_pull_verifies_tls_unless_tls_verify_is_false(host: EngineHost) -> None:
    converge(host, image_options(pinned(1)))
    converge(host, image_options(pinned(2), image={"tls_verify": False}))
    pulls = [argv for argv in host.commands if argv[1] == "pull"]
    assert ["--tls-verify=false" in argv for argv in pulls] == [False, True]


def test_a_deleted_image_is_fetched_again_without_a_restart(host: EngineHost) -> None:
    converge(host, image_options(pinned(1)))
    pid = host.systemd.pid
    host.images.clear()
    result = converge(host, image_options(pinned(1)))
    assert (result["changed"], result["stale"], host.systemd.pid) == (True, False, pid)
    assert host.images == {pinned(1)}


def test_an_old_image_is_removed_with_its_last_generation(host: EngineHost) -> None:
    for number in range(1, 7):
        for config in ("a = 1\n", "a = 2\n"):
            converge(host, image_options(pinned(number), config, state="restarted", keep=1))
    kept = {manifest_of(host, name)["image"] for name in host.names("/opt/tiny/generations")}
    assert host.images == kept == {pinned(5), pinned(6)}


def test_an_image_that_is_still_in_use_is_kept(host: EngineHost) -> None:
    host.in_use = {pinned(1)}
    for number in range(1, 5):
        converge(host, image_options(pinned(number), state="restarted", keep=0))
    assert host.images == {pinned(1), pinned(3), pinned(4)}


def test_a_rollback_returns_to_the_previous_image(host: EngineHost) -> None:
    first = converge(host, image_options(pinned(1)))
    result = converge(host, image_options(pinned(2), "crash\n", state="restarted"))
    assert (result["rolled_back"], result["running"]) == (True, first["generation"])
    assert pinned(1) in (host.read("/etc/systemd/system/tiny.service") or b"").decode()


def test_a_daemon_can_switch_from_binary_to_image_and_back(host: EngineHost) -> None:
    binary = converge(host, options())
    staged = converge(host, image_options(pinned(1)))
    assert (staged["stale"], staged["running"]) == (True, binary["generation"])
    assert converge(host, image_options(pinned(1), state="restarted"))["previous"] == binary["generation"]
    back = converge(host, options(state="restarted"))
    assert back["running"] == binary["generation"]


def test_check_mode_shows_the_new_image_without_fetching_it(host: EngineHost) -> None:
    converge(host, options())
    entries = converge(host, image_options(pinned(1)), check_mode=True, with_diff=True)["diff"]
    assert next(entry for entry in entries if entry["after_header"] == "image")["after"] == pinned(1) + "\n"
    assert not host.images, "check mode fetches nothing"


def test_removing_a_daemon_removes_its_images(host: EngineHost) -> None:
    converge(host, image_options(pinned(1)))
    result = converge(host, image_options(pinned(1), state="absent"))
    assert not host.images and any(pinned(1) in step for step in result["steps"])


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"reference": "registry.example.com/tiny:latest"}, "name@sha256"),
        ({"reference": ""}, "name@sha256"),
        ({"engine": "lxc"}, "there are: docker, podman"),
        ({"program": "tinyd"}, "absolute path"),
    ],
)
def test_invalid_image_options_are_refused(host: EngineHost, change: Any, message: str) -> None:
    with pytest.raises(Refused, match=message):
        converge(host, image_options(pinned(1), image=change))
    assert host.points == 0


def test_a_lost_manifest_is_written_again_with_the_version(host: EngineHost) -> None:
    result = converge(host, image_options(pinned(1)))
    host.remove("/opt/tiny/current/manifest.json")
    converge(host, image_options(pinned(1)))
    assert manifest_of(host, result["generation"])["version"] == "tinyd 1.0"


def test_the_shell_inspection_also_checks_for_the_image() -> None:
    desired = from_options(image_options(pinned(1)))
    assert desired.image and " ".join(image.inspect_command(desired.image)) in shell_inspection.script(desired).replace("'", "")
    engine = "stat 81ed 0 0 9 1.000000000 5 /usr/bin/podman"
    assert image.present(shell_inspection._InspectedHost(desired, engine + "\nimage\nover"), desired.image)
    with pytest.raises(shell_inspection.NotInspected):
        image.present(shell_inspection._InspectedHost(desired, engine + "\nover"), desired.image)


def test_a_unit_that_does_not_name_the_image_is_refused() -> None:
    with pytest.raises(Refused, match="as @image@"):
        from_options(dict(image_options(pinned(1)), unit=options()["unit"]))


def test_image_support_does_not_change_the_generation_of_a_binary() -> None:
    """Otherwise the next release of the collection would restart every daemon needlessly."""
    assert from_options(options()).generation == "fa81af2fb460"
