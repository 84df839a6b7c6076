# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the nodes of a cluster need as servers of MariaDB, with any wsrep provider. They take these variables beside those of rig.launcher:

    PROVIDER=carillon|galera|/path.so   the servers' user must be able to read that file
    HTTP=yes              a PROVIDER that is named by its path is Carillon, and gets a port for its health checks
    EXTRA='--log-bin'     more options of the server; EXTRA1 are those of node 1 alone
    SST=rsync             wsrep_sst_method. Methods of a test's own go into RIG/scripts
    THREADS=8             wsrep_slave_threads. With `default` the setting is left out
    FLUSH=0               innodb_flush_log_at_trx_commit
    POOL=256M, REDO=256M  the sizes of InnoDB's buffer pool and log
    SSL=1                 the nodes talk by TLS, with a certificate of the cluster's own
    RECOVER=no            nobody tells a server how far its engines got, as with a plain mariadbd
    CONFIG=arguments      the options are in the command line, and not in my.cnf
    INITIAL=/file.sql     runs in new data
    START_FROM=copies     new nodes start from copies of one stopped node, so that none needs a snapshot
    SERVER3=/bin/mariadbd the program of node 3 alone
    PRELOAD=slow-disk     a C file of this directory that is loaded into the servers
"""
import os
import re
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

from rig.host import HERE, IS_ROOT, SERVER_USER, own_tmpdir, worker_port
from rig.launcher import Command, Launcher
from rig.recipe import Settings, lines, recipe
from rig.saved_data import copy_saved
from rig.waiting import require

GALERA = '/usr/lib/galera/libgalera_smm.so'
BASES = {'carillon': 20100, 'galera': 22600}
BASE_OF_OTHERS = 25100
# Debian's package makes this account, and the recipe's snapshots log in with it.
SYSTEM_ACCOUNT = (f"flush privileges;\ncreate or replace user '{SERVER_USER}'@localhost identified via unix_socket;\n"
                  f"grant all on *.* to '{SERVER_USER}'@localhost with grant option;\n")
# The scripts of snapshots would otherwise write to a syslog that may not be there, and to one directory of /tmp for all users.
SNAPSHOT_LOGS = '[sst]\nsst-syslog=-1\nsst-log-archive=0\n'


def default_base(provider: str) -> int:
    return worker_port(BASES.get(provider, BASE_OF_OTHERS))


def provider_file(nodes: Launcher) -> str:
    name = nodes.setting('PROVIDER')
    return {'carillon': f'{nodes.place}/dist/lib/libcarillon.so', 'galera': GALERA}.get(name, name)


def program() -> str:
    return shutil.which('mariadbd') or '/usr/sbin/mariadbd'


def run(*command: str | Path) -> None:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    require(done.returncode == 0, f'{command[0]} failed: {done.stdout[-1500:]}')


def install(data: Path, statements: str = '') -> None:
    """Makes a new data directory, in which root has no password."""
    script = data.with_name('install.sql')
    script.write_text(SYSTEM_ACCOUNT + statements, encoding='utf-8')
    run('mariadb-install-db', '--no-defaults', f'--user={SERVER_USER}', f'--datadir={data}', f'--tmpdir={own_tmpdir(data.parent)}',
        '--auth-root-authentication-method=normal', '--skip-test-db', '--innodb-log-file-size=32M', f'--extra-file={script}')


def copy_empty_data(data: Path) -> None:
    copy_saved('empty', [program(), __file__], install, data)


def give_all_to_server(home: Path) -> None:
    if IS_ROOT:
        run('chown', '-R', f'{SERVER_USER}:', home)


def certificate(place: Path) -> str:
    """The provider's options for one certificate of all nodes, which is its own authority."""
    key, cert, new = place / 'tls/key.pem', place / 'tls/cert.pem', place / 'tls/new.pem'
    if not cert.exists():
        cert.parent.mkdir(exist_ok=True)
        run('openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '365', '-subj', '/CN=rig',
            '-keyout', key, '-out', new)
        give_all_to_server(cert.parent)
        new.rename(cert)
    return f'socket.ssl=yes;socket.ssl_cert={cert};socket.ssl_key={key}'


def copy_first_node(nodes: Launcher, node: int, new_cluster: Callable[..., Launcher]) -> None:
    """Gives the node the data of one that has begun a cluster and was stopped."""
    provider = Path(provider_file(nodes))

    def make(data: Path) -> None:
        unset = dict.fromkeys(('START_FROM', 'OPTS', 'OPTS1', 'EXTRA', 'EXTRA1', 'SST', 'SSL', 'HOSTS', 'NETNS', 'HTTP', 'PRELOAD'), '')
        first = new_cluster(str(provider), RIG=str(data.parents[1]), BASE=str(worker_port(28700)), NODES='1', REDO='32M', POOL='32M',
                            **unset)
        with first.running():
            first.stop(1)
    nodes.directory(node).mkdir(exist_ok=True)
    give_all_to_server(nodes.directory(node))
    copy_saved(provider.stem, [program(), __file__, *sorted(provider.parent.iterdir())], make, nodes.directory(node) / 'data')


def prepare(nodes: Launcher, new_cluster: Callable[..., Launcher]) -> bool:
    nodes.place.mkdir(parents=True, exist_ok=True)
    nodes.place.chmod(0o755)
    if provider_file(nodes) == f'{nodes.place}/dist/lib/libcarillon.so':
        run(f'{HERE}/stage-dist', nodes.place)
    require(os.path.exists(provider_file(nodes)), f'there is no provider {provider_file(nodes)}')
    if nodes.setting('PRELOAD'):
        run('cc', '-shared', '-fPIC', '-o', nodes.place / 'preloaded.so', f'{HERE}/{nodes.setting("PRELOAD")}.c')
        (nodes.place / 'preloaded.so').chmod(0o755)
    is_special = nodes.setting('INITIAL') or nodes.setting('SERVER1') or (nodes.directory(1) / 'data').exists()
    if nodes.setting('START_FROM') != 'copies' or is_special:
        return False
    for node in nodes.nodes:
        copy_first_node(nodes, node, new_cluster)
    return True


def server_settings(nodes: Launcher) -> Settings:
    """The recipe, with the provider and the memory of the rig, and with what the test has named."""
    named = {'wsrep_sst_method': 'SST', 'wsrep_slave_threads': 'THREADS', 'innodb_flush_log_at_trx_commit': 'FLUSH'}
    settings: Settings = {
        **recipe('mariadb'), 'wsrep_provider': provider_file(nodes), 'innodb_log_file_size': nodes.setting('REDO', '256M'),
        **{name: nodes.setting(variable) for name, variable in named.items() if nodes.setting(variable)}}
    return {name: value for name, value in settings.items() if value != 'default'}


def prepare_node(nodes: Launcher, node: int) -> Command:
    home, port = nodes.directory(node), nodes.port(node)
    if not (home / 'data/mysql').exists():
        (home / 'data').mkdir(exist_ok=True)
        give_all_to_server(home)
        if nodes.setting('INITIAL'):
            install(home / 'data', Path(nodes.setting('INITIAL')).read_text(encoding='utf-8'))
        else:
            copy_empty_data(home / 'data')
    settings = {**nodes.places(node), **server_settings(nodes), 'wsrep_cluster_name': 'rig', **nodes.group_places(
        node, f'ist.recv_addr={nodes.address(node)}:{port + 3}', nodes.setting('SSL') and certificate(nodes.place),
        has_http=nodes.setting('PROVIDER') == 'carillon' or bool(nodes.setting('HTTP')))}
    if nodes.setting('SST') == 'mysqldump':  # a dump comes through SQL
        settings['wsrep_sst_receive_address'] = f'{nodes.client_address(node)}:{nodes.base + node}'
    command = configure(nodes, node, settings, f'{nodes.setting("EXTRA")} {nodes.setting(f"EXTRA{node}")}'.split())
    if (home / 'started').exists() and nodes.setting('RECOVER') != 'no':
        command += recovered_position(command, home)
    (home / 'started').touch()
    return ['env', f'LD_PRELOAD={nodes.place}/preloaded.so', *command] if nodes.setting('PRELOAD') else command


def configure(nodes: Launcher, node: int, settings: Settings, extra: list[str]) -> Command:
    """Writes my.cnf, and returns the command that reads it."""
    file = nodes.directory(node) / 'my.cnf'
    # From the command line, wsrep_sst_mariabackup would hand the pool's size to mariadb-backup, which refuses it.
    text = f'{SNAPSHOT_LOGS}[mysqld]\ninnodb_buffer_pool_size = {nodes.setting("POOL", "256M")}\n'
    arguments = []
    if nodes.setting('CONFIG') == 'arguments':
        arguments = [*(f'--{name.replace("_", "-")}={value}' for name, value in settings.items()), *extra]
    else:
        text += lines(settings) + ''.join(re.sub('=(.*)', r'="\1"', option.removeprefix('--')) + '\n' for option in extra)
    file.write_text(text, encoding='utf-8')
    server = Path(nodes.setting(f'SERVER{node}', program()))
    if server.resolve() != Path('/usr/sbin/mariadbd'):  # a server that was unpacked into a user's cache finds its plugins only so
        arguments.append(f'--basedir={server.parents[1]}')
    return [server, f'--defaults-file={file}', *arguments]


def recovered_position(command: Command, home: Path) -> list[str]:
    """Asks the engines how far they got, as the distribution's unit does. A server that cannot start says why at its real start."""
    aside = ('--skip-networking', f'--socket={home}/r.sock')  # a client that waits for the node must not reach this server
    said = subprocess.run([*command, '--wsrep-recover', '--disable-log-error', *aside], stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors='replace', check=False).stdout
    return [f'--wsrep-start-position={position}' for position in re.findall(r'WSREP: Recovered position: *(\S+)', said)[-1:]]


def takes_sigterm(nodes: Launcher, node: int) -> bool:
    """A server writes its pid file when it has its data. While it waits for a snapshot, not every provider lets it hear the signal."""
    file = nodes.directory(node) / 'pid'
    return file.exists() and file.read_text(encoding='ascii').strip() == str(nodes.last_pid(node))
