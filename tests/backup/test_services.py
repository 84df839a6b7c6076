# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Archiver, base and standby work within the sandboxes of the package's services and of Debian's mariadb.service."""
import json
import os
import shutil

import pytest

from rig import until
from rig.machines import package

PLACE = '/var/backups/carillon'
SETTINGS = '''[mariadb]
binlog_format = ROW
wsrep_on = ON
wsrep_provider = /usr/lib/carillon/libcarillon.so
wsrep_cluster_address = gcomm://10.0.0.1
wsrep_provider_options = "carillon.backup={place};{more}"
'''


def begin_cluster(machine, more=''):
    machine.write('/etc/mysql/mariadb.conf.d/70-carillon.cnf', SETTINGS.format(place=PLACE, more=more))
    machine.do('galera_new_cluster')
    until(lambda: machine.do('mariadb', '-Ne', "show status like 'wsrep_ready'").split()[-1] == 'ON', 'the node accepts statements', 60)


def await_backup(machine):
    status = dict(line.split('\t') for line in machine.do(
        'mariadb', '-Ne', "show status where variable_name in ('wsrep_last_committed', 'wsrep_cluster_state_uuid')").splitlines())

    def is_offered():
        timelines = json.loads(machine.shell('carillon backup list --json').stdout)['timelines']
        return any(span['toSeqno'] >= int(status['wsrep_last_committed']) for timeline in timelines for span in timeline['spans']
                   if timeline['branch'].startswith(status['wsrep_cluster_state_uuid']))
    until(is_offered, 'the last commit can be restored', 300, 3)


def await_rows(machine, *rows):
    until(lambda: tuple(machine.shell('mariadb -Ne "select id from shop.t"').stdout.split()) == rows, f'the rows are {rows}', 300, 1)


@pytest.mark.long
@pytest.mark.mariadb
def test_standby_service_takes_over_and_both_kinds_of_sidecar_back_up(machines):
    machine = machines()
    shutil.copy(package(), machine.path('/root'))
    machine.do('dpkg', '--install', os.path.basename(package()))
    machine.do('install', '--directory', '--owner=mysql', '--group=mysql', PLACE)
    machine.do('systemctl', 'stop', 'mariadb')
    begin_cluster(machine)
    await_backup(machine)
    machine.do('mariadb', '-e', 'create database shop; create table shop.t (id int primary key); insert into shop.t values (1)')
    await_backup(machine)

    data = machine.do('mariadb', '-Ne', 'select @@datadir').strip()
    machine.do('systemctl', 'disable', '--now', 'mariadb')
    machine.do('find', data, '/var/lib/carillon', '-mindepth', '1', '-delete')
    machine.write('/etc/default/carillon-standby', f'OPTIONS="--from {PLACE}"\n')
    for action in 'start', 'restart':
        machine.do('systemctl', action, 'carillon-standby')
        await_rows(machine, '1')
    machine.do('carillon', 'restore', '--finish')
    assert set(machine.do('systemctl', 'show', 'carillon-standby', '--property=ActiveState,NRestarts').split()) == {
        'ActiveState=inactive', 'NRestarts=0'}

    machine.do('systemctl', 'enable', '--now', 'carillon')
    begin_cluster(machine, 'carillon.sidecar=unix:/run/carillon/server.sock')
    machine.do('mariadb', '-e', 'insert into shop.t values (2)')
    await_rows(machine, '1', '2')
    await_backup(machine)
