# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""All machines are suspended for three minutes while clients commit."""
import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from rig import LogTail, until

SUSPENDED_SECONDS = 180


def insert(cluster, node, committed, is_done):
    with cluster.connect(node) as connection, connection.cursor() as cursor:
        for number in itertools.count():
            if is_done.is_set():
                return
            cursor.execute(f"insert into d.t values ({node}, {number}, repeat('x', {20000 if number % 10 == 0 else 10}))")
            committed[node] = number + 1


@pytest.mark.long
@pytest.mark.parametrize('transport', [pytest.param(name, marks=pytest.mark.servers(
    OPTS=f'carillon.ring.transport={name};carillon.ring.key=none')) for name in ('tcp', 'udp')])
def test_no_link_ends_and_no_commit_fails(cluster, transport):
    cluster.sql(1, 'create database d', 'create table d.t (node int, number int, text text, primary key (node, number))')
    for node in cluster.nodes:
        cluster.drained(node)
    logs = [LogTail(cluster, node) for node in cluster.nodes]
    committed, is_done = dict.fromkeys(cluster.nodes, 0), threading.Event()
    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(insert, cluster, node, committed, is_done) for node in cluster.nodes]
        try:
            until(lambda: min(committed.values()) > 100, 'the clients commit')
            cluster.freeze()
            try:
                time.sleep(SUSPENDED_SECONDS)
            finally:
                cluster.thaw()
            time.sleep(8)  # bulk connections are judged every five seconds
        finally:
            is_done.set()
        for client in clients:
            client.result()
    assert [line for log in logs for line in log.lines('is down|[Nn]on-[Pp]rimary')] == [], transport
    cluster.require_equal('d')
    assert cluster.sql(1, 'select count(*) from d.t') == ((sum(committed.values()),),)
