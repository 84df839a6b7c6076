# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client that sends MySQL's query attributes, which none of Debian's drivers does."""
import struct

from rig import require
from rig.raw_client import CAPABILITIES, ERROR, LOGIN, OK, QUERY, UTF8, RawClient, packet

QUERY_ATTRIBUTES, PREPARE, EXECUTE, PARAMETER_COUNT_AVAILABLE = 1 << 27, 0x16, 0x17, 8
LONGLONG, STRING, END = 8, 254, 0xFE
PAYLOAD_MAX = 0xFFFFFF
Value = int | str | None


def counted(data: bytes) -> bytes:
    return (bytes([len(data)]) if len(data) < 251 else b'\xfe' + struct.pack('<Q', len(data))) + data


def bound(values: list[tuple[str, Value]], has_types: bool = True) -> bytes:
    """The bitmap of NULLs, the types with the names, and the values."""
    if not values:
        return b''
    nulls = sum(1 << nth for nth, (_, value) in enumerate(values) if value is None).to_bytes((len(values) + 7) // 8, 'little')
    types = b''.join(struct.pack('<H', LONGLONG if isinstance(value, int) else STRING) + counted(name.encode()) for name, value in values)
    data = b''.join(struct.pack('<q', value) if isinstance(value, int) else counted(value.encode())
                    for _, value in values if value is not None)
    return nulls + (b'\1' + types if has_types else b'\0') + data


class AttributeClient(RawClient):
    """Logs in as a user without a password. A statement returns its first value, which is a short text; or 'ok', or 'error NUMBER'."""

    def __init__(self, address: tuple[str, int], user: str) -> None:
        super().__init__(address, 60)
        self.packet()
        self.send(packet(struct.pack(LOGIN, CAPABILITIES | QUERY_ATTRIBUTES, 1 << 26, UTF8) + user.encode()
                         + b'\0\0caching_sha2_password\0', 1))
        require(self.answer() == OK, f'{user} cannot log in')

    def __enter__(self) -> 'AttributeClient':
        return self

    def command(self, payload: bytes) -> None:
        for sequence, start in enumerate(range(0, len(payload) + 1, PAYLOAD_MAX)):
            self.send(packet(payload[start:start + PAYLOAD_MAX], sequence))

    def query(self, text: str, **attributes: Value) -> str:
        self.command(bytes([QUERY, len(attributes), 1]) + bound(list(attributes.items())) + text.encode())
        return self.result(0)

    def prepare(self, text: str) -> int:
        self.command(bytes([PREPARE]) + text.encode())
        status, statement, columns, parameters = struct.unpack_from('<BIHH', self.packet())
        require(status == OK, f'cannot prepare {text}')
        for _ in filter(None, (parameters, columns)):
            self.until_end()
        return int(statement)

    def execute(self, statement: int, parameters: list[Value], attributes: dict[str, Value], has_types: bool = True) -> str:
        values = [*(('', value) for value in parameters), *attributes.items()]
        self.command(struct.pack('<BIBIB', EXECUTE, statement, PARAMETER_COUNT_AVAILABLE, 1, len(values)) + bound(values, has_types))
        return self.result(2)

    def until_end(self) -> list[bytes]:
        found = []
        while (payload := self.packet())[0] not in (END, ERROR):
            found.append(payload)
        return found

    def result(self, before_values: int) -> str:
        first = self.packet()
        if first[0] in (OK, ERROR):
            return 'ok' if first[0] == OK else f'error {int.from_bytes(first[1:3], "little")}'
        self.until_end()
        row = self.until_end()[0][before_values:]
        return row[1:1 + row[0]].decode()
