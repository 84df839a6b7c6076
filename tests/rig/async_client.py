# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MySQL client for asyncio, so that one thread can drive a thousand sessions. It speaks the text and the binary protocol."""
import asyncio
import struct
from collections.abc import Sequence
from typing import NamedTuple

from rig import Failure, passwords, require
from rig.raw_client import CAPABILITIES, ERROR, LOGIN, OK, QUERY, QUIT, UTF8, packet

FOUND_ROWS, CONNECT_WITH_DB, MULTI_STATEMENTS, MULTI_RESULTS, PS_MULTI_RESULTS = 1 << 1, 1 << 3, 1 << 16, 1 << 17, 1 << 18
SESSION_TRACK, DEPRECATE_EOF = 1 << 23, 1 << 24
PING, PREPARE, EXECUTE, RESET_CONNECTION = 0x0E, 0x16, 0x17, 0x1F
IN_TRANSACTION, AUTOCOMMIT, MORE_RESULTS = 1, 2, 8
END, NULL = 0xFE, 0xFB
# The number by which client libraries report a connection that has ended without an error packet.
CONNECTION_LOST = 2013
LONGLONG, VAR_STRING, UNSIGNED = 8, 253, 32
INTEGER_WIDTHS = {1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2}
DOUBLE, TEMPORAL = 5, (7, 10, 11, 12)

Value = int | str | None
Row = tuple[Value, ...]


class Result(NamedTuple):
    """An OK packet, whose `rows` are None, or a result set."""
    rows: tuple[Row, ...] | None
    affected: int
    insert_id: int
    warnings: int
    status: int


class Answer(NamedTuple):
    """All that one command was answered with. An error can follow results."""
    results: tuple[Result, ...] = ()
    error: int = 0
    message: str = ''

    @property
    def rows(self) -> tuple[Row, ...]:
        return self.results[0].rows or () if self.results else ()


class ErrorPacket(Exception):
    def __init__(self, payload: bytes) -> None:
        super().__init__()
        message = payload[9 if payload[3:4] == b'#' else 3:]
        self.answer = Answer((), int.from_bytes(payload[1:3], 'little'), message.decode(errors='replace'))


def integer_at(data: bytes, at: int) -> tuple[int, int]:
    """A length-encoded integer, and the position after it."""
    if data[at] < NULL:
        return data[at], at + 1
    end = at + 1 + {0xFC: 2, 0xFD: 3, 0xFE: 8}[data[at]]
    return int.from_bytes(data[at + 1:end], 'little'), end


def bytes_at(data: bytes, at: int) -> tuple[bytes, int]:
    length, at = integer_at(data, at)
    return data[at:at + length], at + length


def short_string(data: bytes) -> bytes:
    require(len(data) < NULL, 'this client sends no parameter of more than 250 bytes')
    return bytes([len(data)]) + data


def text_row(data: bytes, columns: list[tuple[int, int]]) -> Row:
    values: list[Value] = []
    at = 0
    for kind, _ in columns:
        if data[at] == NULL:
            values.append(None)
            at += 1
        else:
            value, at = bytes_at(data, at)
            values.append(int(value) if kind in INTEGER_WIDTHS else value.decode(errors='backslashreplace'))
    return tuple(values)


def binary_row(data: bytes, columns: list[tuple[int, int]]) -> Row:
    values: list[Value] = []
    at = 1 + (len(columns) + 9) // 8
    nulls = int.from_bytes(data[1:at], 'little') >> 2
    for index, (kind, flags) in enumerate(columns):
        if nulls >> index & 1:
            values.append(None)
        elif kind in INTEGER_WIDTHS:
            values.append(int.from_bytes(data[at:at + INTEGER_WIDTHS[kind]], 'little', signed=not flags & UNSIGNED))
            at += INTEGER_WIDTHS[kind]
        elif kind == DOUBLE:
            values.append(str(struct.unpack_from('<d', data, at)[0]))
            at += 8
        else:
            value, at = bytes_at(data, at)
            values.append(value.hex() if kind in TEMPORAL else value.decode(errors='backslashreplace'))
    return tuple(values)


def ok_result(payload: bytes) -> Result:
    affected, at = integer_at(payload, 1)
    insert_id, at = integer_at(payload, at)
    status, warnings = struct.unpack_from('<HH', payload, at)
    return Result(None, affected, insert_id, warnings, status)


class AsyncClient:
    """One session. Errors of the server, and the end of the connection, are answers; a reply that breaks the protocol raises Failure."""

    def __init__(self, capabilities: int = 0) -> None:
        self.capabilities = CAPABILITIES | CONNECT_WITH_DB | MULTI_STATEMENTS | MULTI_RESULTS | PS_MULTI_RESULTS | capabilities
        self.reader: asyncio.StreamReader
        self.writer: asyncio.StreamWriter
        self.is_open = False
        self.received = b''
        self.sequence = 0
        # The id of each prepared statement by its text, and the parameter types that the server knows by the id.
        self.prepared: dict[str, int] = {}
        self.types: dict[int, bytes] = {}

    async def connect(self, address: int | str, user: str, password: str = '', database: str = '') -> Answer:
        """Logs in at a port of this machine, or at a Unix socket."""
        try:
            self.reader, self.writer = await (asyncio.open_connection('127.0.0.1', address) if isinstance(address, int)
                                              else asyncio.open_unix_connection(address))
            self.is_open = True
            greeting = await self.payload()
            at = greeting.index(0) + 5
            scramble, plugin = greeting[at:at + 8] + greeting[at + 27:at + 39], greeting[at + 40:].rstrip(b'\0')
            self.send(struct.pack(LOGIN, self.capabilities, 1 << 24, UTF8) + user.encode() + b'\0'
                      + short_string(passwords.token(plugin, password, scramble)) + database.encode() + b'\0' + plugin + b'\0')
            return Answer((ok_result(await self.authenticate(password, scramble, isinstance(address, str))),))
        except (ErrorPacket, OSError) as error:
            self.close()
            return self.failed(error)

    async def authenticate(self, password: str, scramble: bytes, is_secure: bool) -> bytes:
        """Answers the server's questions; its OK."""
        while (reply := await self.payload())[0] != OK:
            if reply[0] == END:
                plugin, rest = reply[1:].split(b'\0', 1)
                scramble = rest[:20]
                self.send(passwords.token(plugin, password, scramble))
            elif reply == passwords.FULL_AUTHENTICATION:
                self.send(password.encode() + b'\0' if is_secure else passwords.KEY_REQUEST)
            elif reply != passwords.FAST_PATH:
                self.send(passwords.encrypted(password, scramble, reply[1:]))
        return reply

    def close(self) -> None:
        if self.is_open:
            self.is_open = False
            if not self.writer.is_closing():
                self.writer.write(packet(bytes([QUIT])))
            self.writer.close()

    async def query(self, text: str) -> Answer:
        return await self.command(QUERY, text.encode())

    async def must(self, text: str) -> Answer:
        """For the statements of a test's own housekeeping."""
        answer = await self.query(text)
        if answer.error:
            raise Failure(f'{text[:200]}: error {answer.error}, {answer.message}')
        return answer

    async def ping(self) -> Answer:
        return await self.command(PING)

    async def reset(self) -> Answer:
        answer = await self.command(RESET_CONNECTION)
        if not answer.error:
            self.prepared.clear()
            self.types.clear()
        return answer

    async def prepare(self, text: str) -> Answer:
        self.sequence = 0
        self.send(bytes([PREPARE]) + text.encode())
        try:
            statement, columns, parameters = struct.unpack_from('<IHH', await self.payload(), 1)
            await self.columns(parameters)
            await self.columns(columns)
        except (ErrorPacket, OSError) as error:
            return self.failed(error)
        self.prepared[text] = statement
        return Answer()

    async def execute(self, text: str, values: Sequence[int | str]) -> Answer:
        """Prepares the statement at its first use. As libmariadb does, it sends the types of parameters only when they change."""
        if text not in self.prepared and (answer := await self.prepare(text)).error:
            return answer
        statement = self.prepared[text]
        body = struct.pack('<IBI', statement, 0, 1)
        types = b''.join(bytes([LONGLONG if isinstance(value, int) else VAR_STRING, 0]) for value in values)
        if values:
            body += bytes((len(values) + 7) // 8) + (b'\0' if self.types.get(statement) == types else b'\1' + types)
            body += b''.join(struct.pack('<q', value) if isinstance(value, int) else short_string(value.encode()) for value in values)
        answer = await self.command(EXECUTE, body)
        self.types[statement] = b'' if answer.error else types
        return answer

    async def command(self, kind: int, body: bytes = b'') -> Answer:
        self.sequence = 0
        self.send(bytes([kind]) + body)
        results: list[Result] = []
        try:
            while not results or results[-1].status & MORE_RESULTS:
                first = await self.payload()
                results.append(ok_result(first) if first[0] == OK else await self.result_set(first[0], kind == EXECUTE))
        except (ErrorPacket, OSError) as error:
            return self.failed(error)._replace(results=tuple(results))
        return Answer(tuple(results))

    def failed(self, error: Exception) -> Answer:
        if isinstance(error, ErrorPacket):
            return error.answer
        self.close()
        return Answer((), CONNECTION_LOST, 'the connection has ended')

    async def columns(self, count: int) -> list[tuple[int, int]]:
        """The type and the flags of each column."""
        found = [struct.unpack('<BH', (await self.payload())[-6:-3]) for _ in range(count)]
        if count and not self.capabilities & DEPRECATE_EOF:
            require((await self.payload())[0] == END, 'the definitions of columns do not end with an EOF packet')
        return [(kind, flags) for kind, flags in found]

    async def result_set(self, count: int, is_binary: bool) -> Result:
        columns = await self.columns(count)
        rows = []
        while (payload := await self.payload())[0] != END:
            rows.append((binary_row if is_binary else text_row)(payload, columns))
        if self.capabilities & DEPRECATE_EOF:
            end = ok_result(payload)
            return Result(tuple(rows), 0, 0, end.warnings, end.status)
        return Result(tuple(rows), 0, 0, *struct.unpack_from('<HH', payload, 1))

    def send(self, payload: bytes) -> None:
        self.writer.write(packet(payload, self.sequence))
        self.sequence += 1

    async def payload(self) -> bytes:
        while len(self.received) < (end := 4 + int.from_bytes(self.received[:3], 'little')):
            more = await self.reader.read(1 << 16)
            if not more:
                raise ConnectionResetError
            self.received += more
        sequence, payload, self.received = self.received[3], self.received[4:end], self.received[end:]
        if payload[0] == ERROR:  # a server may have sent it unasked, with any sequence number
            raise ErrorPacket(payload)
        require(sequence == self.sequence & 0xFF, f'a packet has the sequence number {sequence} instead of {self.sequence & 0xFF}')
        self.sequence += 1
        return payload
