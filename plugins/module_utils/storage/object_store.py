# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Access an object store as HoraeDB does: S3 in path style, or Aliyun OSS."""

from __future__ import annotations

import ipaddress
import re
import time
from dataclasses import dataclass, replace
from typing import Any, Dict, Mapping, Optional, Tuple
from urllib.parse import urlsplit

from ansible_collections.horaedb.cluster.plugins.module_utils.errors import Failure
from ansible_collections.horaedb.cluster.plugins.module_utils.storage import connection, signing
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.connection import StorageAnswer
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.proxy import Proxy, proxy_of
from ansible_collections.horaedb.cluster.plugins.module_utils.storage.signing import Query

KEYS = ("endpoint", "bucket", "prefix", "region", "key_id", "key_secret")

# The collection's own objects are inside the prefix, which HoraeDB's credentials can access. HoraeDB's names below it begin
# with the number of a space, so a name that begins with a dot is never one of them and comes first in a listing.
OWN = ".horaedb-cluster-"
OWNER = OWN + "owner"
PROBE = OWN + "check-"


class BadEndpoint(Failure):
    """An endpoint that HoraeDB would misunderstand. The text continues a sentence that begins with the endpoint, without a full stop."""

    kind = "storage.bad_endpoint"


@dataclass(frozen=True)
class Endpoint:
    secure: bool
    host: str
    port: int

    @property
    def netloc(self) -> str:
        """The Host header."""
        host = "[%s]" % self.host if ":" in self.host else self.host
        return host if self.port == (443 if self.secure else 80) else "%s:%d" % (host, self.port)

    @property
    def url(self) -> str:
        return "%s://%s" % ("https" if self.secure else "http", self.netloc)


def endpoint_of(text: str, bucket: str, kind: str = "S3") -> Endpoint:
    """Parse an endpoint as HoraeDB does. Raises BadEndpoint.

    Without a scheme, S3 is reached by https and Aliyun by http. If the first label of an S3 host is the bucket's name, HoraeDB removes it.
    """
    if "@" in text:
        raise BadEndpoint("has a login before the host, which HoraeDB doesn't support")
    scheme, separator, rest = text.partition("://")
    try:
        parts = urlsplit(text if separator else "%s://%s" % ("http" if kind == "Aliyun" else "https", text))
        port, host = parts.port, parts.hostname or ""
    except ValueError:
        raise BadEndpoint("has no valid address, or no valid port") from None
    if separator and scheme not in ("http", "https"):
        raise BadEndpoint("begins with %s://; HoraeDB supports http:// and https://" % scheme)
    if not host or re.search(r"\s", rest or text):
        raise BadEndpoint("names no host")
    if parts.path not in ("", "/") or parts.query or parts.fragment:
        raise BadEndpoint("has a path, which would change the location of the objects")
    if kind == "Aliyun" and _is_address(host):
        raise BadEndpoint("is an address, and HoraeDB would add the bucket to it; Aliyun needs a name")
    if kind != "Aliyun" and bucket and host.startswith(bucket.lower() + "."):
        host = host[len(bucket) + 1 :]
    secure = parts.scheme == "https"
    return Endpoint(secure, host, port or (443 if secure else 80))


def _effective_endpoint(endpoint: Endpoint, kind: str, bucket: str, region: str) -> Endpoint:
    """The host to which HoraeDB 2.1.0 connects."""
    if kind == "Aliyun":
        # A defect of 2.1.0: both HoraeDB and its library add the bucket.
        return replace(endpoint, host="%s.%s.%s" % (bucket, bucket, endpoint.host))
    if endpoint == Endpoint(True, "s3.amazonaws.com", 443) and region:
        return replace(endpoint, host="s3.%s.amazonaws.com" % region)
    return endpoint


@dataclass(frozen=True)
class Store:
    """An object store. `key_secret` and `environment` contain secrets, so never print it."""

    kind: str
    endpoint: Endpoint
    bucket: str
    prefix: str
    region: str
    key_id: str
    key_secret: str
    environment: Mapping[str, str]
    timeout: float

    @classmethod
    def of(cls, table: Mapping[str, Any], environment: Mapping[str, str], timeout: float) -> Store:
        """Create a store from [analytic.storage.object_store] and the environment of the process. Raises BadEndpoint."""
        text: Dict[str, str] = {key: str(table.get(key) or "") for key in KEYS}
        kind = str(table["type"])
        endpoint = endpoint_of(text["endpoint"].strip(), text["bucket"], kind)
        return cls(
            kind=kind,
            endpoint=_effective_endpoint(endpoint, kind, text["bucket"], text["region"]),
            bucket=text["bucket"],
            prefix=text["prefix"].strip().strip("/"),
            region=text["region"],
            key_id=text["key_id"],
            key_secret=text["key_secret"],
            environment={name: str(value) for name, value in environment.items()},
            timeout=timeout,
        )

    @property
    def place(self) -> str:
        """Bucket and prefix, for messages."""
        return "/".join(filter(None, [self.bucket, self.prefix]))

    @property
    def signed(self) -> bool:
        """True if there are keys. Without them HoraeDB uses the credentials of its environment, which can't be tested from here."""
        return bool(self.key_id and self.key_secret)

    @property
    def proxy(self) -> Optional[Proxy]:
        return proxy_of(self.endpoint.secure, self.endpoint.host, self.environment)

    def key(self, name: str) -> str:
        return "/".join(filter(None, [self.prefix, name]))

    def request(self, method: str, key: str = "", query: Query = (), body: bytes = b"") -> StorageAnswer:
        """Send a request. Raises connection.Broken."""
        netloc, now = self.endpoint.netloc, time.time()
        # For OSS, the bucket is in the host name.
        path = signing.path_of(*([] if self.kind == "Aliyun" else [self.bucket]), *([key] if key else []))
        if self.kind == "Aliyun":
            headers = dict(signing.oss(method, self.bucket, key, self.key_id, self.key_secret, now), host=netloc)
        else:
            headers = signing.sigv4(method, netloc, path, query, body, self.region, self.key_id, self.key_secret, now)
        if not self.signed:
            del headers["authorization"]
        target, proxy = path + ("?" + signing.query_of(query) if query else ""), self.proxy
        if proxy and not self.endpoint.secure:
            target, headers = "http://%s%s" % (netloc, target), {**headers, **proxy.headers}
        sock = connection.connect(self.endpoint.host, self.endpoint.port, self.endpoint.secure, proxy, self.timeout)
        return connection.request(sock, method, target, headers, body, self.timeout)

    def listing(self) -> StorageAnswer:
        """Return the first names below the prefix. The collection's own names come first."""
        prefix = self.prefix + "/" if self.prefix else ""
        query = [("prefix", prefix), ("max-keys", "50")]
        return self.request("GET", query=query if self.kind == "Aliyun" else [("list-type", "2"), *query])


def _is_address(host: str) -> bool:
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


def names_in(listing: bytes) -> Tuple[str, ...]:
    """Return the keys in a listing, without the collection's own."""
    keys = re.findall(r"<Key>([^<]*)</Key>", listing.decode("utf-8", "replace"))
    return tuple(key for key in keys if not key.rpartition("/")[2].startswith(OWN))


def error_field(answer: StorageAnswer, name: str) -> str:
    """Return an element of an error document. S3 and OSS use the same elements."""
    match = re.search(r"<%s>([^<]*)</%s>" % (name, name), answer.body.decode("utf-8", "replace"))
    return match.group(1).strip() if match else ""
