"""Images as program sources: they are pulled once and cached by digest, and incomplete pulls leave nothing in the cache."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import pathlib
import shutil
import stat
import subprocess
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts import skopeo
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.controller_settings import DOWNLOAD_VARIABLES, download_settings_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.fetch_binary import source_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_program import ImageProgram
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.image_reference import image_reference
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.skopeo import Registry, Skopeo, explain

from tests.support.oci import Layout, layer, member

PATH = "/usr/bin/horaedb-server"
CONTENT = b"a program"
SHA256 = hashlib.sha256(CONTENT).hexdigest()
TAGGED_IMAGE = "docker://registry.example.com:5000/db:v1"


class FakeSkopeo:
    """A fake skopeo. `layout` is the registry's content. If `error_output` is set, every call fails with that message."""

    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.error_output = ""
        self.calls: list[list[str]] = []
        self.authfiles: list[tuple[int, Any]] = []

    def __call__(self, command: Sequence[str], **options: Any) -> subprocess.CompletedProcess[bytes]:
        assert options["timeout"] and options["stdin"] == subprocess.DEVNULL
        self.calls.append(list(command[1:]))
        self._record_authfile(command)
        if self.error_output:
            return subprocess.CompletedProcess(command, 1, b"", self.error_output.encode())
        if "inspect" in command:
            return subprocess.CompletedProcess(command, 0, self.layout.blob(self.layout.top[0]["digest"]).read_bytes(), b"")
        time.sleep(0.02)
        shutil.copytree(self.layout.path, command[-1].removeprefix("oci:"))
        return subprocess.CompletedProcess(command, 0, b"", b"")

    def _record_authfile(self, command: Sequence[str]) -> None:
        for option, value in zip(command, command[1:], strict=False):
            if option in ("--authfile", "--src-authfile"):
                mode = stat.S_IMODE(os.stat(value).st_mode)
                self.authfiles.append((mode, json.loads(pathlib.Path(value).read_text())))

    def subcommands(self) -> list[str]:
        return [call[2] for call in self.calls]


@pytest.fixture(autouse=True)
def skopeo_on_path(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(skopeo.shutil, "which", lambda name: "/usr/bin/" + name)


@pytest.fixture
def layout(tmp_path: pathlib.Path) -> Layout:
    image_layout = Layout(tmp_path / "layout")
    image_layout.image([layer(member(PATH, CONTENT))])
    return image_layout


@pytest.fixture
def client(layout: Layout) -> FakeSkopeo:
    return FakeSkopeo(layout)


@pytest.fixture
def cache(tmp_path: pathlib.Path) -> pathlib.Path:
    return tmp_path / "cache"


def image(
    client: Any, cache: pathlib.Path, text: str = TAGGED_IMAGE, expected: str | None = None, run: str = "one", registry: Registry | None = None
) -> ImageProgram:
    reference = image_reference(text)
    assert reference
    return ImageProgram(reference, PATH, expected, cache, Skopeo(registry or Registry(), "amd64", client), run)


def test_a_tag_is_resolved_and_pulled_once_per_run(client: FakeSkopeo, cache: pathlib.Path) -> None:
    """All hosts of a run must get the same image, even if the tag moves during the run."""
    digest = client.layout.top[0]["digest"]
    for _host in range(3):
        source = image(client, cache)
        assert source.sha256() == SHA256
        assert source.local().read_bytes() == CONTENT and source.size() == len(CONTENT)
    assert client.subcommands() == ["inspect", "copy"]
    assert client.calls[1][-2] == "docker://registry.example.com:5000/db@" + digest, "the pull uses the inspected digest"
    [remark] = source.remarks()
    assert "is a tag" in remark and "write %s@%s." % (TAGGED_IMAGE, digest) in remark
    assert image(client, cache, run="two").sha256() == SHA256
    assert client.subcommands() == ["inspect", "copy", "inspect"], "the same image isn't pulled again"


def test_with_a_digest_a_second_run_does_not_contact_the_registry(client: FakeSkopeo, cache: pathlib.Path) -> None:
    text = TAGGED_IMAGE + "@" + client.layout.top[0]["digest"]
    assert image(client, cache, text).local().read_bytes() == CONTENT
    client.error_output = "down"
    assert image(client, cache, text, run="two").sha256() == SHA256
    assert image(client, cache, text, run="two").local().read_bytes() == CONTENT
    assert image(client, cache, text).remarks() == [] and client.subcommands() == ["copy"]


def test_concurrent_hosts_share_one_pull(client: FakeSkopeo, cache: pathlib.Path) -> None:
    with ThreadPoolExecutor(5) as pool:
        contents = list(pool.map(lambda _host: image(client, cache).local().read_bytes(), range(5), timeout=20))
    assert contents == [CONTENT] * 5 and client.subcommands() == ["inspect", "copy"]


def test_a_checksum_is_returned_without_a_pull_and_verified_on_pull(client: FakeSkopeo, cache: pathlib.Path) -> None:
    assert image(client, cache, expected=SHA256).sha256() == SHA256 and client.calls == []
    with pytest.raises(Refused, match="sha256:%s.*%s.*%s.*sha256:%s" % ("0" * 64, PATH, TAGGED_IMAGE, SHA256)):
        image(client, cache, expected="0" * 64).local()
    with pytest.raises(Refused, match="Correct the checksum"):
        image(client, cache, expected="0" * 64).local()


def test_a_corrupt_or_deleted_cache_file_is_pulled_again(client: FakeSkopeo, cache: pathlib.Path) -> None:
    image(client, cache).local().write_bytes(b"corrupt")
    assert image(client, cache).local().read_bytes() == CONTENT
    image(client, cache).local().unlink()
    assert image(client, cache).local().read_bytes() == CONTENT
    assert client.subcommands().count("copy") == 3


def test_a_partial_pull_of_a_killed_run_is_cleaned_up(client: FakeSkopeo, cache: pathlib.Path) -> None:
    digest_file = image(client, cache, TAGGED_IMAGE + "@" + client.layout.top[0]["digest"])._digest_file()
    (digest_file.with_suffix(".part") / "blobs").mkdir(parents=True)
    assert image(client, cache).local().read_bytes() == CONTENT
    assert not list(cache.rglob("*.part*"))


@pytest.mark.parametrize("damage", [lambda blob: blob.write_bytes(blob.read_bytes()[:-5]), lambda blob: blob.unlink()])
def test_a_damaged_image_leaves_nothing_in_the_cache(client: FakeSkopeo, cache: pathlib.Path, damage: Any) -> None:
    """Otherwise the next run could find an incomplete program."""
    manifest = json.loads(client.layout.blob(client.layout.top[0]["digest"]).read_text())
    damage(client.layout.blob(manifest["layers"][0]["digest"]))
    with pytest.raises(Refused, match=r"^%s@sha256:\w+: (layer )?sha256:\w+ is (damaged|missing)" % TAGGED_IMAGE):
        image(client, cache).local()
    assert [path.name for path in (cache / "artifacts").iterdir()] == []
    assert not [path for path in (cache / "images").iterdir() if path.suffix != ".lock"]


@pytest.mark.parametrize("pinned", [False, True])
def test_a_registry_outage_is_reported_and_a_later_pull_works(client: FakeSkopeo, cache: pathlib.Path, pinned: bool) -> None:
    client.error_output = (
        'time="x" level=fatal msg="Get \\"https://registry.example.com/v2/\\": dial tcp 192.0.2.1:443: connect: connection refused"'
    )
    with pytest.raises(Refused, match="^%s.*: nothing listens there .*connection refused" % TAGGED_IMAGE):
        image(client, cache, TAGGED_IMAGE + "@sha256:" + "1" * 64 if pinned else TAGGED_IMAGE).local()
    client.error_output = ""
    assert image(client, cache, run="two").local().read_bytes() == CONTENT


@pytest.mark.parametrize("expected", [None, SHA256])
def test_a_tag_keeps_its_last_digest_while_the_registry_is_down(client: FakeSkopeo, cache: pathlib.Path, expected: str | None) -> None:
    image(client, cache).local()
    client.error_output = "toomanyrequests"
    for run in ("two", "two", "three"):
        source = image(client, cache, expected=expected, run=run)
        assert source.sha256() == SHA256 and source.local().read_bytes() == CONTENT
        assert source.remarks()[0] == TAGGED_IMAGE + ": toomanyrequests. The cached program from an earlier run is used."
    assert client.subcommands() == ["inspect", "copy", "inspect", "inspect"], "each run waits for the registry once"
    client.error_output = ""
    assert len(image(client, cache, run="four").remarks()) == 1


def test_a_moved_tag_keeps_its_last_digest_until_the_pull_succeeds(client: FakeSkopeo, cache: pathlib.Path, tmp_path: pathlib.Path) -> None:
    image(client, cache).local()
    client.layout = Layout(tmp_path / "moved")
    client.layout.image([layer(member(PATH, b"another"))])

    def refuse_pulls(command: Sequence[str], **options: Any) -> Any:
        return subprocess.CompletedProcess(command, 1, b"", b"toomanyrequests") if "copy" in command else client(command, **options)

    assert image(refuse_pulls, cache, run="two").local().read_bytes() == CONTENT
    assert image(client, cache, run="three").local().read_bytes() == b"another"


def test_an_unavailable_tag_without_a_last_digest_is_requested_once_per_run(client: FakeSkopeo, cache: pathlib.Path) -> None:
    """As the first of several mirrors, it would delay every task of every host."""
    client.error_output = "down"
    for _host in range(2):
        with pytest.raises(Refused, match="down"):
            image(client, cache).sha256()
    assert client.subcommands() == ["inspect"]


def test_only_skopeo_sees_the_registry_login(client: FakeSkopeo, cache: pathlib.Path) -> None:
    """The password must not appear on a command line, in a repr, or in a file that others can read or that outlives the call."""
    source = image(client, cache, registry=Registry("me", "canary"))
    source.local()
    auth = base64.b64encode(b"me:canary").decode()
    assert client.authfiles == [(0o600, {"auths": {"registry.example.com:5000": {"auth": auth}}})] * 2
    assert "canary" not in json.dumps(client.calls) + repr(source)
    for call in client.calls:
        assert not pathlib.Path(next(word for word in call if word.endswith("auth.json"))).exists()
    client.error_output = "unauthorized: authentication required"
    with pytest.raises(Refused, match="it requires a login: set horaedb_cluster_registry_username") as caught:
        image(client, cache, "docker://registry.example.com:5000/other:v1", registry=Registry("me", "canary")).local()
    assert "canary" not in str(caught.value)


def test_skopeo_gets_the_platform_and_tls_options(client: FakeSkopeo, cache: pathlib.Path) -> None:
    image(client, cache, registry=Registry(tls_verify=False)).local()
    inspect_call, copy_call = client.calls
    assert inspect_call == ["--override-os=linux", "--override-arch=amd64", "inspect", "--raw", "--tls-verify=false", TAGGED_IMAGE]
    assert copy_call[:6] == [*inspect_call[:2], "copy", "--quiet", "--dest-oci-accept-uncompressed-layers", "--src-tls-verify=false"]
    client.calls.clear()
    image(client, cache, TAGGED_IMAGE + "2").local()
    assert "--tls-verify=true" in client.calls[0] and client.authfiles == []


def test_a_missing_skopeo_gets_an_installation_hint(client: FakeSkopeo, cache: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(skopeo.shutil, "which", lambda _name: None)
    with pytest.raises(Refused, match="apt-get install skopeo.*oci-archive:/path"):
        image(client, cache).local()


def test_a_registry_timeout_is_reported(cache: pathlib.Path) -> None:
    def hang(command: Sequence[str], timeout: float, **_more: Any) -> Any:
        raise subprocess.TimeoutExpired(command, timeout)

    with pytest.raises(Refused, match="didn't answer within 60 s"):
        image(hang, cache).local()


@pytest.mark.parametrize(
    ("error_output", "words"),
    [
        ('level=fatal msg="reading manifest v9 in r/db: manifest unknown: manifest unknown"', "it has no such tag or digest ("),
        ('level=fatal msg="a: name unknown: repository name not known to registry"', "it has no such image ("),
        ('level=fatal msg="pinging: http: server gave HTTP response to HTTPS client"', "horaedb_cluster_registry_tls_verify=false ("),
        ('level=fatal msg="happened during read: Digest did not match, expected sha256:1, got sha256:2"', "doesn't match the digest ("),
        ('level=warning msg="x"\nlevel=fatal msg="reading blob: unexpected EOF"', "transfer was interrupted: try again ("),
        ("a bare word.", "a bare word"),
        ("", "skopeo printed nothing"),
    ],
)
def test_skopeo_errors_are_explained(error_output: str, words: str) -> None:
    assert words in explain(error_output)


def program_source(src: Any, **more: Any) -> Any:
    binary = {"name": "horaedb-server", "src": src, **more}
    return source_of(binary, lambda name: str(pathlib.Path(name).absolute()), download_settings_of(DOWNLOAD_VARIABLES))


def test_an_archive_needs_neither_a_network_nor_skopeo(layout: Layout, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "xdg"))
    monkeypatch.setattr(skopeo.shutil, "which", lambda _name: None)
    monkeypatch.chdir(tmp_path)
    layout.archive(tmp_path / "db.tar")
    digest = layout.top[0]["digest"]
    for src in ("oci-archive:db.tar", "oci-archive:%s/db.tar@%s" % (tmp_path, digest)):
        source = program_source(src)
        assert source.local().read_bytes() == CONTENT and source.sha256() == SHA256 and source.remarks() == []
    with pytest.raises(Refused, match="instead of sha256:"):
        program_source("oci-archive:db.tar@sha256:" + "0" * 64).sha256()
    with pytest.raises(Refused, match="there is no /opt/db in it"):
        program_source("oci-archive:db.tar", image_path="/opt/db").sha256()
    assert program_source("oci-archive:db.tar", checksum="sha256:" + SHA256).local().read_bytes() == CONTENT


def test_a_changed_archive_is_read_again(layout: Layout, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "xdg"))
    path = layout.archive(tmp_path / "db.tar")
    assert program_source("oci-archive:%s" % path).local().read_bytes() == CONTENT
    other = Layout(tmp_path / "other")
    other.image([layer(member(PATH, b"another"))])
    other.archive(path)
    assert program_source("oci-archive:%s" % path).local().read_bytes() == b"another"


def test_fetch_switches_accept_boolean_strings_and_refuse_other_values() -> None:
    with pytest.raises(Refused, match="horaedb_cluster_registry_tls_verify is neither true nor false"):
        download_settings_of({**DOWNLOAD_VARIABLES, "horaedb_cluster_registry_tls_verify": "perhaps"})
    settings = download_settings_of({**DOWNLOAD_VARIABLES, "horaedb_cluster_registry_tls_verify": "no", "horaedb_cluster_unchecked_downloads": "true"})
    assert (settings.registry, settings.unchecked) == (Registry(tls_verify=False), True)
