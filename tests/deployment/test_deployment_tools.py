# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The steps with which Kolla-Ansible and OpenStack-Ansible bootstrap and recover a cluster, with the settings of openstack.md."""
import re

import pytest

from deployment.site_of_machines import Site, address, assert_kept, connect, document, shell
from rig import ledger, pages, until
from rig.ledger import Ledger

pytestmark = [pytest.mark.release, pytest.mark.root]
DATA = '/var/lib/mysql'
GALERA = '/usr/lib/galera/libgalera_smm.so'
# What both tools set.
SETTINGS = """[client-server]
socket = /run/mysqld/mysqld.sock
[mysqld]
datadir = /var/lib/mysql/
bind-address = {address}
init-connect = 'SET NAMES utf8'
log_bin = mysql-bin
binlog_format = ROW
innodb_autoinc_lock_mode = 2
wsrep_on = ON
wsrep_cluster_name = openstack
wsrep_cluster_address = gcomm://10.0.0.1:4567,10.0.0.2:4567,10.0.0.3:4567
wsrep_node_address = {address}:4567
wsrep_sst_method = mariabackup
wsrep_sst_auth = admin:secret
wsrep_slave_threads = 4
wsrep_provider = {provider}
wsrep_provider_options = "{options}"
"""


def blocks(section, language):
    return ''.join(pages.fenced(pages.text_of('openstack.md', section), language))


def await_status(node, name, value):
    until(lambda: node.shell(f"""mariadb -Ne "SHOW STATUS LIKE '{name}'" """).stdout.split()[1:] == [value],
          f'{name} of {node.name} is {value}', 300, 1)


def allow_bootstrap(node):
    shell(node, f"sed -i 's/safe_to_bootstrap:.*/safe_to_bootstrap: 1/' {DATA}/grastate.dat")


@pytest.fixture(name='site')
def stopped_servers(machines, place):
    with Site(machines, 'mariadb', place) as site:
        for _ in range(3):
            node = site.add()
            site.sql(node, "GRANT ALL ON *.* TO admin@localhost IDENTIFIED BY 'secret'")
            shell(node, 'systemctl disable --now mariadb; rm /etc/mysql/my.cnf')
        yield site


def outage_under_load(site):
    """The first node fails earlier than the others, and so lacks commits."""
    n1, n2, n3 = site.machines
    with Ledger(lambda: connect(n2, 3306)) as client:
        for failing in [n1], [n3, n2]:
            client.await_commits()
            for node in failing:
                node.lose_power()
    for node in site.machines:
        node.boot()
    return client


def create_ledger(site):
    site.create_shop(site.machines[0])
    site.sql(site.machines[0], f'USE shop; {ledger.TABLE}')


class Kolla:
    """A transient unit stands for the container, and like it keeps nothing but the data directory and the log."""

    def __init__(self, nodes, has_galera=False):
        self.nodes = nodes
        self.provider = GALERA if has_galera else blocks('Kolla-Ansible', 'ini').split()[-1]
        self.options = [] if has_galera else re.findall(r'  - (.*)', blocks('Kolla-Ansible', 'yaml'))

    def run(self, node, argument='', options=()):
        own = [*options, f'gmcast.listen_addr=tcp://{address(node)}:4567', f'ist.recv_addr={address(node)}:4568', *self.options]
        node.write('/etc/mysql/my.cnf', SETTINGS.format(address=address(node), provider=self.provider, options=';'.join(own))
                   + 'innodb_flush_log_at_trx_commit = 0\nlog_error = /var/tmp/mariadb.log\n')
        self.stop(node)
        shell(node, 'systemd-run --collect --unit=kolla --uid=mysql --property=TemporaryFileSystem=/var/lib/carillon:mode=777 '
              f'{"--wait" if argument == "--wsrep-recover" else ""} mariadbd-safe {argument}')

    def stop(self, node):
        shell(node, '! systemctl is-active kolla || systemctl stop kolla')

    def restart_beside(self, first):
        for node in [*(node for node in self.nodes if node != first), first]:
            self.run(node)
            await_status(node, 'wsrep_local_state_comment', 'Synced')

    def deploy(self):
        for node in self.nodes[1:]:
            shell(node, f'find {DATA} -mindepth 1 -delete')
        self.run(self.nodes[0], '--wsrep-new-cluster')
        await_status(self.nodes[0], 'wsrep_local_state_comment', 'Synced')
        self.restart_beside(self.nodes[0])

    def recovered_seqno(self, node):
        self.run(node, '--wsrep-recover')
        return int(re.findall(r'Recovered position:? \S+?:(-?\d+)', node.read('/var/tmp/mariadb.log'))[-1])

    def recover(self, first=None):
        for node in self.nodes:
            self.stop(node)
        first = first or max(self.nodes, key=self.recovered_seqno)
        allow_bootstrap(first)
        self.run(first, '--wsrep-new-cluster', ['pc.bootstrap=yes'])
        await_status(first, 'wsrep_evs_state', 'OPERATIONAL')
        self.restart_beside(first)


def test_kolla_deploys_and_recovers_from_the_newest_and_from_the_oldest_node(site):
    kolla = Kolla(site.machines)
    kolla.deploy()
    create_ledger(site)
    for first in None, site.machines[0]:
        client = outage_under_load(site)
        kolla.recover(first)
        assert_kept(site, client)


def test_kolla_moves_from_galera_by_its_recovery(site):
    Kolla(site.machines, has_galera=True).deploy()
    create_ledger(site)
    with Ledger(lambda: connect(site.machines[1], 3306)) as client:
        client.await_commits()
        Kolla(site.machines).recover()
        client.await_commits()
    assert_kept(site, client)
    assert all('libcarillon' in site.sql(node, 'SELECT @@wsrep_provider') for node in site.machines)


def bootstrap_as_openstack_ansible(first, *others):
    shell(first, """systemctl set-environment _WSREP_NEW_CLUSTER=--wsrep-new-cluster; systemctl start mariadb
        systemctl unset-environment _WSREP_NEW_CLUSTER""")
    await_status(first, 'wsrep_evs_state', 'OPERATIONAL')
    for node in others:
        shell(node, 'systemctl start mariadb')
    for node in first, *others:
        await_status(node, 'wsrep_local_state', '4')


def test_openstack_ansible_deploys_and_recovers(site):
    n1, variables = site.machines[0], blocks('OpenStack-Ansible', 'yaml')
    for node in site.machines:
        values = {'gcache_size': '1024M', 'wsrep_node_incoming_address': address(node), 'wsrep_cluster_port': '4567'}
        options = re.findall(r'option: (.*), value: "(.*)"', re.sub(r'{{ galera_(\w+) }}', lambda name: values[name[1]], variables))
        node.write('/etc/mysql/my.cnf', SETTINGS.format(address=address(node), provider=variables.split()[1],
                                                        options='; '.join(map(' = '.join, options)))
                   + f'log_slave_updates = 1\nextra_port = 3307\nwsrep_node_incoming_address = {address(node)}\n')
    bootstrap_as_openstack_ansible(*site.machines)
    assert all(address(node) in site.sql(n1, "SHOW STATUS LIKE 'wsrep_incoming_addresses'") for node in site.machines)
    assert ':9200' not in n1.do('ss', '--listening', '--tcp', '--numeric')
    create_ledger(site)
    client = outage_under_load(site)
    allow_bootstrap(n1)
    bootstrap_as_openstack_ansible(*site.machines)
    assert_kept(site, client)
    assert document(n1, 'status')['overview']['failuresSurvived'] == 1
