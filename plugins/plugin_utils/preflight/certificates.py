# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Check a TLS certificate and its key. ansible-core depends on the library `cryptography`, which is imported late because it is slow."""

from __future__ import annotations

import functools
from datetime import datetime, timedelta, timezone

WARN_BEFORE = timedelta(days=14)


@functools.cache
def problem(certificate: str, key: str) -> str:
    """Return the reason why haproxy can't use these PEM texts, or an empty text."""
    from cryptography import x509
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization

    try:
        public_key = x509.load_pem_x509_certificate(certificate.encode()).public_key()
    except (ValueError, UnsupportedAlgorithm):
        return "horaedb_tls_certificate doesn't contain a certificate."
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


def near_end(certificate: str) -> str:
    """Return the certificate's expiry date if it is near or past, else an empty text."""
    from cryptography import x509

    try:
        parsed = x509.load_pem_x509_certificate(certificate.encode())
    except ValueError:
        return ""
    # The first attribute exists since cryptography 42, which deprecates the second.
    end = getattr(parsed, "not_valid_after_utc", None) or parsed.not_valid_after.replace(tzinfo=timezone.utc)
    return end.date().isoformat() if end - datetime.now(timezone.utc) < WARN_BEFORE else ""
