# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What `carillon conflicts` has recorded of real conflicts between two nodes."""
import json
import os
import socket
import subprocess
import threading

import pymysql

from rig import Failure, require, until


def state_directory(cluster, node):
    return os.path.join(os.path.dirname(cluster.socket(node)), 'data.carillon')


def recorded(cluster, node):
    """What `carillon conflicts --json` prints, without the second that the command takes to start."""
    with socket.socket(socket.AF_UNIX) as admin:
        admin.connect(f'{state_directory(cluster, node)}/admin.sock')
        admin.sendall(b'conflicts\n')
        with admin.makefile('rb') as answer:
            return json.load(answer)


def printed(cluster, node):
    """What it prints indeed."""
    directory = state_directory(cluster, node)
    launcher = os.path.join(directory, '../../dist/bin/carillon')
    return json.loads(subprocess.run([launcher, 'conflicts', '--json', '--dir', directory], check=True, stdout=subprocess.PIPE).stdout)


def won(cluster, node, winner, forced):
    """The conflict that the client `winner` of node 1 won, about the table of `verify`; one without a key if there is none."""
    found = recorded(cluster, node)['latest']
    return next((one for one in found if (one['table'], one['forced'], one['winner']['node'], one['winner']['connection'])
                 == ('t.recorded', forced, 'n1', winner.thread_id())), {'key': None})


def fails_certification(cluster, winner, loser):
    """`loser` commits on node 2, which has the commit of `winner`, of node 1, and has not begun to apply it."""
    point = 'apply_monitor_slave_enter_sync'
    errors = []

    def commit():
        try:
            loser.commit()
        except pymysql.MySQLError as error:
            errors.append(error.args[0])
    thread = threading.Thread(target=commit)
    before = recorded(cluster, 2)['certified']
    cluster.option(2, 'dbug', f'd,{point}')
    try:
        winner.commit()
        until(lambda: cluster.status(2, 'wsrep_debug_sync_waiters') == point, 'an applier of node 2 waits')
        thread.start()
        until(lambda: recorded(cluster, 2)['certified'] > before, 'node 2 has recorded the conflict')
    finally:
        cluster.option(2, 'dbug', '')
        cluster.option(2, 'signal', point)
    thread.join()
    require(errors == [1213], f'the loser heard {errors}')


def gives_way(cluster, winner, loser):
    """Node 2 applies the commit of `winner`, of node 1, while `loser` has its row; the client hears of it with its next statement."""
    winner.commit()
    cluster.drained(2)
    try:
        loser.query('select 1')
    except pymysql.MySQLError as error:
        require(error.args[0] == 1213, f'the loser heard {error.args}')
    else:
        raise Failure('the loser did not give way')


def verify(cluster):
    """`carillon conflicts` has table, key and both transactions of a conflict that certification finds, and of one by brute force."""
    cluster.sql(1, 'create table t.recorded (id int primary key, v int)', 'insert into t.recorded values (7, 0), (8, 0)')
    for node in cluster.nodes:
        cluster.drained(node)
    winner, loser = cluster.connect(1), cluster.connect(2)
    for row, forced in (('7', False), ('8', True)):
        for session in (loser, winner):
            session.begin()
            with session.cursor() as cursor:
                cursor.execute(f'update t.recorded set v = v + 1 where id = {row}')
        (gives_way if forced else fails_certification)(cluster, winner, loser)
        # Only the loser's server knows the row, and says so when its client has heard of it.
        until(lambda row=row, forced=forced: won(cluster, 2, winner, forced)['key'] == row, f'node 2 has recorded row {row}')
        one = won(cluster, 2, winner, forced)
        require(one['loser']['node'] == 'n2', f'n2 lost: {one}')
        # Who gives way before it is to commit has not told the provider of its connection.
        require(forced or one['loser']['connection'] == loser.thread_id(), f'connection {loser.thread_id()} lost: {one}')
        keys = recorded(cluster, 2)['keys']
        require(any((key['hash'], key['key']) == (one['hash'], row) for key in keys), f'row {row} is among the keys: {keys}')
        if not forced:
            until(lambda: won(cluster, 1, winner, False)['key'] is not None, 'node 1 has recorded the conflict')
            same = won(cluster, 1, winner, False)
            require({**same, 'atMs': 0, 'key': row} == {**one, 'atMs': 0}, f'n1 has {same}, n2 {one}')
    tables = printed(cluster, 2)['tables']
    require(any(table['name'] == 't.recorded' and table['conflicts'] >= 2 for table in tables), f'the table is counted: {tables}')
    for session in (winner, loser):
        session.close()
