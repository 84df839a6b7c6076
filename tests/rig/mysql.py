# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Stock MySQL servers on loopback, each started by a plain mysqld with a my.cnf, and groups of them with Carillon's plugin."""
import functools
import os
import shutil
import subprocess
from collections import defaultdict
from pathlib import Path
from typing import Any

from rig import HERE, ROOT, Cluster, own_tmpdir, require, until
from rig.host import SERVER_USER, give_to_server, scratch, shared_scratch, worker_port
from rig.launcher import Command
from rig.recipe import Settings, lines, recipe
from rig.saved_data import copy_saved

PLACE = Path(scratch('bench'), 'mysql')
INSTALLED = Path(os.environ.get('RIG', shared_scratch('bench')), 'mysql')
# Another server than the one of build/install-mysql: the directory that has its bin/mysqld.
HOME = Path(os.environ.get('MYSQL_BASEDIR', INSTALLED / 'server'))
# The servers of tests that name their series. Each is installed in a directory of its series' name below this one.
SERIES_PLACE = Path(os.environ.get('MYSQL_SERIES_DIR', INSTALLED / 'series'))
SERIES = {'8.0': '8.0.33', '8.4': '8.4.2', '9.7': '9.7'}
BASE = int(os.environ.get('BASE', worker_port(26100)))
# So that several servers fit on one machine, which has only so much memory, one port 33060, and few contexts for asynchronous I/O.
SMALL: Settings = {'innodb_buffer_pool_size': '128M', 'loose_innodb_redo_log_capacity': '128M', 'innodb_use_native_aio': 'OFF',
                   'mysqlx': 'OFF', 'secure_file_priv': 'NULL'}  # the default of Debian's build is a directory that only its package makes
# MySQL's defaults, which conda-forge's build has changed.
CHARACTERS: Settings = {'character_set_server': 'utf8mb4', 'collation_server': 'utf8mb4_0900_ai_ci'}
# For measurements, which docs/performance.md has without forced writes. Commits survive a killed server, but not a loss of power.
RELAXED: Settings = {'innodb_flush_log_at_trx_commit': 2, 'sync_binlog': 0, 'innodb_doublewrite': 'OFF'}
SMALLEST_REDO_LOG = ('--loose-innodb-redo-log-capacity=8M', '--loose-innodb-log-file-size=4M')  # from 8.0.30 on, and before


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
    def make(empty: Path) -> None:
        initialize(empty, series=series)
        (empty / 'auto.cnf').unlink()  # the server's uuid
    copy_saved(f'mysql-{version(series)}', [home(series) / 'bin/mysqld'], make, data)


class Servers(Cluster):
    """Servers that know nothing of each other. `settings` go into the my.cnf of all, `own[N]` into that of server N.

    `place` is the Path of their directory, or the name of one below PLACE, which is emptied. Server N is of `series[N]` from its next
    start on, if that is given.
    """
    START_S = 180
    BOOTSTRAP: tuple[str, ...] = ()

    def __init__(self, place: str | Path, count: int = 3, base: int = BASE, **settings: object) -> None:
        super().__init__('mysql', Path(place).name, RIG=str(PLACE / place), BASE=str(base), NODES=str(count), OPTS='')
        self.common = settings
        self.own: dict[int, Settings] = {}
        self.series: defaultdict[int, str] = defaultdict(str)
        if isinstance(place, str):
            self.wipe()

    def places(self, node: int) -> Settings:
        return {**super().places(node), 'server_id': node}

    def replication(self, node: int) -> Settings:
        return {'gtid_mode': 'ON', 'enforce_gtid_consistency': 'ON'}

    def server_settings(self, node: int) -> Settings:
        return {**self.places(node), 'plugin_dir': plugin_dir(self.series[node]), **SMALL, **CHARACTERS, **self.replication(node),
                **self.common, **self.own.get(node, {})}

    def prepare(self) -> bool:
        return True

    def prepare_node(self, node: int) -> Command:
        place = self.directory(node)
        give_to_server(place)
        if not (place / 'data/mysql').exists():
            copy_empty_data(place / 'data', self.series[node])
        (place / 'my.cnf').write_text(f'[mysqld]\n{lines(self.server_settings(node))}', encoding='utf-8')
        return [home(self.series[node]) / 'bin/mysqld', f'--defaults-file={place}/my.cnf']

    def is_up(self, node: int) -> bool:
        return bool(self.sql(node, 'select 1'))

    def takes_sigterm(self, node: int) -> bool:
        return True

    def stop(self, node: int) -> None:
        super().stop(node)
        require(self.await_end(node) == 0, f'{self.label}: n{node} did not end in order, see {self.log_file(node)}')

    def drained(self, node: int) -> None:
        """A server by itself has all that it was given."""

    def value(self, node: int, *statements: str) -> Any:
        return self.sql(node, *statements)[0][0]

    def client(self, program: str, node: int, *arguments: str, given: bytes = b'') -> subprocess.CompletedProcess[bytes]:
        """Runs one of MySQL's own clients."""
        return subprocess.run([home(self.series[node]) / 'bin' / program, '--no-defaults', '-uroot', '-S', self.socket(node), *arguments],
                              input=given, capture_output=True, check=False)


class Group(Servers):
    """With Carillon's plugin. The `wsrep_provider_options` of `common` and of `own[N]` are added to those that give each node its ports."""
    GROUP_PORTS = 100
    BOOTSTRAP = Cluster.BOOTSTRAP

    def replication(self, node: int) -> Settings:
        options = (each.get('wsrep_provider_options') for each in (self.common, self.own.get(node, {})))
        return {**recipe('mysql'), **self.group_places(node, *options)}

    def server_settings(self, node: int) -> Settings:
        return {**super().server_settings(node), 'wsrep_provider_options': self.replication(node)['wsrep_provider_options']}

    def is_up(self, node: int) -> bool:
        return self.status(node, 'wsrep_ready') == 'ON'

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
