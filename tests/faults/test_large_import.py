# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""An import that is larger than the free space on the disks of all logs."""
from contextlib import ExitStack, closing

import pytest

from rig import Cluster, LogTail, until
from rig.disk import Disk
from rig.mysql_clients import error_of

pytestmark = [pytest.mark.long, pytest.mark.root]

DISK_MB, FREE_MB, ROWS, DISKS_ARE_FULL = 1000, 300, 1000, 1180


@pytest.fixture
def nodes(place):
    return Cluster('carillon', RIG=f'{place}/rig')


@pytest.fixture
def log_disks(nodes):
    with ExitStack() as stack:
        disks = [stack.enter_context(closing(Disk(nodes, node, DISK_MB, 'data.carillon'))) for node in nodes.nodes]
        stack.callback(nodes.down)
        nodes.up()
        nodes.sql(1, 'create database shop', 'create table shop.t (part int, id int, body text, primary key (part, id))')
        yield disks


def is_imported(nodes: Cluster, part: int) -> bool:
    """Sends a statement of a megabyte, as a dump has them."""
    statement = f"insert into shop.t select {part}, seq, repeat('x', 1000) from shop.seq_1_to_{ROWS}"
    number, message = error_of(lambda: nodes.sql(1, statement))
    assert number in (0, DISKS_ARE_FULL), message
    return number == 0


def test_import_continues_by_itself_and_no_node_leaves(nodes, log_disks):
    logs = [LogTail(nodes, node) for node in nodes.nodes]
    for disk in log_disks:
        disk.fill_up_to(FREE_MB)
    parts = range(FREE_MB + 20)
    for part in parts:
        until(lambda part=part: is_imported(nodes, part), 'the logs have made room', 300, 0.5)
    assert not [line for log in logs for line in log.lines('This node cannot go on')]
    nodes.await_healthy(180)
    nodes.require_equal('shop')
    assert set(nodes.sql(3, 'select part, count(*) from shop.t group by part')) == {(part, ROWS) for part in parts}
