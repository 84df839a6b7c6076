# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A cluster that is watched in every way, and the means to bring its node n3 into each state. Each is a context that ends healthy."""
import os
import shutil
import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import pymysql

from rig import Cluster, until
from rig.disk import Disk
from rig.endpoints import Endpoint, drain, options_of_servers, writer
from rig.external import External
from rig.host import worker_port
from rig.observers import NO_ANSWER, get

NODE = 3
# A snapshot by rsync that waits at the donor while a file exists, and sends the tables of the database shop slowly.
SST_SCRIPT = """#!/bin/bash
here=$(dirname "$0")
[[ $* != *'--role donor'* ]] || while [ -e "$here/hold" ]; do sleep 0.1; done
PATH=$here/slow:$PATH exec wsrep_sst_rsync "$@"
"""
SLOW_RSYNC = f"""#!/bin/bash
[[ $* != *shop/* ]] || set -- --bwlimit=5m "$@"
exec {shutil.which("rsync")} "$@"
"""


def write_sst_scripts(rig):
    """For SST='held'. Returns the file that holds a snapshot back."""
    for name, text in (('wsrep_sst_held', SST_SCRIPT), ('slow/rsync', SLOW_RSYNC)):
        script = Path(rig, 'scripts', name)
        script.parent.mkdir(parents=True, exist_ok=True)
        script.write_text(text)
        script.chmod(0o755)
    return Path(rig, 'scripts/hold')


def empty(*directories):
    for directory in directories:
        for entry in os.scandir(directory):
            shutil.rmtree(entry) if entry.is_dir(follow_symlinks=False) else os.remove(entry)


@contextmanager
def writers(cluster, statement, *nodes):
    """A client on each of the nodes repeats the statement, whatever it is answered."""
    done = threading.Event()

    def write(node):
        with cluster.connect(node) as connection, connection.cursor() as cursor:
            while not done.is_set():
                with suppress(pymysql.OperationalError):
                    cursor.execute(statement)
    with ThreadPoolExecutor(len(nodes)) as pool:
        clients = [pool.submit(write, node) for node in nodes]
        try:
            yield
        finally:
            done.set()
    for client in clients:
        client.result()


class Site:
    """Three nodes with sidecars that outlive their servers, and their endpoints. The state of n3 is on a small disk."""

    def __init__(self, place):
        former = Cluster('carillon', RIG=f'{place}/services', BASE=str(worker_port(20700)))
        self.external = External(former)
        self.cluster = self.external.cluster
        self.cluster.settings.update(options_of_servers(place), ADDRESSES='own', SST='held', THREADS='1', POOL='64M')
        self.http = {node: ('127.0.0.1', worker_port(20795) + node) for node in self.cluster.nodes}
        self.external.options = {node: f'carillon.http={host}:{port}' for node, (host, port) in self.http.items()}
        self.hold = write_sst_scripts(self.cluster.settings['RIG'])
        self.endpoint_http = [('127.0.0.1', worker_port(20790) + node) for node in self.cluster.nodes]

    @contextmanager
    def running(self):
        with ExitStack() as running:
            self.disk = Disk(self.cluster, NODE, 400, 'state')
            running.callback(self.disk.close)
            running.callback(self.external.close)
            running.callback(self.cluster.mend)
            self.external.up()
            self.cluster.sql(1, 'create database shop', 'create table shop.item (id int primary key, stock int not null default 0)',
                             'insert into shop.item (id) values (1), (2)')
            self.endpoints = [running.enter_context(Endpoint(self.cluster, node, http=f'{host}:{port}'))
                              for node, (host, port) in zip(self.cluster.nodes, self.endpoint_http)]
            writer(self.endpoints)
            yield self

    def in_background(self, *nodes):
        pool = ThreadPoolExecutor()
        return [pool.submit(self.external.start, node) for node in nodes]

    def kill(self, node, sidecar=False):
        pid = self.cluster.pid(node)
        os.kill(pid, signal.SIGKILL)
        if sidecar:
            self.external.sidecars[node].kill()
            self.external.sidecars[node].wait()
        until(lambda: not Path(f'/proc/{pid}/fd/0').exists(), f'the server of n{node} has exited')

    @contextmanager
    def synced(self):
        yield

    @contextmanager
    def killed(self):
        self.kill(NODE)
        yield
        self.external.start(NODE)

    @contextmanager
    def stopped(self):
        self.cluster.stop(NODE)
        yield
        self.external.start(NODE)

    @contextmanager
    def paused(self, pid):
        os.kill(pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(pid, signal.SIGCONT)

    def hung(self):
        return self.paused(self.cluster.pid(NODE))

    def sidecar_silent(self):
        return self.paused(self.external.sidecars[NODE].pid)

    @contextmanager
    def cut_off(self):
        self.cluster.cut(NODE)
        yield
        self.cluster.mend()

    @contextmanager
    def snapshot(self, joiner, donor):
        """The donor has been chosen, and has not begun to send."""
        self.cluster.stop(joiner)
        empty(f'{self.external.directory(joiner)}/data')
        self.hold.touch()
        extra = self.cluster.settings['EXTRA']
        self.cluster.settings['EXTRA'] += f' --wsrep-sst-donor=n{donor}'
        starts = self.in_background(joiner)
        try:
            until(lambda: self.cluster.status(donor, 'wsrep_local_state_comment') == 'Donor/Desynced', 'the snapshot begins', 60, 0.1)
            yield
        finally:
            self.cluster.settings['EXTRA'] = extra
            self.hold.unlink()
            starts[0].result()

    def joiner(self):
        return self.snapshot(NODE, 2)

    def donor(self):
        return self.snapshot(2, NODE)

    @contextmanager
    def setting(self, name, value, usual, nodes=(NODE,)):
        for node in nodes:
            self.cluster.sql(node, f'set global {name} = {value}')
        yield
        for node in nodes:
            self.cluster.sql(node, f'set global {name} = {usual}')

    def desynced(self):
        return self.setting('wsrep_desync', 'ON', 'OFF')

    def rejecting(self):
        return self.setting('wsrep_reject_queries', 'ALL', 'NONE')

    def read_only(self):
        return self.setting('read_only', 'ON', 'OFF')

    def unreplicated(self):
        return self.setting('wsrep_on', 'OFF', 'ON')

    def all_read_only(self):
        return self.setting('read_only', 'ON', 'OFF', self.cluster.nodes)

    @contextmanager
    def draining(self, nodes=(NODE,)):
        for node in nodes:
            drain(self.cluster, node)
        yield
        for node in nodes:
            drain(self.cluster, node, '--off')

    def all_draining(self):
        return self.draining(self.cluster.nodes)

    @contextmanager
    def slow_appliers(self):
        """A client of n1 writes. Only n3 has a trigger for its appliers, which takes its time while a variable says so."""
        self.cluster.drained(NODE)
        self.cluster.sql(NODE, 'set wsrep_on = OFF', 'set global slave_run_triggers_for_rbr = YES',
                         'create trigger shop.slow before update on shop.item for each row do sleep(0.02 * @@global.slow_query_log)',
                         'set global slow_query_log = ON')
        with writers(self.cluster, 'update shop.item set stock = stock + 1 + sleep(0.003) where id = 1', 1):
            try:
                yield
            finally:
                self.cluster.sql(NODE, 'set global slow_query_log = OFF')
        until(lambda: self.cluster.healthy(NODE), 'n3 has caught up', 60, 0.1)
        self.cluster.drained(NODE)
        self.cluster.sql(NODE, 'set wsrep_on = OFF', 'set global slave_run_triggers_for_rbr = NO', 'drop trigger shop.slow')

    @contextmanager
    def too_slow(self):
        with self.slow_appliers():
            until(lambda: 'too far behind' in self.cluster.status(NODE, 'wsrep_local_state_comment'), 'n3 gives up', 60, 0.1)
            yield

    @contextmanager
    def disk_almost_full(self):
        self.disk.fill_up_to(20)
        yield
        self.disk.make_room()

    @contextmanager
    def disk_full(self):
        self.disk.fill()
        self.cluster.sql(1, 'create or replace table shop.big (id serial, text longtext)')
        with writers(self.cluster, "replace into shop.big values (1, repeat('x', 1000000))", 1):
            until(lambda: get(self.http[NODE], '/')[0] == NO_ANSWER, 'the sidecar exits', 60, 0.1)
        yield
        self.disk.make_room()
        self.external.sidecars[NODE].wait()
        self.external.sidecar(NODE)

    @contextmanager
    def inconsistent(self):
        self.cluster.drained(NODE)
        self.cluster.sql(NODE, 'set wsrep_on = OFF', 'delete from shop.item where id = 2')
        self.cluster.sql(1, 'update shop.item set stock = stock + 1 where id = 2')
        yield
        self.cluster.stop(NODE)
        self.external.start(NODE)

    @contextmanager
    def waiting_for_voters(self, returning=(1, 2)):
        """All nodes have crashed, and only n3 is back."""
        for sidecar in self.external.sidecars.values():
            sidecar.send_signal(signal.SIGSTOP)
        for node in self.cluster.nodes:
            self.kill(node, sidecar=True)
        self.external.sidecar(NODE)
        starts = self.in_background(NODE)
        until(lambda: get(self.http[NODE], '/')[0] != NO_ANSWER, 'the server has reached its sidecar', 60, 0.1)
        try:
            yield
        finally:
            for node in returning:
                self.external.sidecar(node)
            for start in starts + self.in_background(*returning):
                start.result()
