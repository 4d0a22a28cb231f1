"""Self-signed certificates for HTTPS."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable
from datetime import datetime, timedelta, timezone

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec


def variables(addresses: Iterable[str] = ("192.0.2.21", "192.0.2.22", "192.0.2.23"), days: int = 90, passphrase: bytes = b"", age: int = 30) -> dict[str, str]:
    """Return a new certificate and its key as inventory variables. It has been valid for `age` days, and has `days` left."""
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(timezone.utc)
    name = x509.Name.from_rfc4514_string("CN=horaedb")
    builder = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number(), now - timedelta(days=age), now + timedelta(days=days))
    names = [x509.IPAddress(ipaddress.ip_address(address)) if address[0].isdigit() else x509.DNSName(address) for address in addresses]
    if names:
        builder = builder.add_extension(x509.SubjectAlternativeName(names), False)
    encryption = serialization.BestAvailableEncryption(passphrase) if passphrase else serialization.NoEncryption()
    return {
        "horaedb_tls_certificate": builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode(),
        "horaedb_tls_key": key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption).decode(),
    }
