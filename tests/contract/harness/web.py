"""An HTTP client for the tests that returns status, content type and body separately."""

from __future__ import annotations

import http.client
import json
import urllib.error
import urllib.request
from dataclasses import dataclass
from typing import Any, Mapping, Optional

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@dataclass(frozen=True)
class Reply:
    status: int
    content_type: str
    text: str

    @property
    def body(self) -> Any:
        """Return the parsed JSON, or the text if it isn't JSON."""
        try:
            return json.loads(self.text)
        except ValueError:
            return self.text


def send_request(
    method: str, url: str, body: Any = None, raw: Optional[str] = None, headers: Optional[Mapping[str, str]] = None, timeout: float = 10
) -> Reply:
    """Send a request. Raises OSError if there is no answer."""
    data = raw.encode() if raw is not None else None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, dict(headers or {}), method=method)
    try:
        with OPENER.open(request, timeout=timeout) as response:
            return Reply(response.status, response.headers.get("Content-Type", ""), response.read().decode())
    except urllib.error.HTTPError as error:
        return Reply(error.code, error.headers.get("Content-Type", ""), _read_error_body(error))
    except http.client.HTTPException as error:
        raise ConnectionError("%s: %r" % (url, error)) from error


def _read_error_body(error: urllib.error.HTTPError) -> str:
    try:
        return error.read().decode()
    except http.client.HTTPException as read_error:
        raise ConnectionError("%s: %r" % (error.url, read_error)) from read_error


def status_of(url: str, timeout: float = 2) -> int:
    """Return the status of an answer, or 0 if there is none."""
    try:
        return send_request("GET", url, timeout=timeout).status
    except OSError:
        return 0
