# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The RPM and the tar, and the upgrade of the last release's .deb. deployment/test_package.py has the other tests of the .deb."""
import functools
import os
import re
import subprocess
from pathlib import Path

import pytest

from deployment.site_of_machines import (IMAGES, PASSWORD, TRUST, Site, assert_kept, await_synced, carillon, connect, document,
                                         install_deb, load, shell, tokens_in)
from packages.other_sites import RpmSite, TarSite
from rig import ROOT, ledger, release, until, versions
from rig.ledger import Ledger
from rig.machines import Image, package, run, server

BACKUPS = '/var/backups/carillon'
BY_HAND = """[mariadb]
bind_address = 0.0.0.0
binlog_format = ROW
proxy_protocol_networks = localhost
wsrep_on = ON
wsrep_provider = /usr/lib/carillon/libcarillon.so
wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2,10.0.0.3
wsrep_provider_options = "socket.ssl_cert=/etc/tls/tls.crt; socket.ssl_key=/etc/tls/tls.key; socket.ssl_ca=/etc/tls/ca.crt"
wsrep_sst_method = mariabackup
wsrep_sst_auth = mysql:
"""


def test_command_provider_and_chart_have_the_version_of_the_build():
    version = run(f'{ROOT}/build/version')
    commit = r' \(commit [0-9a-f]{12}(-modified)?\)' if Path(ROOT, 'dist/lib/commit').exists() else ''
    assert re.fullmatch(f'carillon {version}{commit}', run(f'{ROOT}/dist/bin/carillon', '--version'))
    assert f'(rcarillon-{version})'.encode() in Path(ROOT, 'dist/lib/libcarillon.so').read_bytes()
    assert f'\nversion: {version}\nappVersion: {version}\n' in Path(ROOT, 'packaging/kubernetes/carillon/Chart.yaml').read_text()


@pytest.mark.release
@pytest.mark.root
def test_rpm_passes_rpmlint_and_offers_no_library():
    run(f'{ROOT}/build/install-packages', 'rpmlint')
    assert ' 0 errors, 0 warnings' in run('rpmlint', '--config', f'{ROOT}/packaging/rpm/rpmlint.toml', str(release.rpm()))
    assert '.so' not in run('rpm', '--query', '--provides', '--package', str(release.rpm()))
    assert '/usr/share/man/man1/carillon.1.gz' in run('rpm', '--query', '--list', '--package', str(release.rpm()))


@pytest.mark.release
def test_resource_agent_passes_its_tests_with_python_3_9(tmp_path):
    run('micromamba', 'create', '-q', '-y', '-p', f'{tmp_path}/python', '-c', 'conda-forge', 'python=3.9')
    subprocess.run([f'{ROOT}/build/verify/pytest', 'tests/deployment/test_ocf_agent.py'], cwd=ROOT, check=True,
                   env={**os.environ, 'VERIFY_TIER': 'full', 'AGENT_PYTHON': f'{tmp_path}/python/bin/python3'})


@pytest.mark.release
@pytest.mark.root
def test_firewalld_takes_the_services_of_a_machine_without_a_server(machines):
    machine = machines(Image(IMAGES, 'firewalld', ('firewalld', 'rpm'), server(IMAGES, 13).beneath))
    run('cp', str(release.rpm()), machine.path('/srv/carillon.rpm'))
    machine.do('rpm', '--install', '--nodeps', '/srv/carillon.rpm')
    assert machine.do('stat', '--format=%U %u %a', '/var/lib/carillon') == 'mysql 27 700'
    machine.do('firewall-offline-cmd', '--add-service=carillon', '--add-service=carillon-endpoint')
    machine.do('firewall-offline-cmd', '--check-config')
    assert machine.do('firewall-offline-cmd', '--service=carillon', '--get-ports') == '4567/tcp 4444/tcp 4569/tcp'
    assert machine.do('firewall-offline-cmd', '--service=carillon-endpoint', '--get-ports') == '3307/tcp 3308/tcp'


def three_nodes_with_backups(site):
    n1, *others = (site.add() for _ in range(3))
    n1.do('env', 'CARILLON_JAVA_OPTS=-XX:AOTMode=on', 'carillon', '--version')  # it fails unless the jars have kept their times
    site.create_shop(n1)
    n1.do('install', '-d', '-o', 'mysql', BACKUPS)
    for node, token in zip(others, tokens_in(carillon(n1, 'init', 'shop', '--backup', BACKUPS)), strict=True):
        node.do('mkdir', '-p', BACKUPS)
        node.lose_power()  # a machine sees only the mounts that were made before its boot
        run('mount', '--bind', n1.path(BACKUPS), node.path(BACKUPS))
        node.boot()
        node.do('systemctl', 'start', site.unit)
        carillon(node, 'join', token)
    until(lambda: 'toSeqno' in n1.shell('carillon backup list --json').stdout, 'there is a base', 300, 2)
    return n1, *others


def fail_over(site):
    """Returns the number of commits."""
    name = site.machines[0].shell(f"MYSQL_PWD='{PASSWORD}' {site.server} -h10.0.0.1 -P3307 -uapp -Ne 'SELECT @@wsrep_node_name'").stdout
    writer, = (node for node in site.machines if node.name == name.split()[-1])
    others = [node for node in site.machines if node != writer]
    with load(*others) as commits:
        writer.lose_power()
        count = len(commits)
        until(lambda: len(commits) > count + 50, 'the other nodes commit', 120)
    assert f'systemctl start {site.unit}\n' in others[0].shell('carillon status').stdout
    writer.boot()
    await_synced(writer, 3)
    return len(commits)


def restore_everything(site):
    """As backup.md has it."""
    n1, *others = site.machines
    last = int(site.sql(n1, "SHOW STATUS LIKE 'wsrep_last_committed'").split()[1])
    until(lambda: n1.shell(f'carillon restore --dry-run --to {last} --datadir /srv/none').returncode == 0, 'all is archived', 120, 2)
    data = site.sql(n1, 'SELECT @@datadir')
    for node in reversed(site.machines):
        shell(node, f'systemctl stop carillon-endpoint {site.unit}; find {data} /var/lib/carillon -mindepth 1 -delete')
    carillon(n1, 'restore')
    first = '/etc/my.cnf.d/zz-first.cnf'
    shell(n1, 'galera_new_cluster' if site.server == 'mariadb' else
          f"printf '[mysqld]\\nwsrep_new_cluster\\n' >{first}; systemctl start {site.unit}; rm {first}")
    for node in others:
        if site.server == 'mysql':
            shell(node, '/usr/libexec/mysqld --initialize --user=mysql')
        shell(node, f'systemctl start {site.unit}')
        until(lambda: node.shell('pidof -x debian-start').returncode == 1, 'Debian has checked the tables', 300, 1)
    await_synced(n1, 3)


def upgrade_and_remove(site, node):
    data = site.sql(node, 'SELECT @@datadir')
    shell(node, 'echo "hold = 11s" >>/etc/carillon/endpoint.conf; systemctl start carillon-endpoint')
    processes = functools.partial(node.do, 'systemctl', 'show', '--property=MainPID', site.unit, 'carillon-endpoint')
    before = processes()
    assert 'stays the old version' in site.upgrade(node)
    assert processes() == before and 'hold = 11s' in node.read('/etc/carillon/endpoint.conf')
    shell(node, f'systemctl restart {site.unit}')
    await_synced(node, 3)
    shell(node, f'systemctl stop {site.unit}')
    files = functools.partial(node.do, 'sh', '-c', f'find {data} /var/lib/carillon {TRUST} /etc/carillon/*.key -type f ! -name "endpoint*"'
                              ' -exec cksum {} + | sort')
    before = files()
    site.remove(node)
    assert files() == before and 'node.state' in before
    assert processes().split() == ['MainPID=0'] * 2
    assert node.do('find', '/usr', '/etc/systemd', '-name', '*carillon*', '!', '-type', 'd') == ''


@pytest.mark.release
@pytest.mark.root
@pytest.mark.parametrize('kind, product', [(RpmSite, 'mariadb'), (TarSite, 'mariadb'), (RpmSite, 'mysql')])
def test_three_nodes_fail_over_restore_and_upgrade(machines, place, kind, product):
    with kind(machines, product, place) as site:
        nodes = three_nodes_with_backups(site)
        assert [found for found in document(nodes[1], 'doctor')['findings'] if found['level'] != 'note'] == []
        commits = fail_over(site)
        carillon(nodes[2], 'check')
        restore_everything(site)
        assert [site.rows(node) for node in nodes] == [1 + commits] * 3
        upgrade_and_remove(site, nodes[2])


class ReleasedSite(Site):
    def install(self, machine):
        install_deb(machine, release.only(f'{versions.released()}/target', '*.deb'))
        Path(self.place, 'tls').mkdir(exist_ok=True)
        run(f'{ROOT}/dist/bin/carillon', 'run', 'secrets', f'{self.place}/tls')
        run('cp', '-r', f'{self.place}/tls', machine.path('/etc'))
        shell(machine, 'chown -R mysql /etc/tls; systemctl stop mariadb')
        machine.write('/etc/mysql/mariadb.conf.d/70-carillon.cnf', BY_HAND)
        shell(machine, 'galera_new_cluster' if machine.name == 'n1' else 'systemctl start mariadb')
        shell(machine, 'systemctl enable --now carillon-endpoint')
        until(lambda: machine.shell('pidof -x debian-start').returncode == 1, 'Debian has checked the tables', 300, 1)


@pytest.mark.release
@pytest.mark.root
def test_deb_of_the_last_release_upgrades_under_load(machines, place):
    with ReleasedSite(machines, 'mariadb', place) as site:
        n1, n2, _ = nodes = [site.add() for _ in range(3)]
        site.create_shop(n1)
        site.sql(n1, f'USE shop; {ledger.TABLE}')
        assert site.rows(n2) == 1
        with Ledger(lambda: connect(n1, 3307)) as first, Ledger(lambda: connect(n2, 3307)) as second:
            for node in nodes:
                first.await_commits()
                install_deb(node, package())
                shell(node, 'systemctl restart mariadb')
                await_synced(node, 3)
            assert not first.errors + second.errors
            for node in nodes:
                shell(node, 'systemctl restart carillon-endpoint')
                first.await_commits()
                second.await_commits()
        assert_kept(site, first, second)
        assert {document(node, 'status')['version'] for node in nodes} == {run(f'{ROOT}/build/version')}
        assert [node.do('journalctl').count('SST succeeded') for node in nodes] == [0, 1, 1]
