# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What single sessions can rely on behind endpoints, with real servers."""
import argparse
from collections.abc import Callable
from typing import Any

import pymysql

from endpoint.clients import ACCOUNTS, BALANCE, Clients, services, transfer
from rig import Cluster, Failure, require, until
from rig.endpoints import Endpoint, drain, writer

GONE = (2006, 2013)
ROUNDS = 50


def value(connection: pymysql.Connection, *statements: str) -> Any:
    """The first value that the last statement returns."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return (cursor.fetchone() or [None])[0]


def teller(endpoint: Endpoint, **options: object) -> pymysql.Connection:
    return endpoint.connect(database='bank', user='teller', password='secret', **options)


def node_of(connection: pymysql.Connection) -> int:
    return int(value(connection, 'select @@wsrep_node_name').removeprefix('n'))


def error_of(connection: pymysql.Connection, statement: str) -> int:
    try:
        value(connection, statement)
    except pymysql.MySQLError as error:
        return error.args[0]
    raise Failure(f"'{statement}' gets no error")


def reads_see_writes(_: Cluster, __: Endpoint, other: Endpoint) -> None:
    """declared reads run beside the endpoint, and see what its clients wrote"""
    with teller(other) as client, teller(other, port=other.port_reads) as of_port:
        value(client, 'create table counter (id int primary key, n int)', 'insert into counter values (1, 0)')
        for reader, begin, end in ((client, 'start transaction read only', 'commit'), (of_port, 'begin', 'commit'),
                                   (client, 'set session transaction read only', 'set session transaction read write')):
            places = set()
            for number in range(ROUNDS):
                value(client, f'update counter set n = {number}')
                require(node_of(client) != other.node, 'a session writes beside the writer')
                found = value(reader, begin, 'select n from counter')
                require(found == number, f"after '{begin}' a client reads {found}, and {number} was written")
                places.add(node_of(reader))
                value(reader, end)
            require(other.node in places, f"no read after '{begin}' ran at n{other.node}")


def lagging_reader(cluster: Cluster, first: Endpoint, other: Endpoint) -> None:
    """the writer answers reads for a server that lags"""
    with cluster.connect(other.node) as backup, teller(other) as client, teller(other, port=other.port_reads) as reader:
        value(backup, 'flush tables with read lock')
        value(client, 'update counter set n = -1')
        require(value(reader, 'select n from counter') == -1 and node_of(reader) == first.node, 'the server that lags has answered')
        value(backup, 'unlock tables')
        until(lambda: node_of(reader) == other.node, 'reads come back')


def named_locks(_: Cluster, first: Endpoint, other: Endpoint) -> None:
    """GET_LOCK holds for the clients of all endpoints"""
    take = "select get_lock('job', 0)"
    with teller(first) as holder, teller(other) as rival, teller(other) as reader, teller(other, port=other.port_reads) as of_port:
        require(value(holder, take) == 1, 'a free lock is refused')
        got = [value(rival, take), value(reader, 'start transaction read only', take), value(of_port, take)]
        require(got == [0, 0, 0], f'a lock that is held is given again: {got}')
        value(holder, "select release_lock('job')")
        require(value(rival, take) == 1, 'a released lock is refused')


def ended_by_server(cluster: Cluster, first: Endpoint, other: Endpoint) -> None:
    """a session that its server ends stays ended"""
    for endpoint in (first, other):
        client = teller(endpoint)
        number = value(client, 'begin', 'update counter set n = 5', 'select connection_id()')
        cluster.sql(first.node, f'kill {number}')
        require(error_of(client, 'commit') in (*GONE, 1927), 'a killed session gets another error than without an endpoint')
    require(cluster.sql(first.node, 'select n from bank.counter')[0][0] != 5, 'a killed transaction is committed')


def keys_of_replays(cluster: Cluster, first: Endpoint, other: Endpoint) -> None:
    """a repeated transaction keeps its generated keys, and leaves none behind"""
    with teller(first) as client:
        value(client, 'create table item (id int auto_increment primary key)')
        key = value(client, 'begin', 'insert into item values (null)', 'select last_insert_id()')
        value(client, 'insert into item values (1000)', 'update counter set n = n + 1')
        cluster.drained(other.node)
        cluster.sql(other.node, 'update bank.counter set n = 100')
        require(value(client, 'commit', 'select n from counter') == 101, 'the transaction is not repeated once')
        keys = value(client, 'insert into item values (null)', 'select group_concat(least(id, 1001) order by id) from item')
        require(keys == f'{key},1000,1001', f'the keys are {keys}, and the first was {key}')


CHECKS: list[Callable[[Cluster, Endpoint, Endpoint], None]] = [reads_see_writes, lagging_reader, named_locks, ended_by_server,
                                                               keys_of_replays]


def sessions(place: str, _: argparse.Namespace) -> None:
    """Each check gets the writer's endpoint and another one."""
    with services(place) as (cluster, running):
        name = writer(running)
        until(lambda: all('rehearse' in endpoint.said() for endpoint in running), 'the endpoints end their rehearsals', 90)
        for endpoint in running:
            require('has rehearsed 24 moves' in endpoint.said(), f'the endpoint of n{endpoint.node}: {endpoint.said()[-300:]}')
            require("user: 'mysql'" not in cluster.log_since(endpoint.node, 0), f'n{endpoint.node} logs an aborted connection of mysql')
        print('ok      each endpoint rehearses its moves, and its server has no complaint', flush=True)
        first, other = sorted(running, key=lambda endpoint: f'n{endpoint.node}' != name)[:2]
        for check in CHECKS:
            check(cluster, first, other)
            print(f'ok      {check.__doc__}', flush=True)
        with Clients(running, transfer) as clients:
            clients.await_commits(ROUNDS, 'clients commit')
            drain(cluster, first.node)
            cluster.kill(int(writer(running, former=name).removeprefix('n')))
            clients.await_commits(ROUNDS, 'clients commit at the third writer')
        clients.require_no_error()
        clients.require_kept(cluster, first.node, ACCOUNTS * BALANCE)
        print('ok      one writer is drained and the next one killed: no error, nothing lost, nothing twice', flush=True)
