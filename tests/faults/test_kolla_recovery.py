# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The steps with which Kolla-Ansible recovers a cluster after an outage. It starts the other nodes only when the first is operational."""
import re
import signal
from pathlib import Path

import pytest

from rig import until

# Without forced commits a killed server loses its last ones, which it must get back from the log.
pytestmark = [pytest.mark.long, pytest.mark.servers(FLUSH='0')]


def variables(cluster):
    return dict(cluster.sql(1, "show global status like 'wsrep%'"))


def test_bootstrapped_node_is_operational_before_the_others_start(cluster):
    cluster.sql(2, 'create database shop', 'create table shop.t (id int primary key)', 'insert into shop.t values (1)')
    before = variables(cluster)
    cluster.freeze()
    for node in cluster.nodes:
        cluster.signal(node, signal.SIGKILL, sidecar=True)
        cluster.kill(node)
    saved = Path(cluster.socket(1)).parent / 'data/grastate.dat'
    saved.write_text(re.sub(r'safe_to_bootstrap:.*', 'safe_to_bootstrap: 1', saved.read_text()))
    cluster.bootstrap(1)
    cluster.option(1, 'pc.bootstrap', 'yes')

    # Kolla-Ansible polls, too. The node applies what its log has before it is synced again.
    until(lambda: 'Shifting JOINED -> SYNCED' in cluster.log_since(1, 0).partition("an operator's word")[2], 'n1 is synced')
    alone = variables(cluster)
    assert 'does not begin the group alone' in cluster.log_since(1, 0)
    assert (alone['wsrep_local_state_comment'], alone['wsrep_evs_state']) == ('Synced', 'OPERATIONAL')
    assert [name for name in before if name not in alone and 'carillon' not in name] == []
    assert alone['wsrep_incoming_addresses'] in before['wsrep_incoming_addresses'].split(',')

    for node in (2, 3):
        cluster.launch(node)
    cluster.await_healthy()
    cluster.stop(1)
    cluster.start(1)
    assert cluster.sql(1, 'select id from shop.t') == ((1,),)
