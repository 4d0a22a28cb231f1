"""Resolving an image name or archive to the reference that an engine runs, which is always a digest."""

from __future__ import annotations

import gzip
import io
import json
import tarfile
from pathlib import Path

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.container_image import HostImage, host_image, packages_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_reference import ImageReference

from tests.support.oci import INDEX, Layout, digest_of, docker_archive, layer, member

DIGEST = "sha256:" + "a" * 64
NOT_AN_IMAGE = "podman runs images, but .* isn't an image"


@pytest.fixture(autouse=True)
def cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))


def resolve_image(src: object, checksum: str | None = None) -> HostImage:
    return host_image({"engine": "podman", "src": src, "checksum": checksum}, lambda path: path, "amd64")


def oci_archive(path: Path, *tags: str) -> tuple[Path, list[str]]:
    """Create an OCI archive, and return its path and the IDs of its images."""
    layout = Layout(path / "layout")
    manifests = [layout.image([layer(member("usr/bin/horaedb-server", tag.encode()))], tag) for tag in tags]
    ids = [str(json.loads(layout.blob(manifest).read_text())["config"]["digest"]) for manifest in manifests]
    return layout.archive(path / "oci.tar"), ids


@pytest.mark.parametrize(
    ("name", "registry", "qualified_name"),
    [
        ("apache/horaedb-server", "docker.io", "docker.io/apache/horaedb-server"),
        ("tiny", "docker.io", "docker.io/library/tiny"),
        ("localhost/tiny", "localhost", "localhost/tiny"),
        ("registry:5000/tiny", "registry:5000", "registry:5000/tiny"),
        ("registry.example.com:5000/h/tiny", "registry.example.com:5000", "registry.example.com:5000/h/tiny"),
    ],
)
def test_an_image_in_a_registry_is_run_by_its_qualified_name_and_digest(name: str, registry: str, qualified_name: str) -> None:
    """Without a registry in the name, podman takes it from its configuration, which may differ between hosts."""
    assert resolve_image("docker://%s:v2.1.0@%s" % (name, DIGEST)) == HostImage("%s@%s" % (qualified_name, DIGEST))
    assert ImageReference("docker", name).registry == registry


@pytest.mark.parametrize(
    ("src", "checksum", "message"),
    [
        ("docker://apache/horaedb-server:v2.1.0", None, "has no digest.*skopeo inspect --format '{{.Digest}}' docker://apache/horaedb-server:v2.1.0"),
        ("docker://apache/horaedb-server@" + DIGEST, DIGEST, "Remove the checksum"),
        ("build/horaedb-server", None, NOT_AN_IMAGE),
        ("https://example.com/horaedb-server", None, NOT_AN_IMAGE),
        ("", None, NOT_AN_IMAGE),
        (["docker://a/b@" + DIGEST], None, NOT_AN_IMAGE),
    ],
)
def test_a_source_must_be_an_image_that_only_its_digest_pins(src: object, checksum: str | None, message: str) -> None:
    with pytest.raises(Refused, match=message):
        resolve_image(src, checksum)


@pytest.mark.parametrize("src", ["https://me:canary@example.com/db?token=canary", ["https://me:canary@example.com/db", "/x"]])
def test_a_refused_source_is_shown_without_its_password(src: object) -> None:
    with pytest.raises(Refused, match="but https://example.com/db.* isn't an image") as caught:
        resolve_image(src)
    assert "canary" not in str(caught.value)


@pytest.mark.parametrize(("transport", "make_archive"), [("oci-archive", oci_archive), ("docker-archive", docker_archive)])
def test_an_image_from_an_archive_is_run_by_its_id(tmp_path: Path, transport: str, make_archive: object) -> None:
    path, (first, second) = make_archive(tmp_path, "v1", "v2")  # type: ignore[operator]
    assert resolve_image("%s:%s:v1" % (transport, path)) == HostImage(first, path)
    assert resolve_image("%s:%s:v2" % (transport, path)) == HostImage(second, path)
    for tag, words in ((":v3", "it has 0 images|none of its 2 images is v3"), ("", "it has 2 images|more than one of its 2 images")):
        with pytest.raises(Refused, match="is not the archive of one image: (%s)" % words):
            resolve_image("%s:%s%s" % (transport, path, tag))


def test_a_multi_architecture_archive_gives_the_image_for_the_host(tmp_path: Path) -> None:
    """docker buildx and `skopeo copy --all` write such archives."""
    layout = Layout(tmp_path / "layout")
    digest = layout.index({"amd64": [layer(member("a"))], "arm64": [layer(member("b"))]}, "v1")
    manifests = [json.loads(layout.blob(entry["digest"]).read_text()) for entry in json.loads(layout.blob(digest).read_text())["manifests"]]
    image = {"engine": "podman", "src": "oci-archive:%s:v1" % layout.archive(tmp_path / "oci.tar")}
    references = [host_image(image, str, architecture).reference for architecture in ("amd64", "arm64")]
    assert references == [manifest["config"]["digest"] for manifest in manifests]
    with pytest.raises(Refused, match="no image for linux/riscv64, only for linux/amd64, linux/arm64"):
        host_image(image, str, "riscv64")


def test_an_attestation_entry_in_the_index_is_ignored(tmp_path: Path) -> None:
    """An ordinary `docker buildx build` writes an index with one image and one entry that isn't an image."""
    layout = Layout(tmp_path / "layout")
    inner = json.loads(layout.blob(layout.index({"amd64": [layer(member("a"))]})).read_text())
    [entry] = inner["manifests"]
    inner["manifests"].append(dict(entry, platform={"os": "unknown", "architecture": "unknown"}))
    content = json.dumps(inner).encode()
    layout.blob(digest_of(content)).write_bytes(content)
    (layout.path / "index.json").write_text(json.dumps({"manifests": [{"mediaType": INDEX, "digest": digest_of(content), "size": len(content)}]}))
    manifest = json.loads(layout.blob(entry["digest"]).read_text())
    assert resolve_image("oci-archive:%s" % layout.archive(tmp_path / "oci.tar")).reference == manifest["config"]["digest"]


@pytest.mark.parametrize("tag", ["v1", "v2"])
def test_docker_gets_a_loadable_archive_tagged_with_the_name_to_run(tmp_path: Path, tag: str) -> None:
    """docker must be able to load the image of an OCI archive, under the name that the unit uses."""
    shared, tag_layer = layer(member("a")), layer(member("b", tag.encode()))
    layout = Layout(tmp_path / "layout")
    manifests = {name: json.loads(layout.blob(layout.image([shared, tag_layer, shared], name)).read_text()) for name in ("v1", "v2")}
    image = host_image({"engine": "docker", "src": "oci-archive:%s:%s" % (layout.archive(tmp_path / "oci.tar"), tag)}, str, "amd64")
    with tarfile.open(image.loadable()) as archive:
        [archive_manifest] = json.load(archive.extractfile("manifest.json") or io.BytesIO())
        contents = {name: digest_of((archive.extractfile(name) or io.BytesIO()).read()) for name in archive.getnames()}
    assert archive_manifest["RepoTags"] == [image.reference]
    assert [contents[archive_manifest["Config"]]] == [manifests[tag]["config"]["digest"]] == ["sha256:" + image.reference[-64:]]
    assert [contents[name] for name in archive_manifest["Layers"]] == [digest_of(content) for content in (shared, tag_layer, shared)]
    assert len(contents) == 4


def test_podman_gets_the_archive_itself(tmp_path: Path) -> None:
    path, _ids = oci_archive(tmp_path, "v1")
    assert resolve_image("oci-archive:%s" % path).loadable() == path


def test_the_image_id_comes_from_the_content_not_the_file_name(tmp_path: Path) -> None:
    path, (image_id,) = docker_archive(tmp_path, "v1", lie=True)
    assert resolve_image("docker-archive:%s" % path).reference == image_id


def test_a_compressed_archive_is_read(tmp_path: Path) -> None:
    path, (image_id,) = docker_archive(tmp_path, "v1")
    packed = tmp_path / "docker.tar.gz"
    packed.write_bytes(gzip.compress(path.read_bytes()))
    assert resolve_image("docker-archive:%s" % packed).reference == image_id


@pytest.mark.parametrize("content", [b"", b"no archive", gzip.compress(b"x" * 10000, mtime=0)[:50]], ids=["empty", "text", "cut off"])
def test_a_file_that_is_not_an_archive_is_refused(tmp_path: Path, content: bytes) -> None:
    path = tmp_path / "broken.tar"
    path.write_bytes(content)
    with pytest.raises(Refused, match="is not the archive of one image"):
        resolve_image("docker-archive:%s" % path)


@pytest.mark.parametrize(
    ("transport", "checksum", "message"), [("oci-archive", None, "index.json is missing in it"), ("docker-archive", DIGEST, "Correct the checksum")]
)
def test_an_archive_with_another_format_or_checksum_is_refused(tmp_path: Path, transport: str, checksum: str | None, message: str) -> None:
    path, _ids = docker_archive(tmp_path, "v1")
    with pytest.raises(Refused, match=message):
        resolve_image("%s:%s" % (transport, path), checksum)


def test_podman_is_installed_with_crun_and_unknown_engines_are_refused() -> None:
    assert [package["name"] for package in packages_of("podman")] == ["podman", "crun"]
    with pytest.raises(Refused, match="there are: docker, podman"):
        packages_of("rkt")
