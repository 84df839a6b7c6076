# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client whose row locks go to its rival in a deadlock learns of that, as on one server."""
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

pytestmark = pytest.mark.full
DEADLOCK = 1213


def lock(client, row):
    with client.cursor() as cursor:
        cursor.execute('select id from crossed.seat where id = %s for update', row)


def lock_and_commit(client, row):
    """The number of the error, or 0."""
    try:
        lock(client, row)
        client.commit()
    except pymysql.OperationalError as error:
        return error.args[0]
    return 0


def test_one_of_two_clients_with_crossed_locking_reads_gets_the_deadlock(endpoints):
    with endpoints[0].connect() as client, client.cursor() as cursor:
        for statement in ('create database crossed', 'create table crossed.seat (id int primary key)',
                          'insert into crossed.seat values (1), (2)'):
            cursor.execute(statement)
    with endpoints[0].connect(autocommit=False) as first, endpoints[1].connect(autocommit=False) as second:
        lock(first, 1)
        lock(second, 2)
        with ThreadPoolExecutor(2) as threads:
            assert sorted(threads.map(lock_and_commit, (first, second), (2, 1))) == [0, DEADLOCK]
