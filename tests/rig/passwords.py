# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What a client makes of its password for mysql_native_password and caching_sha2_password."""
import hashlib
import itertools

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

NATIVE, CACHING_SHA2 = b'mysql_native_password', b'caching_sha2_password'
# Packets of caching_sha2_password: an OK follows; the server wants the password itself; the client wants the RSA key.
FAST_PATH, FULL_AUTHENTICATION, KEY_REQUEST = b'\1\3', b'\1\4', b'\2'


def xor(data: bytes, mask: bytes) -> bytes:
    return bytes(one ^ other for one, other in zip(data, itertools.cycle(mask)))


def token(plugin: bytes, password: str, scramble: bytes) -> bytes:
    if not password:
        return b''
    if plugin == NATIVE:
        once = hashlib.sha1(password.encode()).digest()
        return xor(once, hashlib.sha1(scramble + hashlib.sha1(once).digest()).digest())
    once = hashlib.sha256(password.encode()).digest()
    return xor(once, hashlib.sha256(hashlib.sha256(once).digest() + scramble).digest())


def encrypted(password: str, scramble: bytes, pem: bytes) -> bytes:
    key = serialization.load_pem_public_key(pem)
    assert isinstance(key, rsa.RSAPublicKey)
    return key.encrypt(xor(password.encode() + b'\0', scramble), padding.OAEP(padding.MGF1(hashes.SHA1()), hashes.SHA1(), None))
