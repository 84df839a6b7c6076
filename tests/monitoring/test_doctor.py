# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon doctor` finds each planted mistake, with something to do about it, and nothing where none is planted."""
import json
import os
import re
import shlex
import shutil
import socket
import subprocess
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from rig import ROOT, Cluster, until
from rig.clusters import running_cluster
from rig.host import SERVER_USER, give_to_server, worker_port

GROUP, SNAPSHOT, HTTP = map(worker_port, (20781, 20782, 20783))
MANUAL = re.search(r'(?s)    \[mariadb\]\n(.*?)\n\n', Path(ROOT, 'docs/by-hand.md').read_text())[1]
RIG = {'POOL': '32M', 'BASE': str(worker_port(20700))}


def report_of(*arguments, before='', security=False):
    """
    What the doctor prints, either about `security` or about all else, since most tests configure an open node. `before` is run by a shell,
    in namespaces for mounts and networks of the command's own.
    """
    command = [f'{ROOT}/dist/bin/carillon', 'doctor', '--json', *map(str, arguments)]
    if before:
        command = ['unshare', '--mount', '--net', 'bash', '-ec', f'ip link set lo up; {before}; exec {shlex.join(command)}']
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    report = json.loads(done.stdout)
    mistakes = [finding for finding in report['findings'] if finding['level'] != 'note']
    assert done.returncode == (1 if mistakes else 0)
    assert all(finding['remedy'] and (finding['type'] or not finding['remedy'].endswith(':')) for finding in mistakes)
    return {**report, 'findings': [finding for finding in report['findings'] if (finding['subject'] == 'security') == security]}


def doctor(*arguments, **how):
    """The findings that are no notes."""
    findings = report_of(*arguments, **how)['findings']
    return [finding['text'] for finding in findings if finding['level'] != 'note' or '--galera' in arguments]


def only(findings, expected):
    assert len(findings) == 1 and expected in findings[0], findings


def certificate(place, name, days, ca='ca'):
    openssl = ['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', f'/CN={name}']
    signed = ['-CA', f'{ca}.pem', '-CAkey', f'{ca}.key'] if ca else []
    subprocess.run([*openssl, *signed, '-days', str(days), '-keyout', f'{name}.key', '-out', f'{name}.pem'], cwd=place, check=True,
                   stderr=subprocess.DEVNULL)
    give_to_server(f'{place}/{name}.key')


@pytest.fixture(scope='module')
def machine(shared_place):
    """A node that has never started, with the manual's settings, and files for the mistakes."""
    place = Path(shared_place, 'machine')
    for directory in ('', 'data', 'state', 'small', 'old', 'locked'):
        (place / directory).mkdir()
    for directory in ('data', 'state'):
        give_to_server(place / directory)
    shutil.copy(f'{ROOT}/dist/lib/libcarillon.so', place)
    for name, days, ca in (('ca', 900, ''), ('other-ca', 900, ''), ('good', 900, 'ca'), ('ending', 5, 'ca'), ('foreign', 900, 'other-ca')):
        certificate(place, name, days, ca)
    for name, mode in (('public.key', 0o644), ('roots.key', 0o600)):
        shutil.copy(place / 'good.key', place / name)
        os.chmod(place / name, mode)
    (place / 'short.token').write_text('secret\n')
    (place / 'old/mariadbd').write_text('#!/bin/sh\necho mariadbd Ver 10.11.11-MariaDB-0+deb12u1 for debian-linux-gnu\n')
    os.chmod(place / 'old/mariadbd', 0o755)
    return place


def examine(place, line='', option='', before='', endpoint='', **how):
    options = f'carillon.dir=@/state; base_port={GROUP}; carillon.http={HTTP}; {option}'
    settings = re.sub(r' *wsrep_(sst_method|cluster_address|provider_options) .*', '', MANUAL.replace('/usr/lib/carillon', '@'))
    (place / 'my.cnf').write_text(f"""[mariadb]
        {settings}
        user = {SERVER_USER}
        datadir = @/data
        socket = @/no.sock
        wsrep_sst_method = rsync
        wsrep_sst_receive_address = 127.0.0.1:{SNAPSHOT}
        wsrep_cluster_address = gcomm://127.0.0.1,127.0.0.2,127.0.0.3
        wsrep_provider_options = "{options}"
        {line}
        """.replace('@', str(place)))
    (place / 'endpoint.conf').write_text(endpoint)
    return doctor('--server-config', place / 'my.cnf', '--endpoint-config', place / 'endpoint.conf', before=before.replace('@', str(place)),
                  **how)


def tls(cert, key=None):
    return f'socket.ssl_cert=@/{cert}.pem; socket.ssl_key=@/{key or cert}.key; socket.ssl_ca=@/ca.pem'


REMOTE = 'wsrep_cluster_address = gcomm://10.9.0.2'
# An address of the command's own network that nothing answers, and one at which a connection is refused.
SILENT = 'ip link add v1 type veth peer name v2; ip address add 10.9.0.1/24 dev v1; ip link set v1 up; ip link set v2 up'
REFUSING = 'ip route add local 10.9.0.2 dev lo'
CONFINED = ('mount -t tmpfs none /sys/module; mkdir -p /sys/module/apparmor/parameters; echo Y >/sys/module/apparmor/parameters/enabled; '
            'mount -t tmpfs none /etc/apparmor.d; echo "profile mariadbd /usr/sbin/mariadbd { }" >/etc/apparmor.d/mariadbd')
PLANTED = {
    'wsrep_on is not ON': {'line': 'wsrep_on = OFF'},
    "which is Galera's": {'line': 'wsrep_provider = /usr/lib/galera/libgalera_smm.so'},
    'which is missing': {'line': 'wsrep_provider = /usr/lib/libcarillon.so'},
    'binlog_format is not ROW': {'line': 'binlog-format = MIXED'},
    'default_storage_engine is not InnoDB': {'line': 'default_storage_engine = MyISAM'},
    'binlog_row_image is not FULL': {'line': 'binlog_row_image = MINIMAL'},
    'no option wsrep_slave_treads': {'line': 'wsrep-slave-treads = 4'},
    'libcarilon.so, which is missing': {'line': 'wsrep_provider = /usr/lib/libcarilon.so'},
    'names no node': {'line': 'wsrep_cluster_address = gcomm://'},
    'would begin a new cluster': {'line': 'wsrep_new_cluster'},
    'Only the last line counts': {'line': f'wsrep_provider_options = "carillon.dir=@/state; base_port={GROUP}; carillon.http=none"'},
    "did you mean 'gcs.fc_limit'": {'option': 'gcs.fc_limt=10'},
    'pc.ignore_sb is on': {'option': 'pc.ignore_sb=true'},
    "line 1: there is no option 'lissen'": {'endpoint': 'lissen = :3307\n'},
    'there is no program wsrep_sst_xtrabackup': {'line': 'wsrep_sst_method = xtrabackup'},
    'needs rsync': {'before': 'mount --bind @/short.token /usr/bin/rsync'},
    'db2.invalid, which does not resolve': {'line': 'wsrep_cluster_address = gcomm://127.0.0.1,db2.invalid', 'before': 'true'},
    'which means this machine alone': {'line': f'{REMOTE}\nwsrep_node_address = localhost', 'before': REFUSING},
    'other machines cannot reach': {'line': REMOTE, 'option': f'gmcast.listen_addr=tcp://127.0.0.1:{GROUP}', 'before': REFUSING},
    f'10.9.0.2:{GROUP} cannot be reached': {'line': REMOTE, 'before': SILENT},
    'cannot write to': {'option': 'carillon.dir=@/locked'},
    'and needs 1.0 GiB': {'option': 'carillon.dir=@/small', 'before': 'truncate -s 50M @/image; mkfs.ext4 -qF @/image; '
                                                                      'mount -o loop @/image @/small; chown mysql @/small'},
    'certificate expires at': {'option': tls('ending')},
    'is not signed by': {'option': tls('foreign')},
    'is not the key of the certificate': {'option': tls('good', 'ending')},
    'Every user of this machine can read': {'option': tls('good', 'public')},
    'User mysql cannot read': {'option': tls('good', 'roots')},
    'its first line must be the token': {'option': 'carillon.http.token_file=@/short.token'},
    'which is no directory': {'option': 'carillon.backup=@/unmounted'},
    'locked, so this node cannot archive': {'option': 'carillon.backup=@/locked'},
    'carillon.backup.s3_file is not set': {'option': 'carillon.backup=s3://backups/shop'},
    'short.token is no key': {'option': 'carillon.backup=@/state; carillon.backup.key_file=@/short.token'},
    "lacks Carillon's rules": {'before': CONFINED},
    'is older than 10.11.18': {'before': 'export PATH=@/old:$PATH'},
}


@pytest.mark.full
@pytest.mark.parametrize(('line', 'option', 'expected'), [
    ('', '', ['The links', 'The snapshots']),
    ('', tls('good'), ['The snapshots']),
    ('wsrep_sst_method = mariabackup\n[sst]\nencrypt = 4', tls('good'), []),
    ('wsrep_sst_method = mariabackup\n[sst]\nencrypt = 4\ntransferfmt = nc', f'{tls("good")}; socket.ssl=no',
     ['The links', 'The snapshots']),
    ('', f'gmcast.listen_addr=tcp://127.0.0.1:{GROUP}', []),
    ('[sst]\nssl-mode = VERIFY_CA', 'carillon.trust=@/nowhere', ['The server'])])
@pytest.mark.root
def test_open_links_and_clear_snapshots_are_found(machine, line, option, expected):
    findings = examine(machine, line, option, security=True, before='ip address add 10.9.0.1/32 dev lo')
    assert [' '.join(finding.split()[:2]) for finding in findings] == expected


@pytest.mark.full
@pytest.mark.root
def test_cluster_on_a_machine_without_a_network_is_not_open(machine):
    assert examine(machine, security=True, before='true') == []


def test_the_manuals_settings_give_no_other_finding(machine):
    assert examine(machine, option=tls('good')) == []


def test_several_mistakes_are_found_at_once(machine):
    findings = examine(machine, line='wsrep_on = OFF\nbinlog_format = MIXED', option=f'pc.ignore_sb=true; {tls("ending")}')
    assert [finding.split()[0] for finding in findings] == ['wsrep_on', 'binlog_format', 'pc.ignore_sb', 'The']


@pytest.mark.long
@pytest.mark.parametrize('expected', PLANTED)
def test_without_a_running_node(machine, expected):
    only(examine(machine, **PLANTED[expected]), expected)


@pytest.mark.long
@pytest.mark.parametrize('port', [GROUP, SNAPSHOT, HTTP], ids=['group', 'snapshot', 'http'])
def test_a_port_is_taken(machine, port):
    with socket.create_server(('127.0.0.1', port)):
        only(examine(machine), str(port))


def of_running(cluster, *arguments):
    sockets = [cluster.socket(node) for node in cluster.nodes if cluster.is_running(node)]
    return doctor('--server-config', Path(cluster.socket(2)).with_name('my.cnf'), '--endpoint-config', '/nowhere', *arguments, *sockets)


@contextmanager
def planted(cluster, node, plant, remove):
    cluster.sql(node, plant)
    yield
    cluster.sql(node, remove)


@pytest.mark.long
def test_with_a_running_cluster(place):
    with running_cluster(place, **RIG) as cluster:
        cluster.await_healthy()
        cluster.sql(1, 'create database shop', 'create table shop.item (id int primary key)')
        assert of_running(cluster) == []
        for node, plant, remove, expected in (
                (1, 'create table shop.log (line text)', 'drop table shop.log', 'no primary key: `shop`.`log`'),
                (1, 'set statement wsrep_on = off for create table shop.`a``b` (id int primary key) engine = MyISAM',
                 'drop table if exists shop.`a``b`', 'replicated: `shop`.`a``b`'),
                (3, "set global sql_mode = 'ANSI'", 'set global sql_mode = default', 'sql_mode differs'),
                (3, "set global wsrep_reject_queries = 'ALL'", "set global wsrep_reject_queries = 'NONE'", 'n3 rejects queries')):
            with planted(cluster, node, plant, remove):
                only(of_running(cluster), expected)
        cluster.option(3, 'carillon.ddl.passing', 'no')
        only(of_running(cluster), "carillon.ddl.passing differs: 'no' on n3; 'yes' on n1, n2")
        cluster.option(3, 'carillon.ddl.passing', 'yes')
        settings = Path(cluster.socket(2)).with_name('my.cnf')
        usual = settings.read_text()
        settings.write_text(f'{usual}\n[mariadb]\nwsrep_cluster_name = other\n')
        only(of_running(cluster), 'wsrep_cluster_name is other')
        settings.write_text(usual)
        cluster.sql(1, 'create user viewer@localhost', 'grant select on *.* to viewer@localhost')
        with planted(cluster, 3, "set global init_connect = 'set timestamp = unix_timestamp() + 600'", "set global init_connect = ''"):
            only(of_running(cluster, '--user', 'viewer'), 'The clock of n3 is 9 min ahead')
        cluster.kill(3)
        until(lambda: cluster.status(2, 'wsrep_cluster_size') == '2', 'n3 has left the view')
        only(of_running(cluster), 'n3 is missing')


@pytest.mark.long
def test_galera_hears_what_a_move_would_meet(place):
    cluster = Cluster('galera', RIG=f'{place}/rig', NODES='2', OPTS='evs.send_window=512', **RIG)
    with ExitStack() as running:
        running.callback(cluster.down)
        cluster.up()
        cluster.sql(1, 'create database shop', 'create table shop.log (line text)')
        findings = '\n'.join(of_running(cluster, '--galera'))
    for expected in ('Stop all 2 members', 'evs.send_window=512 is accepted, but has no effect', 'no primary key: `shop`.`log`'):
        assert expected in findings
    assert 'wsrep_provider' not in findings
