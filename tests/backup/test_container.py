# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon run` archives, and begins a cluster from a backup. test_kubernetes.py does both with three pods."""
import json
import os
import secrets
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

from deployment.image_like import Container
from rig import until
from rig.host import give_to_server

pytestmark = [pytest.mark.root, pytest.mark.mariadb]
NEW_PASSWORD = 'it\'s "$HOME" \\ `id` ; ä'


class LostContainer(Container):
    """Its node has archived the rows 1 and 2 after a base. `seqno` is that of row 1."""

    def __init__(self, place, server):
        super().__init__(place, server)
        self.carillon, backups, key = f'{place}/dist/bin/carillon', Path(place, 'our backups'), Path(place, 'key')
        backups.mkdir()
        key.write_text(secrets.token_hex(32))
        key.chmod(0o600)
        for path in backups, key:
            give_to_server(path)
        self.restore = f'CARILLON_RESTORE_FROM={backups}', f'CARILLON_BACKUP_KEY_FILE={key}'
        with self.running(f'CARILLON_BACKUP={backups}', f'CARILLON_BACKUP_KEY_FILE={key}', 'MARIADB_RANDOM_ROOT_PASSWORD=yes',
                          'MARIADB_DATABASE=shop', 'MARIADB_USER=app', 'MARIADB_PASSWORD=old', 'MARIADB_INITDB_SKIP_TZINFO=yes') as inside:
            self.await_restorable(inside, 0)
            self.seqno = int(self.sql(inside, "create table t (id int primary key); insert into t values (1);"
                                              "show status like 'wsrep_last_committed'; insert into t values (2)")[1])
            self.await_restorable(inside, self.seqno + 1)

    def await_restorable(self, inside, seqno):
        def is_offered():
            timelines = json.loads(inside(self.carillon, 'backup', 'list', '--json').stdout or '{}').get('timelines', ())
            return any(span['toSeqno'] >= seqno for timeline in timelines for span in timeline['spans'])
        until(is_offered, f'seqno {seqno} can be restored, see {self.log}', 300, 3)

    def sql(self, inside, statements, password='old'):
        done = inside(f'MYSQL_PWD={password}', self.server, '--user=app', 'shop', '-Ne', statements)
        assert done.returncode == 0, done.stderr
        return done.stdout.split()

    def kill_when(self, has_come, *variables):
        """All processes of a container end with its first one."""
        with self.log.open('w') as output, subprocess.Popen(['unshare', '--pid', '--fork', '--mount-proc', *self.command(*variables)],
                                                            stdout=output, stderr=output) as node:
            try:
                until(lambda: has_come() or node.poll() is not None, f'the moment of the kill has come, see {self.log}', 300, 0.01)
                assert node.poll() is None, self.log.read_text()
            finally:
                if node.poll() is None:
                    os.kill(int(Path(f'/proc/{node.pid}/task/{node.pid}/children').read_text()), signal.SIGKILL)


@pytest.fixture(scope='module', params=['mariadb', 'mysql'])
def lost(request, shared_place):
    place = Path(shared_place, request.param)
    place.mkdir()
    return LostContainer(str(place), request.param)


@pytest.fixture
def container(lost):
    shutil.rmtree(lost.volume)
    lost.volume.mkdir()
    return lost


@pytest.mark.full
def test_cluster_begins_from_the_backup_once(container):
    variables = *container.restore, f'CARILLON_RESTORE_SEQNO={container.seqno}'
    with container.running(*variables) as inside:
        assert container.sql(inside, 'insert into t values (3); select * from t') == ['1', '3']
        changed = inside('MARIADB_USER=app', f'MARIADB_PASSWORD={NEW_PASSWORD}', 'MARIADB_ROOT_PASSWORD=new', container.carillon, 'run',
                         'passwords')
        assert changed.returncode == 0, changed.stderr
    assert not (container.volume / 'carillon.restoring').exists()
    with container.running(*variables, 'CARILLON_RESTORE_KEY_FILE=/deleted') as inside:
        assert container.sql(inside, 'select * from t', NEW_PASSWORD) == ['1', '3']
        assert inside('MYSQL_PWD=new', container.server, '--user=root', '-Ne', 'select 1').stdout == '1\n'


@pytest.mark.long
def test_failed_and_killed_restores_end_with_the_data_and_never_with_none(container):
    founder, aside = ('CARILLON_NODE_NAME=n1', 'MARIADB_ROOT_PASSWORD=unused'), container.volume / 'carillon.restoring'
    assert 'the cluster has no data yet' in container.refusal(*founder, *container.restore, 'CARILLON_RESTORE_UNTIL=2001-01-01 00:00 UTC')
    assert 'has an unfinished restore' in container.refusal(*founder)
    container.kill_when(lambda: 'Starting /' in container.log.read_text(), *founder, *container.restore)
    # The restored data is complete, but the node's server has not opened it.
    container.kill_when(lambda: not aside.exists(), *founder, *container.restore)
    assert 'Continuing with the data' in container.log.read_text() and 'Beginning again' not in container.log.read_text()
    # The node has entered its new cluster, and the engines may still have the position in the old one.
    container.kill_when(lambda: not (container.volume / 'carillon.first-data').exists() and 'Shifting' in container.log.read_text(),
                        *founder, *container.restore)
    with container.running(*founder, *container.restore) as inside:
        assert container.sql(inside, 'insert into t values (3); select * from t') == ['1', '2', '3']


@pytest.mark.full
def test_volume_of_a_plain_server_is_not_taken_in_place_of_the_backup(place):
    container = Container(place, 'mariadb')
    (container.volume / 'mysql').mkdir()
    assert 'has the data of a server without replication' in container.refusal('CARILLON_RESTORE_FROM=/backups')
