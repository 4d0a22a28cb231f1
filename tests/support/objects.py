"""moto's S3 server, which checks users, keys, policies and signatures."""

from __future__ import annotations

import contextlib
import json
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import boto3
from botocore.config import Config
from moto.server import ThreadedMotoServer

REGION = "eu-central-1"
PREFIX = "production"
# The server runs on this machine and can't be reached through a proxy.
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
# The permissions that HoraeDB needs below its prefix.
EVERYTHING = ("s3:ListBucket", "s3:GetObject", "s3:PutObject", "s3:DeleteObject")


@dataclass(frozen=True)
class Keys:
    key_id: str
    key_secret: str


class Objects:
    """An S3 server. `url` is its address for clients that use `address`. `admin` has all permissions."""

    def __init__(self, server: ThreadedMotoServer, address: str) -> None:
        self.url = "http://%s:%d" % (address, server.get_host_and_port()[1])
        config = Config(s3={"addressing_style": "path"}, proxies={})
        self._settings = {"region_name": REGION, "endpoint_url": self.url, "config": config}
        # moto's state belongs to the process, so it would include users and buckets of another server.
        self._control("reset", b"")
        self._skip_authentication(10**6)
        first: dict[str, Any] = {"aws_access_key_id": "first", "aws_secret_access_key": "first", **self._settings}
        self._iam = boto3.client("iam", **first)
        self._admin = self.user("admin", "*")
        self.admin = boto3.client(
            "s3", aws_access_key_id=self._admin.key_id, aws_secret_access_key=self._admin.key_secret, **self._settings
        )

    def _skip_authentication(self, requests: int) -> None:
        """Accept this number of requests without checking them. moto counts them."""
        self._control("reset-auth", b"%d" % requests)

    def _control(self, action: str, body: bytes) -> None:
        request = urllib.request.Request("%s/moto-api/%s" % (self.url, action), body, {"Content-Type": "text/plain"})
        OPENER.open(request, timeout=10).close()

    def user(self, name: str, *actions: str) -> Keys:
        """Create a user with these permissions on everything."""
        self._skip_authentication(10**6)
        statement = {"Effect": "Allow", "Action": list(actions), "Resource": "*"}
        self._iam.create_user(UserName=name)
        self._iam.put_user_policy(UserName=name, PolicyName="p", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
        key = self._iam.create_access_key(UserName=name)["AccessKey"]
        self._skip_authentication(0)
        return Keys(key["AccessKeyId"], key["SecretAccessKey"])

    def bucket(self, name: str) -> None:
        self.admin.create_bucket(Bucket=name, CreateBucketConfiguration={"LocationConstraint": REGION})

    def names(self, bucket: str) -> list[str]:
        return [entry["Key"] for entry in self.admin.list_objects_v2(Bucket=bucket).get("Contents", [])]

    def text(self, bucket: str, key: str) -> str:
        return str(self.admin.get_object(Bucket=bucket, Key=key)["Body"].read().decode())

    def table(self, keys: Keys, bucket: str, **overrides: object) -> dict[str, Any]:
        """Return the settings for [analytic.storage.object_store]."""
        return {
            "type": "S3",
            "endpoint": self.url,
            "region": REGION,
            "bucket": bucket,
            "prefix": PREFIX,
            "key_id": keys.key_id,
            "key_secret": keys.key_secret,
            **overrides,
        }


@contextlib.contextmanager
def objects(address: str = "127.0.0.1") -> Iterator[Objects]:
    server = ThreadedMotoServer(ip_address=address, port=0, verbose=False)
    server.start()
    try:
        yield Objects(server, address)
    finally:
        server.stop()
