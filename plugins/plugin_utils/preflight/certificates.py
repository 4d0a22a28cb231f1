# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check a TLS certificate and its key. ansible-core depends on the library `cryptography`, which is imported late because it is slow."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator, Sequence
from datetime import datetime, timezone
from typing import TYPE_CHECKING, Optional

if TYPE_CHECKING:
    from cryptography import x509


@functools.cache
def problem(certificate: str, key: str) -> str:
    """Return the reason why haproxy can't use these PEM texts, or an empty text."""
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization

    try:
        public_key = _chain(certificate)[0].public_key()
    except (IndexError, ValueError, UnsupportedAlgorithm):
        return "horaedb_tls_certificate doesn't contain a certificate, or contains a damaged one."
    try:
        private_key = serialization.load_pem_private_key(key.encode(), None)
    except TypeError:
        return "horaedb_tls_key has a passphrase; protect it with Ansible Vault instead."
    except (ValueError, UnsupportedAlgorithm):
        return "horaedb_tls_key doesn't contain a private key."
    form = serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
    if private_key.public_key().public_bytes(*form) != public_key.public_bytes(*form):
        return "horaedb_tls_key isn't the key of the first certificate in horaedb_tls_certificate."
    return ""


def validity(certificate: str) -> Iterator[tuple[str, datetime, datetime]]:
    """Yield a description, the start and the end of each certificate in the chain."""
    for position, parsed in enumerate(_chain(certificate), 1):
        description = "certificate %d of the chain (%s)" % (position, parsed.subject.rfc4514_string()) if position > 1 else "the certificate"
        # The first attributes exist since cryptography 42, which deprecates the others.
        start = getattr(parsed, "not_valid_before_utc", None) or parsed.not_valid_before.replace(tzinfo=timezone.utc)
        end = getattr(parsed, "not_valid_after_utc", None) or parsed.not_valid_after.replace(tzinfo=timezone.utc)
        yield description, start, end


def server_names(certificate: str) -> Optional[list[str]]:
    """Return the names and addresses for which clients accept the certificate, or None if it can't be read. Clients ignore the common name."""
    from cryptography import x509

    try:
        names = _chain(certificate)[0].extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except x509.ExtensionNotFound:
        return []
    except (IndexError, ValueError, x509.DuplicateExtension, x509.UnsupportedGeneralNameType):
        return None
    return [*(name.lower() for name in names.get_values_for_type(x509.DNSName)), *map(str, names.get_values_for_type(x509.IPAddress))]


def covers(names: Sequence[str], address: str) -> bool:
    """Return whether one of a certificate's names matches the address. A wildcard stands for one label."""
    address = address.lower().rstrip(".")
    return address in names or "*." + address.partition(".")[2] in names


@functools.cache
def _chain(text: str) -> list[x509.Certificate]:
    """Return the certificates in a PEM text, or none if one is damaged. cryptography only has such a function since version 39."""
    from cryptography import x509

    try:
        return [x509.load_pem_x509_certificate(block.encode()) for block in re.split("(?=-----BEGIN CERTIFICATE-----)", text)[1:]]
    except (ValueError, x509.InvalidVersion):
        return []
