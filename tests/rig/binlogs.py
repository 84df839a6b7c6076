# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Reads the binary logs of MariaDB's nodes from their files, and compares them. It also asks a server for its log."""
import struct
import uuid
import zlib
from collections.abc import Iterator
from itertools import groupby, zip_longest
from pathlib import Path
from typing import Any, NamedTuple

from rig import Cluster, Failure, require

# With wsrep_gtid_mode, which the recipe has, no write set would pass DDL.
LOGGING = '--log-bin=binlog --log-slave-updates --wsrep-gtid-mode=OFF'
CLUSTER_GTIDS = '--log-bin=binlog --log-slave-updates --wsrep-gtid-mode=ON --wsrep-gtid-domain-id=7 --server-id=1'
COM_BINLOG_DUMP, COM_BINLOG_DUMP_GTID = 0x12, 0x1e
HEADER = struct.Struct('<IBIIIH')
QUERY, FORMAT, XID, TABLE_MAP, ROWS, ANNOTATION, GTID = 2, 15, 16, 19, (23, 24, 25), 160, 162
TABLE_ID_BYTES, AFTER_FLAGS, UPDATE_ROWS, TWO_BYTE_COUNT = 6, 8, 24, 252
# The number and types of a sequence's columns. An applier logs such a row only if it advances that node's sequence, so logs differ.
SEQUENCE_COLUMNS = bytes([8, 8, 8, 8, 8, 8, 8, 1, 8])


class Transaction(NamedTuple):
    gtid: str
    seqno: int  # 0 if it has no XID, as at an origin where it has opened an Aria table
    statements: list[bytes]
    rows: list[tuple[bytes, int, bytes]]  # the table, the type of the event, and its images


def events(path: Path) -> Iterator[tuple[int, int, bytes]]:
    """The type, server id and body of each event. Checksums and positions must be right."""
    content, start, checksum_bytes = path.read_bytes(), 4, 0
    while start < len(content):
        _, kind, server_id, length, stated_end, _ = HEADER.unpack_from(content, start)
        end = start + length
        require(end <= len(content), f'{path}: the event at {start} is cut off')
        require(stated_end == end or (stated_end == 0 and kind not in (GTID, XID)), f'{path}: the event at {start} has a wrong end')
        if kind == FORMAT:
            checksum_bytes = 4 * content[end - 5]
        elif checksum_bytes:
            require(struct.pack('<I', zlib.crc32(content[start:end - 4])) == content[end - 4:end], f'{path}: wrong checksum at {start}')
        yield kind, server_id, content[start + HEADER.size:end - checksum_bytes]
        start = end


def transactions_of_file(path: Path) -> Iterator[Transaction]:
    tables: dict[bytes, bytes] = {}
    sequences = set()
    current, annotations = Transaction('', 0, [], []), []
    for kind, server_id, body in events(path):
        if kind == GTID:
            number, domain = struct.unpack_from('<QI', body)
            current = Transaction(f'{domain}-{server_id}-{number}', 0, [], [])
        elif kind == ANNOTATION:
            annotations = [body]
        elif kind == TABLE_MAP:
            database, table, columns = body[AFTER_FLAGS:].split(b'\0', 2)
            name = database[1:] + b'.' + table[1:]
            if columns.startswith(SEQUENCE_COLUMNS):
                sequences.add(body[:TABLE_ID_BYTES])
            require(tables.setdefault(body[:TABLE_ID_BYTES], name) == name, f'{path}: {name!r} has the id of another table')
        elif kind in ROWS and body[:TABLE_ID_BYTES] not in sequences:
            current.statements.extend(annotations)
            annotations = []
            current.rows.append((tables[body[:TABLE_ID_BYTES]], kind, body[AFTER_FLAGS:]))
        elif kind == QUERY and body.endswith(b'\0COMMIT') and current.rows:
            yield current
        elif kind == XID and current.rows:
            yield current._replace(seqno=int.from_bytes(body, 'little'))


def has_all_columns(kind: int, images: bytes) -> bool:
    """Whether the bitmaps of this event name each column, as with binlog_row_image=FULL."""
    columns, start = (images[0], 1) if images[0] < TWO_BYTE_COUNT else (int.from_bytes(images[1:3], 'little'), 3)
    size, every = (columns + 7) // 8, (1 << columns) - 1
    starts = (start, start + size) if kind == UPDATE_ROWS else (start,)
    return all(int.from_bytes(images[at:at + size], 'little') & every == every for at in starts)


def have_same_rows(one: Transaction, other: Transaction, has_virtual_columns: bool) -> bool:
    """A node with its own binlog_row_image logs fewer columns in fewer events, and each session computes virtual columns by its own
    settings. Then only the tables and kinds of change are compared."""
    def changes(transaction: Transaction) -> list[tuple[bytes, int]]:
        return [change for change, _ in groupby(event[:2] for event in transaction.rows)]
    are_whole = all(has_all_columns(kind, images) for _, kind, images in one.rows + other.rows)
    return one.rows == other.rows if are_whole and not has_virtual_columns else changes(one) == changes(other)


def transactions(cluster: Cluster, node: int, after: int = -1, first_file: str = '') -> list[Transaction]:
    """Those with rows after that seqno."""
    data = Path(cluster.socket(node)).parent / 'data'
    names = [name for name in (data / 'binlog.index').read_text().split() if Path(name).name >= first_file]
    return [each for name in names for each in transactions_of_file(data / name) if each.seqno > after]


def require_equal(cluster: Cluster, after: int = 0) -> int:
    """All nodes must have logged the same transactions after that seqno, each once. Returns their number."""
    for node in cluster.nodes:
        cluster.drained(node)
    first, *others = (transactions(cluster, node, after) for node in cluster.nodes)
    seqnos = [each.seqno for each in first]
    require(seqnos == sorted(set(seqnos)), 'n1 has logged a seqno twice, or out of order')
    for node, other in enumerate(others, 2):
        for one, another in zip_longest(first, other):
            if one != another:
                raise Failure(f'n1 has logged {one!s:.600}, and n{node} {another!s:.600}')
    return len(first)


def request_log(replica: Any, command: int, request: bytes) -> None:
    with replica.cursor() as cursor:
        cursor.execute('set @master_binlog_checksum = @@global.binlog_checksum, @source_binlog_checksum = @@global.binlog_checksum, '
                       '@mariadb_slave_capability = 4')
    replica._execute_command(command, request)


def follow_by_file(replica: Any, ends_with_log: bool = False) -> None:
    """A connection of PyMySQL asks for the binary log from its first file on."""
    request_log(replica, COM_BINLOG_DUMP, struct.pack('<IHI', 4, ends_with_log, 99))


def follow_by_gtids(replica: Any, is_mysql: bool) -> None:
    """It asks for what follows the server's last transaction; with MySQL, for all that the log has."""
    with replica.cursor() as cursor:
        cursor.execute('select @@gtid_purged' if is_mysql else 'set @slave_connect_state = @@gtid_binlog_pos')
        purged = [part.strip().split(':') for row in cursor.fetchall() for part in row[0].split(',') if part]
    if not is_mysql:
        follow_by_file(replica)
        return
    known = struct.pack('<Q', len(purged)) + b''.join(
        uuid.UUID(source).bytes + struct.pack('<QQQ', 1, 1, int(ranges[-1].split('-')[-1]) + 1) for source, *ranges in purged)
    request_log(replica, COM_BINLOG_DUMP_GTID, struct.pack('<HIIQI', 4, 99, 0, 4, len(known)) + known)
