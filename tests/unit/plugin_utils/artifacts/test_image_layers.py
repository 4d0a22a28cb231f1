"""Extracting a program from an image: the result is the file that a container would see, verified against the digests."""

from __future__ import annotations

import io
import json
import pathlib
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_layers import Folder, archive_files, layers_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_tree import extract

from tests.support import oci
from tests.support.oci import Layout, folder, hard_link, layer, member, symlink

PATH = "/usr/bin/horaedb-server"
OLD, NEW = member("usr/bin/horaedb-server", b"old"), member("usr/bin/horaedb-server", b"new")
WHITEOUT = member("usr/bin/.wh.horaedb-server")
DIFF_ID = oci.digest_of(layer(OLD, compress=False))


@pytest.fixture
def layout(tmp_path: pathlib.Path) -> Layout:
    return Layout(tmp_path / "layout")


def extract_program(layout: Layout, tag: str = "", digest: str = "", architecture: str = "amd64") -> bytes:
    out = io.BytesIO()
    extract(layers_of(Folder(layout.path), tag, digest, architecture), PATH, out.write)
    return out.getvalue()


@pytest.mark.parametrize(
    ("layers", "content"),
    [
        pytest.param([[folder("usr/"), folder("usr/bin/"), OLD]], b"old", id="one layer"),
        pytest.param([[member("./usr/bin/horaedb-server", b"dotted")]], b"dotted", id="names that start with a dot"),
        pytest.param([[member("/usr/bin/horaedb-server", b"absolute")]], b"absolute", id="absolute names"),
        pytest.param([[OLD], [NEW]], b"new", id="the upper layer wins"),
        pytest.param([[OLD], [WHITEOUT], [NEW]], b"new", id="deleted and added again"),
        pytest.param([[OLD], [WHITEOUT, NEW]], b"new", id="a whiteout affects only lower layers"),
        pytest.param([[OLD], [NEW, WHITEOUT]], b"new", id="a whiteout after the file in the same layer"),
        pytest.param([[OLD], [NEW, member("usr/bin/.wh..wh..opq")]], b"new", id="added to an opaque folder"),
        pytest.param([[OLD, NEW]], b"new", id="twice in one layer"),
        pytest.param([[member("opt/db", b"real"), hard_link("usr/bin/horaedb-server", "opt/db")]], b"real", id="a hard link"),
        pytest.param(
            [[member("opt/db", b"real")], [hard_link("usr/bin/horaedb-server", "opt/db"), member("opt/.wh.db")]],
            b"real",
            id="a hard link whose target is deleted",
        ),
        pytest.param([[member("opt/db", b"real"), symlink("usr/bin/horaedb-server", "../../opt/db")]], b"real", id="a relative link"),
        pytest.param([[member("opt/db", b"real"), symlink("usr/bin/horaedb-server", "/opt/db")]], b"real", id="an absolute link"),
        pytest.param([[member("bin/horaedb-server", b"real"), symlink("usr/bin", "/bin")]], b"real", id="a linked folder"),
        pytest.param([[symlink("usr/bin", "../bin")], [member("bin/horaedb-server", b"real")]], b"real", id="a link into an upper layer"),
    ],
)
def test_extraction_respects_layer_order_whiteouts_and_links(layout: Layout, layers: Any, content: bytes) -> None:
    layout.image([layer(*members, compress=number % 2 == 0) for number, members in enumerate(layers)])
    assert extract_program(layout) == content


@pytest.mark.parametrize(
    ("layers", "message"),
    [
        pytest.param([[]], "there is no /usr/bin/horaedb-server in it", id="empty"),
        pytest.param([[OLD], [WHITEOUT]], "there is no /usr/bin/horaedb-server in it", id="deleted"),
        pytest.param([[folder("usr"), OLD], [member(".wh.usr")]], "there is no", id="parent folder deleted"),
        pytest.param([[OLD], [member("usr/bin/.wh..wh..opq")]], "there is no", id="opaque parent folder"),
        pytest.param([[OLD], [member("usr", b"a file")]], "there is no", id="a file instead of its folder"),
        pytest.param([[member("opt/horaedb-server", b"x")]], "there is /opt/horaedb-server", id="in another folder"),
        pytest.param([[folder("usr/bin/horaedb-server")]], "is not a file", id="a folder"),
        pytest.param([[symlink("usr/bin/horaedb-server", "horaedb-server")]], "loop of links", id="a symlink loop"),
        pytest.param([[symlink("usr/bin/horaedb-server", "/nowhere")]], "there is no", id="a dangling symlink"),
        pytest.param([[symlink("usr/bin/horaedb-server", "../../../../etc/passwd")]], "there is no", id="a link out of the image"),
        pytest.param([[member("usr/bin/horaedb-server", b"x", mode=0o644)]], r"can't be executed \(mode 0644\)", id="not executable"),
    ],
)
def test_a_missing_or_unusable_program_is_refused(layout: Layout, layers: Any, message: str) -> None:
    layout.image([layer(*members) for members in layers])
    with pytest.raises(Refused, match=message):
        extract_program(layout)


def test_the_image_for_the_host_architecture_is_chosen(layout: Layout) -> None:
    digest = layout.index({"amd64": [layer(OLD)], "arm64": [layer(NEW)]})
    assert (extract_program(layout), extract_program(layout, architecture="arm64")) == (b"old", b"new")
    assert extract_program(layout, digest=digest, architecture="arm64") == b"new"
    with pytest.raises(Refused, match="linux/s390x.*linux/amd64, linux/arm64"):
        extract_program(layout, architecture="s390x")


def test_an_image_for_another_architecture_is_refused(layout: Layout) -> None:
    layout.image([layer(OLD)], architecture="arm64")
    with pytest.raises(Refused, match="built for arm64 instead of amd64"):
        extract_program(layout)


def test_one_of_several_images_is_chosen_by_tag_or_digest(layout: Layout) -> None:
    first, second = layout.image([layer(OLD)], "v1"), layout.image([layer(NEW)], "example.com/db:v2")
    assert (extract_program(layout, tag="v1"), extract_program(layout, tag="v2")) == (b"old", b"new")
    assert (extract_program(layout, digest=first), extract_program(layout, digest=second)) == (b"old", b"new")
    for message, choice in (("more than one of its 2 images may be meant", {}), ("none of its 2 images is v3", {"tag": "v3"})):
        with pytest.raises(Refused, match=message):
            extract_program(layout, **choice)
    with pytest.raises(Refused, match="instead of sha256:"):
        extract_program(layout, digest="sha256:" + "0" * 64)


def test_an_image_in_an_index_is_found_by_its_own_digest(layout: Layout) -> None:
    layout.index({"amd64": [layer(OLD)], "arm64": [layer(NEW)]})
    index = json.loads(layout.blob(layout.top[0]["digest"]).read_text())
    assert extract_program(layout, digest=index["manifests"][0]["digest"]) == b"old"


@pytest.mark.parametrize("damage", ["truncated", "changed", "missing"])
@pytest.mark.parametrize("blob_kind", ["manifest", "config", "layer"])
def test_a_damaged_or_missing_blob_is_refused(layout: Layout, damage: str, blob_kind: str) -> None:
    """Every part of an image must be verified against its digest."""
    # A second layer, so that the damaged one isn't the one with the program.
    digest = layout.image([layer(member("etc/x", b"x" * 5000)), layer(OLD)])
    manifest = json.loads(layout.blob(digest).read_text())
    blob = layout.blob({"manifest": digest, "config": manifest["config"]["digest"], "layer": manifest["layers"][0]["digest"]}[blob_kind])
    content = blob.read_bytes()
    if damage == "missing":
        blob.unlink()
    else:
        blob.write_bytes(content[:-9] if damage == "truncated" else content[:-9] + b"x" * 9)
    message = {
        "truncated": r"is damaged: %d of %d bytes are there" % (len(content) - 9, len(content)),
        "changed": "its content has sha256",
        "missing": "is missing in it",
    }
    with pytest.raises(Refused, match=message[damage]):
        extract_program(layout)


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"\x28\xb5\x2f\xfd rest", "zstd, which this Python can't read"),
        (b"no tar" * 200, "can't be unpacked"),
        (layer(OLD)[: len(layer(OLD)) // 2], "can't be unpacked"),
    ],
)
def test_an_unreadable_layer_with_a_correct_digest_is_refused(
    layout: Layout, content: bytes, message: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(oci.gzip, "decompress", lambda content: content)
    layout.image([content])
    with pytest.raises(Refused, match=message):
        extract_program(layout)


@pytest.mark.parametrize(
    "text", ["{}", "[]", '{"manifests": [1]}', '{"manifests": [{"digest": "md5:1"}]}', "no json", '{"manifests": [{}]}']
)
def test_an_invalid_index_is_refused(layout: Layout, text: str) -> None:
    (layout.path / "index.json").write_text(text)
    with pytest.raises(Refused, match="not JSON|isn't one|names a blob|none of its 0"):
        extract_program(layout)


def extract_from_archive(path: pathlib.Path, tag: str = "", digest: str = "") -> bytes:
    out = io.BytesIO()
    with archive_files(path) as files:
        extract(layers_of(files, tag, digest, "amd64"), PATH, out.write)
    return out.getvalue()


def test_an_oci_archive_is_read_unless_it_is_truncated(layout: Layout, tmp_path: pathlib.Path) -> None:
    layout.image([layer(OLD)])
    path = layout.archive(tmp_path / "image.tar")
    assert extract_from_archive(path) == b"old"
    path.write_bytes(path.read_bytes()[:1500])
    with pytest.raises(Refused, match="isn't a complete tar archive|missing|damaged"):
        extract_from_archive(path)


def docker_save_archive(path: pathlib.Path, diff_id: str = DIFF_ID, architecture: str = "amd64") -> pathlib.Path:
    """Write an archive in the old format of `docker save`. The second layer is a link to the first."""
    config = {"architecture": architecture, "rootfs": {"diff_ids": [diff_id, diff_id]}}
    images = [{"Config": "c.json", "RepoTags": ["example.com/db:v1"], "Layers": ["a/layer.tar", "b/layer.tar"]}]
    texts = {"a/layer.tar": layer(OLD, compress=False), "c.json": json.dumps(config).encode(), "manifest.json": json.dumps(images).encode()}
    members = [member(name, text) for name, text in texts.items()]
    path.write_bytes(layer(*members, symlink("b/layer.tar", "../a/layer.tar"), compress=False))
    return path


@pytest.mark.parametrize("tag", ["", "v1"])
def test_a_docker_save_archive_is_read(tmp_path: pathlib.Path, tag: str) -> None:
    assert extract_from_archive(docker_save_archive(tmp_path / "image.tar"), tag) == b"old"


@pytest.mark.parametrize(
    ("image", "choice", "message"),
    [
        ({}, {"tag": "v2"}, "0 of its 1 images match. It contains: example.com/db:v1"),
        ({}, {"digest": DIFF_ID}, "has no digest"),
        ({"diff_id": "sha256:" + "0" * 64}, {}, "is damaged"),
        ({"architecture": "arm64"}, {}, "built for arm64"),
    ],
)
def test_a_docker_save_archive_is_verified(tmp_path: pathlib.Path, image: dict[str, str], choice: dict[str, str], message: str) -> None:
    with pytest.raises(Refused, match=message):
        extract_from_archive(docker_save_archive(tmp_path / "image.tar", **image), **choice)


def test_an_archive_without_an_image_is_refused(tmp_path: pathlib.Path) -> None:
    (tmp_path / "empty.tar").write_bytes(layer(compress=False))
    with pytest.raises(Refused, match="it isn't an image"):
        extract_from_archive(tmp_path / "empty.tar")
