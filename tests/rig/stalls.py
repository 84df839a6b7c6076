# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the tests of stalls expect of a node, with either kind of server."""
import os
import signal
import time
from pathlib import Path
from typing import Any

from rig import Cluster, Failure, LogTail, require, until
from rig.observers import get, overview


def problems(cluster: Cluster, node: int, code: str, text: str) -> list[dict[str, Any]]:
    return [problem for problem in overview(cluster.http(node))['problems'] if problem['code'] == code and text in problem['text']]


def await_stall(cluster: Cluster, node: int, text: str) -> dict[str, Any]:
    """Waits until status reports a stall with that text, requires that the health checks fail, and returns the problem."""
    address = cluster.http(node)
    found: list[dict[str, Any]] = []

    def is_reported() -> bool:
        found.extend(problems(cluster, node, 'stalled', text))
        return bool(found)
    until(is_reported, f'status reports a stall with "{text}"', pause=0.2)
    until(lambda: all('is stalled' in body and status == 503 for status, body in (get(address, '/'), get(address, '/ready'))),
          'the health checks fail')
    require('\ncarillon_server_stalled 1' in get(address, '/metrics')[1], 'the metrics lack the stall')
    return found[0]


def await_health(cluster: Cluster, node: int) -> None:
    """The first request for the status loads its classes, which can take longer than a stall lasts."""
    address = cluster.http(node)
    until(lambda: all(get(address, path)[0] == 200 for path in ('/', '/ready', '/live', '/api/status')), 'the node is well', 60, 0.1)


def require_patience(cluster: Cluster, node: int, seconds: float) -> None:
    """The node counts as stalled at no moment of that time."""
    address, log = cluster.http(node), LogTail(cluster, node)
    end = time.monotonic() + seconds

    def has_lasted() -> bool:
        require('stalled' not in get(address, '/ready')[1], f'n{node} counts as stalled: {log.lines("Stall")}')
        return time.monotonic() >= end
    until(has_lasted, 'the time has passed', seconds + 30, pause=0.2)


def run_until_one_takes_long(cluster: Cluster, statements: list[str]) -> None:
    """Each statement is more work than the one before."""
    log = LogTail(cluster, 2)
    for statement in statements:
        cluster.sql(1, statement)
        until(lambda: cluster.status(2, 'wsrep_last_committed') == cluster.status(1, 'wsrep_last_committed'), 'n2 has it', 120, 0.1)
        require(not log.lines('Stall:'), f'work counts as a stall: {log.lines("Stall:")}')
        if log.lines('because one statement or transaction takes long'):
            return
    raise Failure(f'the log does not tell of the work on {statements[-1]}')


def require_work_is_told_apart(cluster: Cluster) -> None:
    """A transaction, a rollback, and then DDL keep n2 busy for longer than its carillon.stall_timeout, which must be a second."""
    cluster.sql(1, 'create table d.large (id int primary key, v char(32), key (v), key (v, id))', "insert into d.large values (0, '')")
    run_until_one_takes_long(cluster, [f'insert into d.large select id + {1 << n}, md5(id + {1 << n}) from d.large' for n in range(22)])
    with cluster.connect(2) as session, session.cursor() as leaver:
        for statement in ('begin', 'update d.large set v = md5(v)', 'update d.large set v = md5(v)'):
            leaver.execute(statement)
    run_until_one_takes_long(cluster, ["update d.large set v = 'wins' where id = 0"])
    cluster.sql(1, 'create table d.slow (id int primary key)', 'insert into d.slow select id + 1000 from d.large where id < 500')
    run_until_one_takes_long(cluster, [f'alter table d.slow add v{n} int as (length(sha2(repeat(id, {n * 100_000}), 512))) stored'
                                       for n in range(1, 10)])


def await_commits(cluster: Cluster, node: int, count: int) -> None:
    enough = int(cluster.status(node, 'wsrep_last_committed')) + count
    until(lambda: int(cluster.status(node, 'wsrep_last_committed')) >= enough, f'n{node} commits')


def require_overload_is_told_apart(cluster: Cluster) -> None:
    """Under load the server of n2 gets no processor, again and again, for longer than its carillon.stall_timeout of a second."""
    cluster.sysbench_prepare(1, 2000)
    log = LogTail(cluster, 2)
    server = int(Path(cluster.sql(2, 'select @@pid_file')[0][0]).read_text())
    with cluster.sysbench_start('oltp_write_only', 16, 120, [1], 1, 2000) as load:
        try:
            for _ in range(5):
                await_commits(cluster, 2, 50)
                os.kill(server, signal.SIGSTOP)
                time.sleep(1.5)
                os.kill(server, signal.SIGCONT)
        finally:
            cluster.sysbench_kill(load)
    cluster.require_equal('sb')
    require(not log.lines('Stall:'), f'overload counts as a stall: {log.lines("Stall:")}')
