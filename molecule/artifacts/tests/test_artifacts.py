"""Programs from container images: deployment, every way in which a pull can fail, upgrade. The tests run in the order of this file."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from tests.support import fingerprint, programs, registry
from tests.support.cluster import Cluster
from tests.support.operator import Operator
from tests.support.programs import DB, META
from tests.support.registry import PASSWORD, USER, Registry
from tests.support.rows import Rows

UNREACHABLE_REGISTRY = "docker://127.0.0.1:1"


@pytest.fixture
def untouched(on: Callable[[str], Any]) -> Iterator[None]:
    """Check that the test leaves the host unchanged, including processes and ports."""
    hosts = {"one": on("one")}
    before = fingerprint.take(hosts, fingerprint.CHANGING_PATHS)
    yield
    assert fingerprint.differences(before, fingerprint.take(hosts, fingerprint.CHANGING_PATHS)) == []


def by_tag(reference: str) -> str:
    return reference.partition("@")[0]


@pytest.mark.usefixtures("untouched")
def test_check_mode_resolves_a_tag(operator: Operator, first_images: Any) -> None:
    """Check mode changes no host, warns about a tag and names the digest to use instead."""
    tags = {name: by_tag(reference) for name, reference in first_images.references.items()}
    run = operator.done("site", "--check", "--diff", **registry.variables(tags))
    assert run.changed, run.output
    output = " ".join(run.output.split())
    for reference in first_images.references.values():
        assert "[artifact.source]" in output and "write %s." % reference in output, run.output


def test_a_cluster_is_deployed_from_a_registry(
    operator: Operator, cluster: Cluster, public_registry: Registry, first_images: Any, on: Callable[[str], Any]
) -> None:
    """The programs from the images run, and a second run doesn't need the registry."""
    run = operator.done("site", **registry.variables(first_images.references))
    assert "artifact.source" not in run.output, "a digest needs no warning:\n" + run.output
    cluster.assert_whole()
    assert_runs_images(on("one"), first_images)
    public_registry.stop()
    second_run = operator.done("site")
    assert second_run.changed == 0, second_run.output
    public_registry.start()


@pytest.fixture(scope="module")
def rows(cluster: Cluster) -> Rows:
    written = Rows(cluster)
    written.write()
    return written


def test_a_cluster_with_tags_is_operated_without_its_registry(operator, cluster, rows, public_registry, first_images, on):
    """The digest that each tag had last is used, with a warning."""
    operator.done("site", **registry.variables({name: by_tag(reference) for name, reference in first_images.references.items()}))
    public_registry.stop()
    try:
        for name in ("stop", "start", "restart", "backup"):
            operator.done(name)
        on("one").check_output("systemctl stop horaemeta && rm -rf /var/lib/horaemeta/*")
        operator.done("restore", extra={"horaemeta_restore_from": "newest"})
        run = operator.done("site")
    finally:
        public_registry.start()
    assert run.changed == 0 and "[artifact.source]" in run.output
    cluster.assert_whole()
    rows.assert_kept()
    operator.done("site", **registry.variables(first_images.references))


def no_such_digest(_registry: Registry, _images: Any, reference: str) -> str:
    return reference[:-8] + "00000000"


def no_such_tag(_registry: Registry, _images: Any, reference: str) -> str:
    return by_tag(reference) + "-gone"


def truncated_layer(public_registry: Registry, images: Any, reference: str) -> str:
    layer = public_registry.blob(layers(images)[0])
    layer.write_bytes(layer.read_bytes()[:-1000])
    return reference


def corrupted_layer(public_registry: Registry, images: Any, reference: str) -> str:
    layer = public_registry.blob(layers(images)[1])
    layer.write_bytes(layer.read_bytes()[:-100] + b"x" * 100)
    return reference


def unreachable_registry(_registry: Registry, _images: Any, reference: str) -> str:
    return UNREACHABLE_REGISTRY + reference[reference.index("/", len("docker://")) :]


def layers(images: Any) -> list[str]:
    layout = images.layouts[DB]
    return [entry["digest"] for entry in json.loads(layout.blob(layout.top[0]["digest"]).read_text())["layers"]]


@pytest.mark.usefixtures("rows", "untouched")
@pytest.mark.parametrize(
    ("break_image", "expect"),
    [
        (no_such_digest, "it has no such tag or digest"),
        (no_such_tag, "it has no such tag or digest"),
        (truncated_layer, "doesn't match the digest"),
        (corrupted_layer, "doesn't match the digest"),
        (unreachable_registry, "nothing listens there"),
    ],
)
def test_an_unavailable_image_is_refused(operator: Operator, public_registry: Registry, next_images: Any, break_image: Any, expect: str) -> None:
    """The data node's bad image is detected before the member, whose image is good, is changed."""
    bad_reference = break_image(public_registry, next_images, next_images.references[DB])
    assert_upgrade_refused(operator, expect, **registry.variables({**next_images.references, DB: bad_reference}))


@pytest.mark.usefixtures("rows", "untouched")
def test_an_interrupted_pull_stops_the_upgrade(operator: Operator, public_registry: Registry, next_images: Any) -> None:
    """No partial image is kept for the next run. The registry sends the manifest and part of a 2 MB layer."""
    with registry.cut(public_registry, 500_000) as proxy:
        cut_reference = next_images.references[DB].replace(public_registry.host, proxy.host)
        assert_upgrade_refused(operator, "the transfer was interrupted: try again", **registry.variables({**next_images.references, DB: cut_reference}))
        assert proxy.left <= 0, "the download was too short to be interrupted"


@pytest.mark.usefixtures("rows", "untouched")
def test_a_wrong_login_is_refused(operator: Operator, private_registry: Registry, next_images: Any) -> None:
    reference = private_registry.push(next_images.layouts[DB], DB, "v2")
    login = {"horaedb_cluster_registry_username": USER, "horaedb_cluster_registry_password": "wrong-canary"}
    run = assert_upgrade_refused(operator, "it requires a login: set horaedb_cluster_registry_username", **login, **registry.variables({DB: reference}))
    assert "canary" not in run.output


def assert_upgrade_refused(operator: Operator, expect: str, **more: Any) -> Any:
    """Check that the upgrade is refused with this message and the variables to correct."""
    run = operator.refused("upgrade", expect=("[artifact.binary] one:", expect, "horaedb_binary"), **more)
    assert "no host has been touched" in run.output, run.output
    return run


def test_an_upgrade_with_a_login_and_a_mirror(
    operator: Operator, cluster: Cluster, rows: Rows, private_registry: Registry, first_images: Any, next_images: Any, on: Callable[[str], Any]
) -> None:
    """An unreachable mirror is skipped and reported, the password isn't printed, and each manifest has the version."""
    view = cluster.assert_whole()
    references = {name: private_registry.push(layout, name, "v2") for name, layout in next_images.layouts.items()}
    mirrors: dict[str, Any] = {DB: [unreachable_registry(private_registry, next_images, references[DB]), references[DB]], META: references[META]}
    login = {"horaedb_cluster_registry_username": USER, "horaedb_cluster_registry_password": PASSWORD}
    run = operator.done("upgrade", "-vvv", **login, **registry.variables(mirrors))
    assert PASSWORD not in run.output
    output = " ".join(run.output.split())
    assert "[artifact.source]" in output and mirrors[DB][0] in output, run.output
    assert_runs_images(on("one"), next_images)
    assert cluster.assert_whole() == view
    rows.assert_kept()
    for daemon in ("horaemeta", "horaedb"):
        manifests = {link: on("one").check_output("cat /opt/%s/%s/manifest.json", daemon, link) for link in ("previous", "current")}
        for link, images in (("previous", first_images), ("current", next_images)):
            path = images.binaries["%s-server" % daemon]
            assert programs.digest(path) in manifests[link] and programs.number(path) in manifests[link], manifests


def assert_runs_images(host: Any, images: Any) -> None:
    """Check that both processes run the programs from these images."""
    for name, path in images.binaries.items():
        assert programs.running(host, name.removesuffix("-server")) == programs.digest(path)
