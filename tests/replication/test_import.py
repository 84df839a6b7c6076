# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What an import costs on the disk of the log."""
import json
from pathlib import Path

import pytest

from rig import Cluster
from rig.failures import Nodes

pytestmark = [pytest.mark.full, pytest.mark.servers(NODES='2', POOL='64M', EXTRA='--log-bin=binlog --log-slave-updates')]

ROWS, ROW_BYTES = 1000, 1000


def load_dump(cluster: Cluster, statements: int) -> int:
    """Returns the bytes of the rows."""
    cluster.sql(1, 'drop database if exists dump', 'create database dump', 'create table dump.t (id int primary key, v varchar(1000))')
    for part in range(statements):
        cluster.sql(1, 'insert into dump.t values ' + ','.join(f"({part * ROWS + row},'{'x' * ROW_BYTES}')" for row in range(ROWS)))
    cluster.drained(2)
    return statements * ROWS * ROW_BYTES


def log_bytes(cluster: Cluster, node: int) -> int:
    segments = (Path(cluster.socket(node)).parent / 'data.carillon/log').glob('*.seg')
    return sum(segment.stat().st_blocks * 512 for segment in segments)


def test_log_has_the_rows_once_and_the_beginning_of_each_statement(shared_cluster: Cluster) -> None:
    before = log_bytes(shared_cluster, 2)
    size = load_dump(shared_cluster, 20)
    assert 0.9 * size < log_bytes(shared_cluster, 2) - before < 1.2 * size
    shared_cluster.require_equal('dump')
    entries = json.loads(Nodes(shared_cluster).carillon(2, 'log', '--table=dump.t', '--min-rows=1000', '--json').stdout)['entries']
    assert len(entries) == 20
    assert all(f"insert into dump.t values ({part * ROWS},'xxx" in json.dumps(entry) for part, entry in enumerate(entries))
