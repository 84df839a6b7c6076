# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A MariaDB server without replication, in a directory of its own: enough where nothing but a server is asked for."""
import os
import subprocess
from pathlib import Path
from types import TracebackType

import pymysql

from rig import Failure, own_tmpdir, require, until
from rig.host import SERVER_USER, give_to_server, mariadb_basedir, worker_port
from rig.mariadb import copy_empty_data

PORT = worker_port(27041)


def certificate(place: str) -> tuple[str, str]:
    """A certificate for 127.0.0.1 that is its own authority, and its key, both for the servers' user; made if they are not there."""
    files = f'{place}/tls/cert.pem', f'{place}/tls/key.pem'
    if not os.path.exists(files[0]):
        os.makedirs(f'{place}/tls', exist_ok=True)
        done = subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '365',
                               '-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1', '-keyout', files[1],
                               '-out', f'{files[0]}.new'], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        require(done.returncode == 0, f'openssl makes no certificate: {done.stdout}')
        os.rename(f'{files[0]}.new', files[0])
        for file in (f'{place}/tls', *files):
            give_to_server(file)
    return files


class PlainServer:
    """User root has no password, and everything of the server is in `place`; more options as mariadbd takes them."""

    def __init__(self, place: str, *options: str, port: int = PORT) -> None:
        self.place, self.options, self.port = place, options, port
        self.socket = f'{place}/s.sock'
        self.process: subprocess.Popen[bytes] | None = None

    def __enter__(self) -> 'PlainServer':
        os.makedirs(self.place, exist_ok=True)
        os.chmod(self.place, 0o755)
        give_to_server(self.place)
        tmpdir = own_tmpdir(self.place)
        if not os.path.exists(f'{self.place}/data/mysql'):
            self.install()
        cert, key = certificate(self.place)
        with open(f'{self.place}/err.log', 'w', encoding='utf-8') as log:
            self.process = subprocess.Popen(
                ['mariadbd', '--no-defaults', f'--user={SERVER_USER}', f'--datadir={self.place}/data', f'--socket={self.socket}',
                 f'--port={self.port}', '--bind-address=127.0.0.1', f'--pid-file={self.place}/pid', '--skip-name-resolve',
                 '--proxy-protocol-networks=localhost', f'--ssl-cert={cert}', f'--ssl-key={key}', f'--ssl-ca={cert}', '--local-infile=1',
                 '--max-connections=1000', '--max-allowed-packet=64M', '--innodb-buffer-pool-size=256M',
                 '--innodb-flush-log-at-trx-commit=0', f'--tmpdir={tmpdir}', f'--basedir={mariadb_basedir()}', *self.options],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            until(self.answers, 'the server answers', 60)
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self.stop()

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()

    def install(self) -> None:
        copy_empty_data(Path(self.place, 'data'))

    def answers(self) -> bool:
        if self.process and self.process.poll() is not None:
            with open(f'{self.place}/err.log', encoding='utf-8', errors='replace') as log:
                raise Failure(f'the server ended with {self.process.returncode}: {log.read()[-1000:]}')
        try:
            self.sql('select 1')
        except pymysql.OperationalError:
            return False
        return True

    def sql(self, *statements: str) -> tuple:
        """Runs the statements in one session; the rows of the last."""
        connection = pymysql.connect(unix_socket=self.socket, user='root', autocommit=True)
        try:
            with connection.cursor() as cursor:
                for statement in statements:
                    cursor.execute(statement)
                return cursor.fetchall()
        finally:
            connection.close()

    def processes(self) -> list[int]:
        return [self.process.pid] if self.process else []
