# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A cluster that archives into a place, the commands that work with that place, and servers on restored data.

The servers are MariaDB, or stock MySQL with SERVER_KIND=mysql.
"""
import itertools
import json
import os
import secrets
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import Any, NamedTuple

import pymysql

from rig import Cluster, Failure, mysql, observers, own_tmpdir, require, until
from rig.clusters import PATIENT_RING, running_cluster
from rig.contents import Contents, read_contents, rows
from rig.host import SERVER_USER, give_to_server, mariadb_basedir, worker_port
from rig.mysql_groups import running_group
from rig.processes import children, is_running, send
from rig.s3 import BUCKET, Store
from rig.server_kind import IS_MYSQL

BASE = worker_port(24100)
# The longest wait for anything. A busy machine needs minutes for a base.
PATIENCE_S = int(os.environ.get('RIG_PATIENCE', 300))
# Bases and restores take the processors from the nodes, which must not suspect each other for that.
PATIENT_NODES = f'carillon.sidecar_grace=PT30S;evs.suspect_timeout=PT20S;{PATIENT_RING}'
FRUGAL_MYSQL = {'innodb_log_writer_threads': 'OFF', 'innodb_sync_spin_loops': 0, 'loose_innodb_redo_log_capacity': '32M'}


def server_program() -> str:
    return f'{mysql.HOME}/bin/mysqld' if IS_MYSQL else shutil.which('mariadbd') or '/usr/sbin/mariadbd'


def server_directory(path: Path) -> Path:
    path.mkdir(parents=True, exist_ok=True)
    give_to_server(path)
    return path


def write_key(path: Path) -> Path:
    """Adds a new key to the file. The last key encrypts."""
    with open(path, 'a', encoding='ascii') as file:
        file.write(f'{secrets.token_hex(32)}\n')
    path.chmod(0o600)
    give_to_server(path)
    return path


def descendants(pid: int) -> list[int]:
    return [each for child in children(pid) for each in (child, *descendants(child))]


def is_archiver(pid: int) -> bool:
    try:
        return b'\0archiver\0' in Path(f'/proc/{pid}/cmdline').read_bytes()
    except (FileNotFoundError, ProcessLookupError):
        return False


def kill_with_descendants(*roots: int) -> None:
    """As the loss of their machine would."""
    processes = [each for root in roots for each in (root, *descendants(root))]
    send(signal.SIGKILL, processes)
    until(lambda: not any(map(is_running, processes)), 'the killed processes have exited', PATIENCE_S)


class Place(NamedTuple):
    """A directory or s3://..., with the files that open it."""
    address: str
    key_file: Path | None = None
    s3_file: Path | None = None

    def provider_options(self) -> str:
        return ';'.join(f'carillon.backup{name}={value}' for name, value in zip(('', '.key_file', '.s3_file'), self) if value)

    def arguments(self) -> list[str]:
        return [f'--{name}={value}' for name, value in zip(('from', 'key-file', 's3-file'), self) if value]


NO_PLACE = Place('')


def new_place(directory: str | Path, store: Store | None = None) -> Place:
    """An empty place with a key: in the store, or else below `directory`."""
    key = write_key(Path(directory, 'backup.key'))
    if store:
        return Place(f's3://{BUCKET}/{Path(directory).name}', key, store.s3_file())
    return Place(str(server_directory(Path(directory, 'archive'))), key)


class Command:
    """A running command of `carillon`. In a `with` block it is killed, with the servers that it has started, if it outlasts the block."""

    def __init__(self, words: list[str], log: Path) -> None:
        self.name, self.out, self.err = ' '.join(['carillon', *words[1:]]), log.with_suffix('.out'), log.with_suffix('.err')
        with open(self.out, 'wb') as out, open(self.err, 'wb') as err:
            self.process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=out, stderr=err, cwd=log.parent)

    def __enter__(self) -> 'Command':
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def kill(self) -> None:
        if self.process.poll() is None:
            kill_with_descendants(self.process.pid)
            self.process.wait()

    def said(self) -> str:
        return self.out.read_text(errors='replace') + self.err.read_text(errors='replace')

    def wait(self, seconds: float = PATIENCE_S) -> int:
        """Returns the exit status."""
        try:
            return self.process.wait(seconds)
        except subprocess.TimeoutExpired as late:
            raise Failure(f'{self.name} still runs after {seconds} s:\n{self.said()[-3000:]}') from late
        finally:
            self.kill()

    def finish(self, status: int = 0, seconds: float = PATIENCE_S) -> str:
        """Requires that exit status, and returns all that the command has said."""
        require(self.wait(seconds) == status, f'{self.name} exits with {self.process.returncode}, not {status}:\n{self.said()[-3000:]}')
        return self.said()

    def refusal(self) -> str:
        """Requires an error without a stack trace, and returns all that the command has said."""
        require(self.wait() > 0 and '\n\tat ' not in self.said(), f'{self.name} gives no clear error:\n{self.said()[-3000:]}')
        return self.said()

    def json(self, status: int = 0) -> Any:
        self.finish(status)
        return json.loads(self.out.read_bytes())


@contextmanager
def plain_server(data: Path, *options: str) -> Iterator[pymysql.Connection]:
    """A session of root in a server on that data directory, without Carillon and without network. The server is killed afterwards."""
    home = server_directory(data.with_suffix('.run'))
    of_kind = (['--mysqlx=OFF', '--secure-file-priv=NULL', '--skip-log-bin', '--performance-schema=OFF',
                *(f'--{name}={value}' for name, value in FRUGAL_MYSQL.items())] if IS_MYSQL else
               [f'--basedir={mariadb_basedir()}', '--innodb-log-file-size=32M', '--skip-ssl'])
    connection = pymysql.connect(unix_socket=f'{home}/s.sock', user='root', autocommit=True, read_timeout=PATIENCE_S, defer_connect=True)

    def answers() -> bool:
        require(server.poll() is None, f'no server starts on {data}:\n{(home / "err.log").read_text(errors="replace")[-1500:]}')
        with suppress(pymysql.OperationalError):
            connection.connect()
        return bool(connection.open)
    with open(home / 'err.log', 'wb') as log, subprocess.Popen(
            [server_program(), '--no-defaults', f'--user={SERVER_USER}', f'--datadir={data}', f'--socket={home}/s.sock',
             f'--pid-file={home}/pid', f'--tmpdir={own_tmpdir(home)}', '--skip-networking', '--event-scheduler=OFF',
             '--innodb-use-native-aio=OFF', '--max-allowed-packet=1G', *of_kind, *options],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log) as server:
        try:
            until(answers, f'the server on {data} answers', PATIENCE_S, 0.1)
            with connection:
                yield connection
        finally:
            server.kill()


def looks_complete(data: Path) -> bool:
    """Whether the directory has files, and lacks the marker that keeps a node from starting on them."""
    return any(data.iterdir()) and not (data / 'carillon.restore').exists()


def restored_contents(data: Path, *databases: str) -> Contents:
    with plain_server(data) as connection:
        return read_contents(connection, databases)


class Site:
    """A cluster with its place."""

    def __init__(self, directory: Path, cluster: Cluster, place: Place) -> None:
        self.directory, self.cluster, self.place = directory, cluster, place
        self.nodes, self.sql = cluster.nodes, cluster.sql
        # The commands start servers with the provider beside them, so they come from the copy that the servers' user can read.
        self.dist = (mysql.PLACE if IS_MYSQL else self.home(1).parent) / 'dist'
        self.numbers = itertools.count(1)
        self.branches = ['']
        self.http_addresses = [cluster.http(node) for node in self.nodes]

    def home(self, node: int) -> Path:
        return Path(self.cluster.socket(node)).parent

    def state(self, node: int) -> Path:
        return self.home(node) / 'data.carillon'

    def pid(self, node: int) -> int:
        """The server's process, or 0 if it does not run."""
        return self.cluster.last_pid(node) if self.cluster.is_running(node) else 0

    def start(self, node: int, bootstrap: bool = False) -> None:
        if bootstrap:
            self.cluster.bootstrap(node)
        else:
            self.cluster.start(node)

    def launch(self, node: int) -> None:
        """Starts the server, and does not wait for it."""
        self.cluster.launch(node)

    def await_synced(self, *nodes: int) -> None:
        for node in nodes:
            self.cluster.await_up(node)

    def stop(self, node: int) -> None:
        self.cluster.stop(node)

    def kill(self, *nodes: int) -> None:
        """Kills the servers with their sidecars and archivers."""
        kill_with_descendants(*filter(None, map(self.pid, nodes)))
        until(lambda: not any(map(self.pid, nodes)), 'the killed servers have exited', PATIENCE_S)

    def lose(self, *nodes: int) -> None:
        """The machines vanish with their disks."""
        self.kill(*nodes)
        for node in nodes:
            shutil.rmtree(self.home(node) / 'data')
            shutil.rmtree(self.state(node))
            (self.home(node) / 'started').unlink(missing_ok=True)

    def found_on(self, data: Path) -> None:
        """Node 1, which was lost, begins a cluster with that data directory."""
        data.rename(self.home(1) / 'data')
        (self.home(1) / 'started').touch()  # so the rig recovers a position first, as galera_new_cluster does
        self.start(1, bootstrap=True)

    def force_bootstrap(self, node: int) -> None:
        """Starts the node, and lets it continue without the others."""
        self.launch(node)
        until(lambda: self.on_node(node, 'bootstrap', '--force').wait() == 0, f'n{node} takes the order to bootstrap', PATIENCE_S, 1)
        self.await_synced(node)

    def configure(self, place: Place) -> None:
        """The nodes archive there from their next start on."""
        self.place = place
        self.cluster.settings['OPTS'] += f';{place.provider_options()}'

    def archiver(self) -> tuple[int, int]:
        """Waits until a node runs the archiver. Returns the node and the process."""
        found: list[tuple[int, int]] = []

        def is_found() -> bool:
            found.extend((node, pid) for node in self.nodes if (root := self.pid(node)) for pid in descendants(root) if is_archiver(pid))
            return bool(found)
        until(is_found, 'an archiver runs', PATIENCE_S, 0.5)
        return found[0]

    def seqno(self, node: int = 1) -> int:
        """The last seqno, after the node has applied all that was committed anywhere."""
        self.cluster.drained(node)
        return int(self.cluster.status(node, 'wsrep_last_committed'))

    def contents(self, *databases: str, node: int = 1) -> Contents:
        self.cluster.drained(node)
        with self.cluster.connect(node) as connection:
            rows(connection, 'start transaction with consistent snapshot')
            return read_contents(connection, databases)

    def carillon(self, *arguments: object) -> Command:
        """Starts the command. Its `finish`, `json` or `refusal` waits for it."""
        log = server_directory(self.directory / 'commands') / f'{next(self.numbers)}-{arguments[0]}'
        return Command([f'{self.dist}/bin/carillon', *map(str, arguments)], log)

    def on_node(self, node: int, *arguments: object) -> Command:
        return self.carillon(*arguments, f'--dir={self.state(node)}')

    def listing(self) -> Any:
        return self.carillon('backup', 'list', '--json', *self.place.arguments()).json()

    def timeline(self, branch: str = '') -> Any:
        """What `backup list` says of that branch, or else of the one that has appeared last."""
        listed = {each['branch']: each for each in sorted(self.listing()['timelines'], key=lambda each: each['lastSeqno'])}
        self.branches += [name for name in listed if name not in self.branches]
        return listed.get(branch or self.branches[-1], {'branch': '', 'spans': [], 'bases': []})

    def is_worth_listing(self, seqno: int = 0) -> bool:
        """False while a node says that the place lacks that seqno or a base. Asking a node costs much less than `backup list`."""
        for address in self.http_addresses:
            status, body = observers.get(address, '/api/status')
            if status == 200 and (backup := json.loads(body)['overview'].get('backup')) and backup.get('archiver'):
                return backup['storedSeqno'] >= seqno and backup['restorableUntilMs'] > 0
        return True

    def await_base(self) -> None:
        """All later commits can be restored, once they are archived."""
        until(lambda: self.is_worth_listing() and self.timeline()['bases'], 'the place has a base', PATIENCE_S, 0.5)

    def await_new_branch(self, former: str) -> str:
        """Waits until a branch has appeared after that one, and can be restored."""
        until(lambda: self.is_worth_listing() and self.timeline()['spans'] and self.branches[-1] != former, f'a branch follows {former}',
              PATIENCE_S, 2)
        return self.branches[-1]

    def await_restorable(self, seqno: int | None = None, seconds: int = PATIENCE_S, branch: str = '') -> int:
        """Waits until `backup list` offers that seqno, or else the cluster's last one. Returns the seqno."""
        wanted = self.seqno() if seqno is None else seqno
        until(lambda: self.is_worth_listing(wanted) and offers(self.timeline(branch), wanted), f'{wanted} can be restored',
              seconds, 1)
        return wanted

    def new_data_directory(self) -> Path:
        return server_directory(server_directory(self.directory / 'restored') / str(next(self.numbers)))

    def start_restore(self, data: Path, *arguments: object, place: Place | None = None) -> Command:
        """The command knows nothing of the cluster but the place."""
        return self.carillon('restore', *(place or self.place).arguments(), f'--datadir={data}', f'--server-program={server_program()}',
                             *arguments)

    def restore(self, *arguments: object) -> Path:
        """Restores into a new data directory, and returns that."""
        data = self.new_data_directory()
        self.start_restore(data, *arguments).finish()
        return data


def offers(timeline: Any, seqno: int) -> bool:
    return any(span['fromSeqno'] <= seqno <= span['toSeqno'] for span in timeline['spans'])


@contextmanager
def running_site(directory: str | Path, place: Place, nodes: int = 1, base: int = BASE, options: str = '',
                 **settings: Any) -> Iterator[Site]:
    """New nodes, all synced. `options` are more of the provider's, and `settings` are lines of my.cnf."""
    options = ';'.join(filter(None, (PATIENT_NODES, place.provider_options(), options)))
    servers: AbstractContextManager[Cluster]
    if IS_MYSQL:
        servers = running_group(Path(directory, 'rig'), base, nodes, (), None, wsrep_provider_options=options, **FRUGAL_MYSQL | settings)
    else:
        extra = ' '.join(f'--{name}={value}' for name, value in settings.items())
        servers = running_cluster(str(directory), NODES=str(nodes), BASE=str(base), OPTS=options, EXTRA=extra, POOL='128M',
                                  REDO='32M', START_FROM='copies', WAIT=str(PATIENCE_S))
    with servers as cluster:
        site = Site(Path(directory), cluster, place)
        try:
            yield site
        finally:
            site.kill(*site.nodes)
