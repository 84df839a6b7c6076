# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The log keeps up to 37,000 write sets whatever their size, so an import can fill the disks of all nodes at once."""
import shutil
from contextlib import ExitStack, closing
from itertools import takewhile

import pytest

from rig import Cluster, LogTail, until
from rig.disk import Disk
from rig.mysql_clients import error_of

pytestmark = [pytest.mark.long, pytest.mark.root]

DISK_MB, FREE_MB, ROWS, KEPT_WRITE_SETS = 1000, 200, 1000, 37_000


@pytest.fixture
def nodes(place):
    return Cluster('carillon', RIG=f'{place}/rig')


@pytest.fixture
def log_disks(nodes):
    with ExitStack() as stack:
        disks = [stack.enter_context(closing(Disk(nodes, node, DISK_MB, 'data.carillon'))) for node in nodes.nodes]
        stack.callback(nodes.do, 'down', check=False)
        nodes.up()
        nodes.sql(1, 'create database shop', 'create table shop.t (part int, id int, body text, primary key (part, id))')
        yield disks


def import_parts(nodes, node, parts):
    """Sends statements of a megabyte each, as a dump does, until one fails. Returns the parts that were acknowledged."""
    def is_acknowledged(part):
        statement = f"insert into shop.t select {part}, seq, repeat('x', 1000) from shop.seq_1_to_{ROWS}"
        return error_of(lambda: nodes.sql(node, statement))[0] == 0
    return list(takewhile(is_acknowledged, parts))


def test_cluster_returns_by_itself_after_an_import_has_filled_all_disks(nodes, log_disks):
    logs = [LogTail(nodes, node) for node in nodes.nodes]
    for disk in log_disks:
        disk.fill_up_to(FREE_MB)
    parts = iter(range(2 * FREE_MB))
    acknowledged = [part for node in nodes.nodes for part in import_parts(nodes, node, parts)]
    assert len(acknowledged) > FREE_MB / 2
    assert sum(bool(log.lines('This node cannot go on.*No space left')) for log in logs) >= 2
    for disk in log_disks:
        disk.make_room()
    nodes.await_healthy(180)
    nodes.sql(2, "insert into shop.t values (-1, 0, 'afterwards')")
    nodes.require_equal('shop')
    assert set(nodes.sql(3, 'select part, count(*) from shop.t group by part')) >= {(part, ROWS) for part in acknowledged}


def test_later_commits_free_the_room_of_an_import(nodes, log_disks):
    assert len(import_parts(nodes, 1, range(300))) == 300
    for disk in log_disks:
        disk.fill_up_to(80)
    nodes.sql(1, *(f"insert into shop.t values (-1, {row}, '')" for row in range(KEPT_WRITE_SETS)))
    until(lambda: all(shutil.disk_usage(disk.at).free > 90 << 20 for disk in log_disks), 'all logs have shrunk', 120, 0.5)
