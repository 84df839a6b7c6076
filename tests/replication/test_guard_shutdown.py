# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""InnoDB's background sessions use the guard's audit plugin, too, and end later than all others."""
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from rig import LogTail, until


@pytest.mark.full
@pytest.mark.servers(NODES='1', EXTRA='--lock-wait-timeout=1 --plugin-load-add=sql_errlog --plugin-load-add=server_audit')
def test_server_shuts_down_after_an_error_in_a_background_session(cluster):
    """The session that computes statistics gets a lock wait timeout behind TRUNCATE."""
    cluster.sql(1, 'create database d', 'create table d.t (id int primary key)')
    errors = Path(cluster.socket(1)).parent / 'data/sql_errors.log'
    with ThreadPoolExecutor() as pool, cluster.connect(1) as session, session.cursor() as writer:
        writer.execute('begin')
        writer.execute('delete from d.t')
        truncation = pool.submit(cluster.sql, 1, 'set wsrep_on = 0, lock_wait_timeout = 120', 'truncate d.t')
        until(lambda: cluster.sql(1, "select 1 from information_schema.processlist where state like '%metadata lock'"), 'TRUNCATE waits')
        writer.execute('insert into d.t select seq from d.seq_1_to_1000')
        until(lambda: 'ERROR 1205' in errors.read_text(), 'the background session has had its timeout')
        writer.execute('rollback')
        truncation.result()
    log = LogTail(cluster, 1)
    cluster.stop(1)
    assert not log.lines('got signal')
    assert log.lines('server_audit: STOPPED') and log.lines('Shutdown complete')
