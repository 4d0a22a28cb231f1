"""Resolving a path or URL to a file on the controller."""

from __future__ import annotations

import functools
import hashlib
import http.server
import os
import pathlib
import socket
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Iterator, List

import pytest
from ansible.module_utils.urls import open_url
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.cache import cache_dir, digest_of, once_in_a_run
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.fetch_binary import (
    Download,
    LocalFile,
    Mirrors,
    UncheckedDownload,
    redact_url,
)

CONTENT = b"a program" * 1000
SHA256 = hashlib.sha256(CONTENT).hexdigest()


class Handler(http.server.SimpleHTTPRequestHandler):
    requested_paths: List[str] = []

    def do_GET(self) -> None:
        self.requested_paths.append(self.path)
        if self.path == "/cut":
            self.send_response(200)
            self.send_header("Content-Length", "9000")
            self.end_headers()
            self.wfile.write(CONTENT[:100])
        else:
            super().do_GET()

    def log_message(self, format: str, *args: Any) -> None:
        pass


@pytest.fixture
def server(tmp_path: pathlib.Path) -> Iterator[str]:
    (tmp_path / "www").mkdir()
    (tmp_path / "www" / "program").write_bytes(CONTENT)
    Handler.requested_paths = []
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory=str(tmp_path / "www"))) as httpd:
        threading.Thread(target=httpd.serve_forever, daemon=True).start()
        yield "http://127.0.0.1:%d" % httpd.server_address[1]
        httpd.shutdown()


@pytest.fixture
def closed_url() -> Iterator[str]:
    """A URL that refuses connections. Its port is reserved, but nothing listens on it."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield "http://127.0.0.1:%d/x" % reserved.getsockname()[1]


@pytest.fixture
def program(tmp_path: pathlib.Path) -> pathlib.Path:
    (tmp_path / "program").write_bytes(CONTENT)
    return tmp_path / "program"


def test_a_file_is_hashed_once_and_again_when_it_changes(tmp_path: pathlib.Path, program: pathlib.Path) -> None:
    assert LocalFile(program, None, tmp_path / "c").sha256() == SHA256
    # A fake digest in the cache proves that the second result comes from the cache.
    digest_file = next(p for p in (tmp_path / "c" / "digests").iterdir() if not p.name.endswith(".lock"))
    digest_file.write_text("remembered")
    assert digest_of(program, tmp_path / "c") == "remembered"
    os.utime(program, ns=(1, 1))
    assert digest_of(program, tmp_path / "c") == SHA256


def test_a_url_is_fetched_once_and_only_when_it_is_needed(tmp_path: pathlib.Path, server: str) -> None:
    download = Download(server + "/program", SHA256, tmp_path / "c", open_url)
    assert download.sha256() == SHA256 and Handler.requested_paths == []
    assert download.local().read_bytes() == CONTENT
    download.local().write_bytes(b"corrupt")
    assert download.local().read_bytes() == CONTENT, "a corrupt copy is fetched again"
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(Download.local, [download] * 4, timeout=10))
    assert Handler.requested_paths == ["/program"] * 2


def test_a_file_url_works(tmp_path: pathlib.Path, program: pathlib.Path) -> None:
    assert Download(program.as_uri(), SHA256, tmp_path / "c", open_url).local().read_bytes() == CONTENT


@pytest.mark.parametrize(
    ("path", "words"),
    [
        ("/missing", "/missing answers 404"),
        ("/cut", "ended after 100 of 9000 bytes"),
        ("/program", "sha256:" + SHA256),
    ],
)
def test_a_bad_download_is_reported_and_leaves_no_file(tmp_path: pathlib.Path, server: str, path: str, words: str) -> None:
    with pytest.raises(Refused, match=words):
        Download(server + path, "0" * 64, tmp_path / "c", open_url).local()
    assert [p.name for p in (tmp_path / "c" / "artifacts").iterdir()] == ["0" * 64 + ".lock"]


def mirrors(tmp_path: pathlib.Path, *urls: str) -> Mirrors:
    return Mirrors([Download(url, SHA256, tmp_path / "c", open_url) for url in urls])


def test_mirrors_are_tried_in_order_and_failures_are_reported(tmp_path: pathlib.Path, server: str, closed_url: str) -> None:
    """A mirror with the wrong file must not stop the search, and must not be skipped silently."""
    (tmp_path / "www" / "other").write_bytes(b"another program")
    source = mirrors(tmp_path, server + "/missing", server + "/cut", server + "/other", closed_url, server + "/program", server + "/never")
    assert source.sha256() == SHA256 and Handler.requested_paths == []
    assert source.local().read_bytes() == CONTENT
    assert Handler.requested_paths == ["/missing", "/cut", "/other", "/program"]
    words = (
        "/missing answers 404",
        "/cut ended after 100 of 9000",
        "/other returned a file with sha256:",
        "can't fetch %s: Connection refused" % closed_url,
    )
    assert [word in remark for word, remark in zip(words, source.remarks())] == [True] * 4, source.remarks()
    assert len(source.remarks()) == 4 and "the next one was used" in source.remarks()[0]


def test_each_failure_is_reported_if_no_mirror_has_the_file(tmp_path: pathlib.Path, server: str, closed_url: str) -> None:
    with pytest.raises(Refused, match="none of 2 mirrors has it: .*/missing answers 404.*can't fetch %s: Connection refused" % closed_url):
        mirrors(tmp_path, server + "/missing", closed_url).local()


def test_every_source_has_a_size_after_its_download(tmp_path: pathlib.Path, server: str) -> None:
    """Otherwise the hosts' checks of free space pass."""
    url, cache = server + "/program", tmp_path / "c"
    assert Download(url, SHA256, cache, open_url).size() == 0 and Handler.requested_paths == []
    unchecked, download = UncheckedDownload(url, "one", cache, open_url), Download(url, SHA256, cache, open_url)
    sources = (unchecked, download, Mirrors([LocalFile(tmp_path / "gone", None, cache), download]))
    assert [source.size() for source in sources] == [len(CONTENT)] * 3


def test_mirrors_without_a_checksum_have_to_agree(tmp_path: pathlib.Path) -> None:
    """Otherwise two hosts could get different programs from different mirrors."""
    for name, content in (("a", CONTENT), ("b", b"another")):
        (tmp_path / name).write_bytes(content)
    first, second = (LocalFile(tmp_path / name, None, tmp_path / "c") for name in "ab")
    both = Mirrors([first, second])
    assert both.local() == tmp_path / "a"
    assert Mirrors([LocalFile(tmp_path / "gone", None, tmp_path / "c"), second]).local() == tmp_path / "b"

    class UnreadableFile(LocalFile):
        def local(self) -> pathlib.Path:
            raise Refused("lost.")

    with pytest.raises(Refused, match="another program, with sha256:"):
        Mirrors([UnreadableFile(tmp_path / "a", None, tmp_path / "c"), second]).local()


def test_an_unchecked_download_is_fetched_once_per_run_and_reported(tmp_path: pathlib.Path, server: str) -> None:
    """All hosts of a run must get the same file, and a later run must not get an outdated file."""

    def unchecked(run: str) -> UncheckedDownload:
        return UncheckedDownload(server + "/program?token=canary", run, tmp_path / "c", open_url)

    assert unchecked("one").sha256() == SHA256
    assert unchecked("one").local().read_bytes() == CONTENT
    [remark] = unchecked("one").remarks()
    assert server + "/program" in remark and "sha256:" + SHA256 in remark
    assert len(Handler.requested_paths) == 1
    (tmp_path / "www" / "program").write_bytes(b"changed")
    assert unchecked("two").local().read_bytes() == b"changed" and len(Handler.requested_paths) == 2
    unchecked("two").local().unlink()
    (tmp_path / "www" / "program").write_bytes(b"again")
    with pytest.raises(Refused, match="two different files"):
        unchecked("two").local()


def test_an_unchecked_download_keeps_its_last_file_while_the_url_fails(tmp_path: pathlib.Path, server: str) -> None:
    UncheckedDownload(server + "/program", "one", tmp_path / "c", open_url).local()
    (tmp_path / "www" / "program").unlink()
    source = UncheckedDownload(server + "/program", "two", tmp_path / "c", open_url)
    assert source.local().read_bytes() == CONTENT
    assert "answers 404" in source.remarks()[0] and "earlier run" in source.remarks()[0]


def test_once_in_a_run_caches_a_value_per_run(tmp_path: pathlib.Path) -> None:
    values = iter("abcd")
    assert "".join(once_in_a_run(tmp_path, run, "tag", lambda: next(values)).digest for run in ("1", "1", "2", "2", "", "")) == "aabbcd"


@pytest.mark.usefixtures("program")
@pytest.mark.parametrize(
    ("name", "expected", "message"),
    [
        ("missing", None, "No such file"),
        (".", None, "not a regular file"),
        ("program", "0" * 64, "sha256:%s, but .*/program on the controller has sha256:%s" % ("0" * 64, SHA256)),
    ],
)
def test_a_missing_file_a_directory_and_a_wrong_checksum_are_refused(tmp_path: pathlib.Path, name: str, expected: str | None, message: str) -> None:
    with pytest.raises(Refused, match=message):
        LocalFile(tmp_path / name, expected, tmp_path / "c").sha256()


def test_credentials_in_an_address_are_not_shown() -> None:
    assert redact_url("https://me:canary@example.com:8443/a?token=canary") == "https://example.com:8443/a"


@pytest.mark.parametrize(("read_only", "expected"), [((), "home/.cache"), (("home",), "ansible"), (("home", "ansible"), "run")])
@pytest.mark.parametrize("home", ["home", "home/missing"])
def test_the_cache_is_in_the_first_writable_directory(
    monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path, read_only: tuple[str, ...], expected: str, home: str
) -> None:
    for name in ("home", "ansible"):
        (tmp_path / name).mkdir()
    monkeypatch.setenv("HOME", str(tmp_path / home))
    monkeypatch.setattr("ansible.constants.ANSIBLE_HOME", str(tmp_path / "ansible"))
    monkeypatch.setattr("ansible.constants.DEFAULT_LOCAL_TMP", str(tmp_path / "run"))
    # Permissions don't apply to root.
    monkeypatch.setattr("os.access", lambda path, _mode: path.relative_to(tmp_path).parts[0] not in read_only)
    assert cache_dir({}) == tmp_path / expected.replace("home", home) / "horaedb.cluster"


def test_a_home_in_which_no_directory_can_be_created_is_passed_over(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    monkeypatch.setenv("HOME", "/proc/missing")
    monkeypatch.setattr("ansible.constants.ANSIBLE_HOME", str(tmp_path))
    # Some kernels tell root that /proc is writable.
    monkeypatch.setattr("os.access", lambda _path, _mode: True)
    assert cache_dir({}) == tmp_path / "horaedb.cluster"


def test_the_cache_directory_follows_xdg_cache_home() -> None:
    assert cache_dir({"XDG_CACHE_HOME": "/x"}) == pathlib.Path("/x/horaedb.cluster")
