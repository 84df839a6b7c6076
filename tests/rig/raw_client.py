# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MySQL client that sends what it is told to, right or wrong, and cut where it is told to."""
import socket
import struct
from types import TracebackType

LONG_PASSWORD, PROTOCOL_41, TRANSACTIONS, SECURE_CONNECTION, PLUGIN_AUTH = 1, 1 << 9, 1 << 13, 1 << 15, 1 << 19
CAPABILITIES = LONG_PASSWORD | PROTOCOL_41 | TRANSACTIONS | SECURE_CONNECTION | PLUGIN_AUTH
TLS = 1 << 11
# Capabilities, longest packet, character set.
LOGIN, UTF8 = '<IIB23x', 45
QUIT, QUERY = 1, 3
OK, ERROR = 0, 0xFF


def packet(payload: bytes, sequence: int = 0) -> bytes:
    return struct.pack('<I', len(payload) | sequence << 24) + payload


def login(user: str = 'root') -> bytes:
    """The packet of a user without a password."""
    return packet(struct.pack(LOGIN, CAPABILITIES, 1 << 24, UTF8) + user.encode() + b'\0\0mysql_native_password\0', 1)


def tls_request() -> bytes:
    """What comes before the login of a client that wants TLS."""
    return packet(struct.pack(LOGIN, CAPABILITIES | TLS, 1 << 24, UTF8), 1)


def query(text: str) -> bytes:
    return packet(bytes([QUERY]) + text.encode())


class RawClient:
    """One connection; a server that says nothing for `patience` seconds fails it."""

    def __init__(self, address: tuple[str, int], patience: float = 10) -> None:
        self.socket = socket.create_connection(address, patience)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def __enter__(self) -> 'RawClient':
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self.socket.close()

    def send(self, data: bytes) -> None:
        self.socket.sendall(data)

    def receive(self, count: int) -> bytes:
        """So many bytes, or fewer where the connection ends."""
        found = b''
        while len(found) < count:
            chunk = self.socket.recv(count - len(found))
            if not chunk:
                break
            found += chunk
        return found

    def packet(self) -> bytes:
        """The payload of the next one; nothing at the end of the connection."""
        header = self.receive(4)
        return self.receive(int.from_bytes(header[:3], 'little')) if len(header) == 4 else b''

    def answer(self) -> int:
        """First byte of the next packet; -1 at the end."""
        return next(iter(self.packet()), -1)

    def read_to_end(self) -> int:
        """How many bytes came until the other side closed; a reset is an end, too."""
        count = 0
        try:
            while chunk := self.socket.recv(1 << 16):
                count += len(chunk)
        except ConnectionResetError:
            pass
        return count
