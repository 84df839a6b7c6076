# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the tests may use of this machine: a system user for the servers, directories and ports. host.sh has some of it for scripts."""
import functools
import os
import pwd
import shutil
import subprocess
from pathlib import Path

# The directory of the rig's own programs, and the top of the checkout.
HERE = os.path.dirname(os.path.realpath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
IS_ROOT = os.geteuid() == 0
SERVER_USER = 'mysql' if IS_ROOT else pwd.getpwuid(os.geteuid()).pw_name
AS_SERVER_USER = ('setpriv', '--reuid=mysql', '--regid=mysql', '--clear-groups') if IS_ROOT else ()
# ./verify runs two jobs at once, as the workers 0 and 1.
WORKER = int(os.environ.get('RIG_WORKER', 0))
PORTS_OF_A_WORKER = 10000

# These would send the tests' clients to another server, in spite of --no-defaults and a socket.
for variable in ('MYSQL_HOST', 'MARIADB_HOST', 'MYSQL_TCP_PORT', 'MYSQL_UNIX_PORT', 'MYSQL_PWD'):
    os.environ.pop(variable, None)


def worker_port(port: int) -> int:
    """Tests name ports from 20000 to 29999. The second worker's lie below these, since Linux gives the higher ones to clients."""
    return port - WORKER * PORTS_OF_A_WORKER


def shared_scratch(name: str) -> str:
    """The path of a directory that all workers of this user share."""
    return f'/var/tmp/carillon-{name}' + ('' if IS_ROOT else f'-{os.geteuid()}')


def scratch(name: str) -> str:
    """The path of a directory for this worker's servers. The variable RIG moves it."""
    return os.environ.get('RIG', shared_scratch(name)) + (f'/w{WORKER}' if WORKER else '')


def fast_scratch() -> str:
    """Where a temporary cluster is fastest. Its programs lie beside its data, and containers and hardened hosts run none from /dev/shm."""
    return '/var/tmp' if os.statvfs('/dev/shm').f_flag & os.ST_NOEXEC else '/dev/shm'


def packaged(*paths: str) -> str:
    """The first of these paths that exists, among the packages that were unpacked for this user or on the system."""
    candidates = [tree + path for tree in (os.environ.get('CARILLON_PACKAGES', ''), '') for path in paths]
    return next(filter(os.path.exists, candidates), paths[0])


def mariadb_basedir() -> Path:
    """It is /usr, unless build/install-packages has unpacked the server for this user."""
    return Path(shutil.which('mariadbd') or '/usr/sbin/mariadbd').resolve().parents[1]


def give_to_server(path: str | Path) -> None:
    if IS_ROOT:
        shutil.chown(path, SERVER_USER, SERVER_USER)


def own_tmpdir(place: str | Path) -> str:
    """Makes a tmpdir for the server in `place`. A server that starts deletes the temporary tables that it finds in its tmpdir."""
    path = os.path.join(place, 'tmp')
    os.makedirs(path, exist_ok=True)
    give_to_server(path)
    return path


@functools.cache
def has_root_powers() -> bool:
    """Root in an ordinary container may neither mount nor filter packets."""
    return IS_ROOT and subprocess.run(['unshare', '--mount', '--net', 'true'], capture_output=True, check=False).returncode == 0
