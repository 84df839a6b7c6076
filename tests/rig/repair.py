# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs `carillon repair` through a node's sidecar, and asks what the scrub has found, on a cluster of MariaDB or MySQL."""
import json
import os
import re
import socket
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, NamedTuple

from rig import ROOT, Cluster, require
from rig.mysql import home

CARILLON = f'{ROOT}/dist/bin/carillon'


class Outcome(NamedTuple):
    status: int
    said: str


def state_directory(cluster: Cluster, node: int) -> str:
    return f'{os.path.dirname(cluster.socket(node))}/data.carillon'


def ask(cluster: Cluster, node: int, request: str) -> dict[str, Any]:
    with socket.socket(socket.AF_UNIX) as admin:
        admin.connect(f'{state_directory(cluster, node)}/admin.sock')
        admin.sendall(f'{request}\n'.encode())
        with admin.makefile('rb') as file:
            answer: dict[str, Any] = json.load(file)
    require('error' not in answer, f'n{node} refuses {request}: {answer}')
    return answer


def overview(cluster: Cluster, node: int = 1) -> dict[str, Any]:
    found: dict[str, Any] = ask(cluster, node, 'overview')['overview']
    return found


@contextmanager
def scrubbing(cluster: Cluster, period: str, load: int = 50) -> Iterator[None]:
    """The scrub begins a tenth of its period after the last change of members."""
    for node in cluster.nodes:
        ask(cluster, node, f'set carillon.scrub=yes;carillon.scrub.period={period};carillon.scrub.load={load}')
    try:
        yield
    finally:
        ask(cluster, 1, 'set carillon.scrub=no')


def run(cluster: Cluster, name: str, *options: str, node: int = 1, restart: Callable[[int], None] | None = None) -> Outcome:
    """Runs a command without an account. `restart` plays the operator who is asked to restart a node's server."""
    command = [CARILLON, name, '--dir', state_directory(cluster, node), *(() if '--max-load' in options else ('--max-load', '100')),
               *options]
    said = ''
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          env={**os.environ, 'HOME': '/nonexistent'}, cwd=os.path.dirname(cluster.socket(1))) as process:
        try:
            for line in process.stdout or ():
                said += line
                if left := re.match(r'n(\d) has left the cluster\. Restart its', line):
                    require(restart, f'the repair takes a snapshot:\n{said}')
                    if restart:
                        restart(int(left[1]))
            return Outcome(process.wait(), said)
        finally:
            process.kill()


def saved(outcome: Outcome) -> str:
    """What a repair has saved. The file is removed, since the next repair within that second would have the same name."""
    path = re.findall(r'What was replaced is saved in (.*)\.\n', outcome.said)[0]
    require(os.stat(path).st_mode & 0o777 == 0o600, f'others can read {path}')
    with open(path, encoding='utf-8') as file:
        text = file.read()
    os.remove(path)
    return text


def dump(cluster: Cluster, node: int, database: str) -> list[bytes]:
    """The sorted lines of the server's own dump, without what each node has for itself."""
    cluster.drained(node)
    is_mariadb = 'MariaDB' in cluster.sql(node, 'select version()')[0][0]
    program = ['mariadb-dump', '--no-defaults'] if is_mariadb else [f'{home()}/bin/mysqldump', '--no-defaults', '--set-gtid-purged=OFF']
    # MySQL's program fails on a view with a backslash in its name.
    views = [] if is_mariadb else [name for name, kind in cluster.sql(node, 'show full tables', database=database)
                                   if kind == 'VIEW' and '\\' in name]
    program += [f'--ignore-table={database}.{name}' for name in views]
    lines = subprocess.run([*program, '-uroot', '-S', cluster.socket(node), '--single-transaction', '--skip-comments', '--hex-blob',
                            '--skip-extended-insert', '--routines', '--events', '--default-character-set=binary', database],
                           stdout=subprocess.PIPE, check=True).stdout.splitlines()
    lines += [repr(cluster.sql(node, 'set character_set_results = binary', f'show create view `{name}`', database=database)).encode()
              for name in views]
    return sorted(re.sub(rb' AUTO_INCREMENT=\d+| DISABLE ON \w+| DISABLE', b'', line) for line in lines)


def differences_of_dumps(cluster: Cluster, database: str) -> list[bytes]:
    dumps = [dump(cluster, node, database) for node in cluster.nodes]
    return [] if all(each == dumps[0] for each in dumps) else [b'the dumps differ', *sorted(set().union(
        *(set(each) ^ set(dumps[0]) for each in dumps)))[:10]]
