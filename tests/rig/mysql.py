# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Stock MySQL servers on loopback, each started by a plain mysqld with a my.cnf, and groups of them with Carillon's plugin."""
import functools
import os
import shutil
import signal
import subprocess
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import pymysql

from rig import HERE, ROOT, Cluster, Failure, own_tmpdir, require, until
from rig.host import SERVER_USER, give_to_server, scratch, shared_scratch, worker_port

PLACE = Path(scratch('bench'), 'mysql')
INSTALLED = Path(os.environ.get('RIG', shared_scratch('bench')), 'mysql')
# Another server than the one of build/install-mysql: the directory that has its bin/mysqld.
HOME = Path(os.environ.get('MYSQL_BASEDIR', INSTALLED / 'server'))
# The servers of tests that name their series. Each is installed in a directory of its series' name below this one.
SERIES_PLACE = Path(os.environ.get('MYSQL_SERIES_DIR', INSTALLED / 'series'))
SERIES = {'8.0': '8.0.33', '8.4': '8.4.2', '9.7': '9.7'}
BASE = int(os.environ.get('BASE', worker_port(26100)))
# Small, so that several servers fit beside each other. Commits survive a killed server, not a loss of power.
SMALL = {'innodb_buffer_pool_size': '128M', 'loose_innodb_redo_log_capacity': '128M', 'innodb_flush_log_at_trx_commit': 2,
         'sync_binlog': 0, 'innodb_doublewrite': 'OFF', 'innodb_use_native_aio': 'OFF', 'mysqlx': 'OFF', 'skip_name_resolve': 'ON',
         'max_connections': 300, 'local_infile': 'ON', 'character_set_server': 'utf8mb4', 'collation_server': 'utf8mb4_0900_ai_ci',
         'secure_file_priv': 'NULL'}  # the default of Debian's build is a directory that only its package makes
SMALLEST_REDO_LOG = ('--loose-innodb-redo-log-capacity=8M', '--loose-innodb-log-file-size=4M')  # from 8.0.30 on, and before

Settings = dict[str, object]


def install() -> None:
    """Makes sure that HOME has a server."""
    PLACE.mkdir(parents=True, exist_ok=True)
    if 'MYSQL_BASEDIR' in os.environ:
        require((HOME / 'bin/mysqld').exists(), f'MYSQL_BASEDIR is {HOME}, which has no bin/mysqld')
    else:
        require(subprocess.run([f'{ROOT}/build/install-mysql', HOME], check=False).returncode == 0, 'MySQL could not be installed')


@functools.cache
def installed_series(series: str) -> Path:
    done = subprocess.run([f'{ROOT}/build/install-mysql', SERIES_PLACE / series, SERIES[series]], check=False)
    require(done.returncode == 0, f'MySQL {series} could not be installed')
    return SERIES_PLACE / series


def home(series: str = '') -> Path:
    """The directory that has bin/mysqld of that series, or of the usual server."""
    return installed_series(series) if series else HOME


@functools.cache
def version(series: str = '') -> str:
    """The version of that server, such as 8.4.2."""
    said = subprocess.run([home(series) / 'bin/mysqld', '--version'], stdout=subprocess.PIPE, text=True, check=True).stdout
    return said.split(' Ver ')[1].split()[0].partition('-')[0]  # without what a packager has added


def stage() -> None:
    """Puts the build where the servers' user can read it, and the plugin beside the server's own."""
    subprocess.run([f'{HERE}/stage-dist', PLACE], check=True)
    for former in PLACE.glob('plugins*'):
        shutil.rmtree(former)
    plugin_dir()


def plugin_dir(series: str = '') -> Path:
    directory = PLACE / f'plugins{series}'
    if not directory.exists():
        # An installed server may have a link to another build of the plugin.
        plugins = {each.name: each for each in (*home(series).glob('lib/plugin/*.so'), PLACE / 'dist/lib/libcarillon_mysql.so')}
        directory.mkdir()
        for name, plugin in plugins.items():
            (directory / name).symlink_to(plugin)
    return directory


def initialize(data: Path, *options: str, series: str = '') -> None:
    done = subprocess.run([home(series) / 'bin/mysqld', '--no-defaults', '--initialize-insecure', f'--user={SERVER_USER}',
                           f'--datadir={data}', f'--tmpdir={own_tmpdir(data.parent)}', *SMALLEST_REDO_LOG, *options],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    require(done.returncode == 0, f'mysqld --initialize failed: {done.stdout[-500:]}')


def copy_empty_data(data: Path, series: str = '') -> None:
    empty = PLACE / f'empty-{version(series)}'
    if not empty.exists():
        shutil.rmtree(f'{empty}.new', ignore_errors=True)
        initialize(Path(f'{empty}.new'), series=series)
        Path(f'{empty}.new/auto.cnf').unlink()  # the server's uuid
        Path(f'{empty}.new').rename(empty)
    subprocess.run(['cp', '-aT', empty, data], check=True)


class Servers(Cluster):
    """Servers that know nothing of each other. `settings` go into the my.cnf of all, `own[N]` into that of server N.

    Server N is of `series[N]` from its next start on, if that is given.
    """

    def __init__(self, label: str, count: int = 3, base: int = BASE, **settings: object) -> None:
        super().__init__('mysql', label, NODES=str(count))
        self.place, self.base, self.common = PLACE / label, base, settings
        self.own: dict[int, Settings] = {}
        self.series: defaultdict[int, str] = defaultdict(str)
        self.started: dict[int, subprocess.Popen[bytes]] = {}
        shutil.rmtree(self.place, ignore_errors=True)

    def directory(self, node: int) -> Path:
        return self.place / f'n{node}'

    def socket(self, node: int) -> str:
        return str(self.directory(node) / 's.sock')

    def replication(self, node: int) -> Settings:
        return {'gtid_mode': 'ON', 'enforce_gtid_consistency': 'ON'}

    def launch(self, node: int, *options: str) -> None:
        place = self.directory(node)
        place.mkdir(parents=True, exist_ok=True)
        give_to_server(place)
        series = self.series[node]
        if not (place / 'data/mysql').exists():
            copy_empty_data(place / 'data', series)
        settings: Settings = {**self.places(node), 'plugin_dir': plugin_dir(series), **SMALL, **self.replication(node), **self.common,
                              **self.own.get(node, {})}
        self.execute(node, [home(series) / 'bin/mysqld'], settings, options)

    def places(self, node: int) -> Settings:
        place = self.directory(node)
        return {'user': SERVER_USER, 'datadir': place / 'data', 'socket': self.socket(node), 'pid_file': place / 'pid',
                'log_error': self.log_file(node), 'port': self.base + node, 'bind_address': '127.0.0.1', 'server_id': node,
                'tmpdir': own_tmpdir(place)}

    def execute(self, node: int, command: list[str | Path], settings: Settings, options: tuple[str, ...]) -> None:
        place = self.directory(node)
        (place / 'my.cnf').write_text('[mysqld]\n' + ''.join(f'{name} = "{value}"\n' for name, value in settings.items()), encoding='utf-8')
        with open(place / 'out.log', 'ab') as out:
            self.started[node] = subprocess.Popen([*command, f'--defaults-file={place}/my.cnf', *options],
                                                  stdin=subprocess.DEVNULL, stdout=out, stderr=out, start_new_session=True)

    def is_up(self, node: int) -> bool:
        return bool(self.sql(node, 'select 1'))

    def await_up(self, node: int, is_up: Callable[[], bool] | None = None) -> None:
        def answers() -> bool:
            if self.started[node].poll() is not None:
                raise Failure(f'{self.label}: n{node} has ended:\n{self.log_since(node, 0)[-1500:]}')
            with suppress(pymysql.OperationalError):  # it starts, or restarts with a snapshot
                return is_up() if is_up else self.is_up(node)
            return False
        until(answers, f'{self.label}: n{node} is up, see {self.log_file(node)}', 180, 0.1)

    def start(self, node: int, *options: str) -> None:
        self.launch(node, *options)
        self.await_up(node)

    def up(self) -> None:
        for node in self.nodes:
            self.start(node)

    def await_end(self, node: int, seconds: int = 90) -> int:
        """Its exit status."""
        try:
            return self.started[node].wait(seconds)
        except subprocess.TimeoutExpired as late:
            raise Failure(f'{self.label}: n{node} still runs after {seconds} s, see {self.log_file(node)}') from late

    def stop(self, node: int) -> None:
        self.started[node].terminate()
        require(self.await_end(node) == 0, f'{self.label}: n{node} did not end in order, see {self.log_file(node)}')

    def kill(self, *nodes: int) -> None:
        for node in nodes:
            self.started[node].kill()
        for node in nodes:
            self.await_end(node)

    def pause(self, node: int) -> None:
        self.started[node].send_signal(signal.SIGSTOP)

    def resume(self, node: int) -> None:
        self.started[node].send_signal(signal.SIGCONT)

    def pid(self, node: int) -> int:
        return self.started[node].pid

    def is_running(self, node: int) -> bool:
        return self.started[node].poll() is None

    def children(self, node: int) -> list[int]:
        """The sidecar, where there is one."""
        found = subprocess.run(['pgrep', '-P', str(self.started[node].pid)], stdout=subprocess.PIPE, text=True, check=False)
        return [int(pid) for pid in found.stdout.split()]

    def drained(self, node: int) -> None:
        """A server by itself has all that it was given."""

    def value(self, node: int, *statements: str) -> Any:
        return self.sql(node, *statements)[0][0]

    def client(self, program: str, node: int, *arguments: str, given: bytes = b'') -> subprocess.CompletedProcess[bytes]:
        """Runs one of MySQL's own clients."""
        return subprocess.run([home(self.series[node]) / 'bin' / program, '--no-defaults', '-uroot', '-S', self.socket(node), *arguments],
                              input=given, capture_output=True, check=False)

    @contextmanager
    def running(self) -> Iterator[Any]:
        try:
            self.up()
            yield self
        finally:
            self.kill(*self.started)


class Group(Servers):
    """With Carillon's plugin. Beside the five lines that users need, my.cnf has ports of its own for each node."""

    def port(self, node: int) -> int:
        return self.base + 100 + 10 * node

    def replication(self, node: int) -> Settings:
        members = ','.join(f'127.0.0.1:{self.port(member)}' for member in self.nodes)
        return {**super().replication(node), 'plugin_load_add': 'libcarillon_mysql.so;mysql_clone.so', 'wsrep': 'FORCE_PLUS_PERMANENT',
                'wsrep_cluster_address': f'gcomm://{members}', 'wsrep_node_name': f'n{node}',
                'wsrep_node_address': f'127.0.0.1:{self.port(node)}', 'wsrep_sst_receive_address': f'127.0.0.1:{self.port(node) + 5}',
                'wsrep_provider_options': f'base_port={self.port(node)};gmcast.listen_addr=tcp://127.0.0.1:{self.port(node)};'
                                          f'carillon.http=127.0.0.1:{self.port(node) + 7}'}

    def http(self, node: int) -> tuple[str, int]:
        return '127.0.0.1', self.port(node) + 7

    def is_up(self, node: int) -> bool:
        return self.status(node, 'wsrep_ready') == 'ON'

    def bootstrap(self, node: int) -> None:
        self.start(node, '--wsrep-new-cluster')

    def up(self) -> None:
        self.bootstrap(1)
        for node in self.nodes[1:]:
            self.launch(node)
        for node in self.nodes[1:]:
            self.await_up(node)

    def drained(self, node: int) -> None:
        until(lambda: 'behind' not in self.status(node, 'wsrep_local_state_comment'), f'{self.label}: n{node} has caught up', 60)
        self.sql(node, 'set session wsrep_sync_wait = 1', 'select count(*) from mysql.plugin')

    def upgrade(self, node: int, series: str) -> None:
        """In place. The server converts its data directory when it starts."""
        self.stop(node)
        self.series[node] = series
        self.start(node)

    def snapshots(self, node: int) -> int:
        return self.log_since(node, 0).count('Cloning the donor')

    def require_same_gtids(self) -> None:
        def same() -> bool:
            return len({self.value(node, 'select @@global.gtid_executed') for node in self.nodes}) == 1
        until(same, f'{self.label}: gtid_executed is the same on all nodes')
        executed = self.value(1, 'select @@global.gtid_executed')
        require(executed.count(':') == 1, f'{self.label}: gtid_executed has holes, or GTIDs of one server: {executed}')
