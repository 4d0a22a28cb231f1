# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""The key with which two data nodes recognise each other during the move of a shard."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone

# plugins/module_utils/rebalance/channel.py expects this name.
NAME = "horaedb-transfer"
# In both directions, because the hosts' clocks may be wrong.
VALIDITY = timedelta(days=30)


def create() -> str:
    """Return a new private key and its self-signed certificate, as PEM."""
    # The import takes time, and few runs need it.
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec

    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, NAME)])
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(timezone.utc)
    builder = x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key()).serial_number(x509.random_serial_number())
    certificate = builder.not_valid_before(now - VALIDITY).not_valid_after(now + VALIDITY).sign(key, hashes.SHA256())
    private_key = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return (private_key + certificate.public_bytes(serialization.Encoding.PEM)).decode()
