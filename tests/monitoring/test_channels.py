# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Status and metrics follow the replication channels of a MariaDB node. mysql/test_replica.py does the same for MySQL."""
import pytest

from rig import until
from rig.observers import await_problem, get
from rig.plain_server import PlainServer


@pytest.mark.servers(NODES='1')
@pytest.mark.full
@pytest.mark.parametrize('channel', ['', 'shop'])
def test_each_state_of_a_channel_is_shown(shared_cluster, place, channel):
    http = shared_cluster.http(1)

    def await_state(state):
        until(lambda: f'carillon_replica_state{{state="{state}"}} 1' in get(http, '/metrics')[1], f'the channel is {state}', pause=0.2)

    with PlainServer(place, '--log-bin=source', '--server-id=99') as source:
        shared_cluster.sql(1, f"change master '{channel}' to master_host = '127.0.0.1', master_port = {source.port}, master_user = 'root', "
                              'master_use_gtid = no, master_ssl_verify_server_cert = 0')
        await_state('standby')
        shared_cluster.sql(1, f"start replica '{channel}'")
        await_state('running')
    await_problem(http, 'replica-connecting', 'n1', 'carillon_replica_state{state="connecting"} 1')
    shared_cluster.sql(1, f"stop replica '{channel}' sql_thread")
    await_problem(http, 'replica-stopped', 'n1', 'carillon_replica_state{state="stopped"} 1')
    shared_cluster.sql(1, f"stop replica '{channel}'", f"reset replica '{channel}' all")
    await_state('none')
