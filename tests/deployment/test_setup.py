# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon init`, `join`, `secure`, `rotate` and `remove` on Debian 13 machines with systemd. Each test is one operator's story."""
import base64
import re
import resource
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest

from deployment.site_of_machines import (PASSWORD, ROW, TRUST, Site, await_synced, carillon, document, enter_network, footprint,
                                         killed_at_each_step, load, problems, refusal, shell, token, tokens_in)
from rig import ROOT, until
from rig.machines import run

pytestmark = [pytest.mark.release, pytest.mark.root]
BOTH = pytest.mark.parametrize('site', ['mariadb', 'mysql'], indirect=True)


@pytest.fixture(name='site')
def new_site(request, machines, place):
    with Site(machines, getattr(request, 'param', 'mariadb'), place) as site:
        yield site


def three_nodes(site, *options):
    nodes = [site.add() for _ in range(3)]
    site.create_shop(nodes[0])
    for node, its_token in zip(nodes[1:], tokens_in(carillon(nodes[0], 'init', 'shop', *options)), strict=True):
        carillon(node, 'join', its_token)
    return nodes


def keys(machine):
    return {member['key'] for member in document(machine, 'roster')['members']}


def secret_of(text):
    return base64.urlsafe_b64decode(text[len('carillon1_000'):-8].replace('.', '-') + '==')[9:41]


def take_snapshot(site, machine):
    data = site.sql(machine, 'SELECT @@datadir')
    install = 'mysqld --initialize-insecure --user=mysql' if site.server == 'mysql' else 'mariadb-install-db --user=mysql --wsrep-on=OFF'
    shell(machine, f"""systemctl stop {site.server}; find {data} /var/lib/carillon -mindepth 1 -delete; {install} >/dev/null
        systemctl start --no-block {site.server}""")


def member_without_a_certificate_is_refused(machine):
    shell(machine, 'systemd-run --unit stranger carillon arbitrator --address gcomm://10.0.0.1:4567 --group shop --options base_port=4600')
    until(lambda: 'does not encrypt its connections' in machine.do('journalctl', '--unit', 'stranger'), 'the stranger hears why', 120, 1)
    machine.do('systemctl', 'stop', 'stranger')


@BOTH
def test_three_commands_make_a_cluster_that_shows_nothing_to_the_network(site):
    n1, n2, n3 = nodes = [site.add() for _ in range(3)]
    site.create_shop(n1)
    before = footprint(n1)
    assert 'carillon.trust=' in carillon(n1, 'init', 'shop', '--dry-run')
    assert footprint(n1) == before
    with site.capture() as seen:
        tokens = tokens_in(carillon(n1, 'init', 'shop'))
        assert document(n1, 'init', 'shop')['tokens'] == tokens
        before = footprint(n2)
        assert document(n2, 'join', tokens[0], '--dry-run')['steps']
        assert footprint(n2) == before
        assert 'survives no further failure' in carillon(n2, 'join', tokens[0][:40], f' {tokens[0][40:70]}\r\n{tokens[0][70:]} ')
        with load(n1, n2) as commits:
            assert 'survives 1 more failure' in shell(n3, 'carillon join -', text=f'carillon join {tokens[1]}\n')
    http_token = n3.read('/etc/carillon/http.token')
    assert http_token == n1.read('/etc/carillon/http.token')
    assert seen(ROW, PASSWORD, http_token.strip(), 'PRIVATE KEY', *tokens, *map(secret_of, tokens)) == []
    assert [site.rows(node) for node in nodes] == [1 + len(commits)] * 3
    assert ROW in n1.do(site.server, '-h10.0.0.3', '-P3307', '-uapp', f'-p{PASSWORD}', '-Ne', 'SELECT text FROM shop.t LIMIT 1')
    for node, command in zip(nodes, [('init', 'shop'), *(('join', each) for each in tokens)], strict=True):
        assert 'No mistake was found.' in carillon(node, 'doctor')
        assert [(found['subject'], found['level']) for found in document(node, 'doctor')['findings']] == [('backup', 'note')]
        before = footprint(node)
        repeated = document(node, *command)
        assert (repeated['steps'], repeated['failuresSurvived'], footprint(node)) == ([], 1, before)
        assert 'carillon1_' not in node.do('journalctl')

    # The founder's option file names only the founder, and no setting lets it begin another cluster.
    carillon(n2, 'rotate')
    take_snapshot(site, n1)
    await_synced(n1, 3)
    carillon(n1, 'init', 'shop')
    assert site.rows(n1) == 1 + len(commits)


@BOTH
def test_killed_commands_continue_and_the_first_node_is_not_special(site):
    n1, n2, n3 = (site.add() for _ in range(3))
    site.create_shop(n1)
    tokens = tokens_in(killed_at_each_step(n1, 'init', 'shop'))
    killed_at_each_step(n2, 'join', tokens[0])
    site.sql(n3, 'CREATE DATABASE own; CREATE TABLE own.t (id INT PRIMARY KEY)')
    before = footprint(n3)
    assert 'databases of this server: own' in refusal(n3, 'join', tokens[1])
    assert footprint(n3) == before
    killed_at_each_step(n3, 'join', tokens[1], '--replace-data')
    assert site.rows(n3) == 1 and 'own' not in site.sql(n3, 'SHOW DATABASES')
    for_arbitrator = token(n1, '--role', 'arbitrator')
    n1.lose_power()
    n4 = site.add(has_server=False)
    assert 'survives 1 more failure' in killed_at_each_step(n4, 'join', for_arbitrator)

    former, early = keys(n2), token(n2)
    assert 'waits for n1' in refusal(n2, 'rotate', '--timeout', '3')
    killed_at_each_step(n2, 'rotate', '--force', '--timeout', '10')
    assert len(keys(n3)) == 3 and not keys(n3) & former
    with load(n2) as commits:
        killed_at_each_step(n2, 'remove', 'n3')
    until(lambda: 'missing' not in problems(n2), 'removed nodes are not missed')
    view = document(n2, 'status')['view']
    n1.switch_on()
    n3.shell(f'systemctl restart {site.server}')
    until(lambda: 'n3 was removed from the cluster' in n3.do('journalctl'), 'the removed node says why it does not start', 120, 1)
    assert 'another key' in refusal(n3, 'join', early)
    until(n1.takes_logins, 'the node that was left behind boots', 180, 1)
    until(lambda: 'this member was removed' in n1.do('journalctl'), 'the node that was left behind hears why', 180, 1)
    assert document(n2, 'status')['view'] == view
    for node in n1, n3:
        carillon(node, 'join', token(n2))
        assert site.rows(node) == 1 + len(commits)
    assert not any(words in n1.do('journalctl') for words in ('SST succeeded', 'Cloning the donor'))


def flood(machine, count):
    """Idle connections to n1, of which half have asked to enrol. They stay open until the result is closed."""
    enter_network(machine)
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with ExitStack() as sockets:
        for nth in range(count):
            connection = sockets.enter_context(socket.create_connection(('10.0.0.1', 4567), 30))
            if nth < count // 2:
                connection.sendall(b'ROS1')
                assert connection.recv(1) == b'+'
        return sockets.pop_all()


def test_strangers_are_told_the_reason_and_the_ring_notices_nothing(site):
    n1, n2, n3 = (site.add() for _ in range(3))
    site.create_shop(n1)
    used, unused = tokens_in(carillon(n1, 'init', 'shop'))
    short = token(n1, '--lifetime', '1s')
    carillon(n2, 'join', used)
    status = document(n1, 'status')
    with load(n1, n2):
        before = footprint(n3)
        assert 'has been used by n2' in refusal(n3, 'join', used)
        assert 'expired at' in refusal(n3, 'join', short)
        assert 'cut off' in refusal(n3, 'join', unused[:-20])
        assert 'has a member n2' in refusal(n3, 'join', unused, '--name', 'n2')
        assert 'cannot reach the new machine at 10.0.0.77:4567' in refusal(n3, 'join', unused, '--address', '10.0.0.77')
        site.sql(n3, 'CREATE USER ann')
        assert 'accounts of this server: ann' in refusal(n3, 'join', unused)
        assert footprint(n3) == before
        member_without_a_certificate_is_refused(n3)
        with ThreadPoolExecutor(1) as thread, thread.submit(flood, n3, 6000).result():
            carillon(n2, 'rotate')
            until(lambda: not n1.do('ss', '-Htn', 'state', 'established', 'dst 10.0.0.3'), 'idle callers are dropped', 40, 0.5)
        assert 'another cluster' in refusal(n2, 'join', tokens_in(carillon(n3, 'init', 'shop'))[0])
    after = document(n1, 'status')
    assert (after['pid'], after['view']) == (status['pid'], status['view'])
    assert int(n1.do('awk', '/VmHWM/ {print $2}', f'/proc/{after["pid"]}/status')) < 300 << 10

    n2.write('/etc/mysql/mariadb.conf.d/zzz.cnf', '[mariadb]\nwsrep_provider_options = gcs.fc_limit=64\n')
    assert 'that option is missing now' in ' '.join(refusal(n2, 'doctor').split())
    shell(n2, 'systemctl restart mariadb', status=1)
    assert 'that option is missing now' in n2.do('journalctl')


def test_short_certificates_and_a_rotation_give_clients_no_error(site):
    n1, n2, n3 = nodes = three_nodes(site, '--certificate-lifetime', '2min')
    n4 = site.add(has_server=False)
    killed_at_each_step(n4, 'join', token(n2, '--role', 'endpoint'))
    view, former, certificates = document(n1, 'status')['view'], keys(n1), set()

    def watch(seconds):
        end = time.monotonic() + seconds
        until(lambda: certificates.add(n1.read(f'{TRUST}/link.pem')) or time.monotonic() > end, 'the time is over', 2 * seconds, 1)
    with load(*nodes, n4) as commits:
        watch(300)
        carillon(n3, 'rotate')
        watch(300)
    print(f'{len(commits)} commits, {len(certificates)} certificates')
    assert len(certificates) >= 10 and not keys(n4) & former
    assert (document(n1, 'status')['view'], site.rows(n2), problems(n2) - {'no-backup'}) == (view, 1 + len(commits), set())

    for machine in site.machines:
        machine.lose_power()
    watch(125)  # all certificates expire
    for machine in site.machines:
        machine.switch_on()
    for machine in site.machines:
        machine.await_up()
    await_synced(n1, 3)
    until(lambda: document(n4, 'endpoint', 'status').get('writer'), 'the lone endpoint is back', 120, 1)
    with load(n4):
        assert n4.do('ss', '-Htn', 'state', 'established', 'dport = :4569')
    n4.do('systemctl', 'kill', '--signal=STOP', 'carillon-endpoint')  # so that only the nodes can close its links
    carillon(n1, 'remove', 'n4')
    until(lambda: not n4.do('ss', '-Htn', 'state', 'established', 'dport = :4569'), 'the links of the removed endpoint are closed', 5)


@BOTH
def test_snapshot_fails_unless_the_joiner_knows_its_donor(site):
    n1, n2 = site.add(), site.add()
    site.create_shop(n1)
    carillon(n2, 'join', tokens_in(carillon(n1, 'init', 'shop'))[0])
    shell(n2, f"""tac {TRUST}/nodes.pem | sed '/BEGIN/,$ {{/BEGIN/!d}}' | uniq | tac >/etc/mysql/only-n2.pem
        sed -i 's,{TRUST}/nodes.pem,/etc/mysql/only-n2.pem,' /etc/mysql/*/zz-carillon.cnf""")
    take_snapshot(site, n2)
    until(lambda: 'certificate verify failed' in n2.do('journalctl'), 'the joiner refuses its donor', 180, 1)
    assert not n2.has('/var/lib/mysql/shop')


def test_former_node_gives_up_its_own_writes_and_moves_to_another_address(site):
    n1, n2 = site.add(), site.add()
    site.create_shop(n1)
    n1.write('/etc/mysql/mariadb.conf.d/zzz.cnf', '[mariadb]\nbinlog_format = MIXED\n')
    assert 'overrides binlog_format' in refusal(n1, 'init', 'shop')
    until(lambda: n1.shell('mariadb -e "DO 1"').returncode == 0, 'the plain server is back', 120, 1)
    n1.do('rm', '/etc/mysql/mariadb.conf.d/zzz.cnf')
    carillon(n2, 'join', tokens_in(carillon(n1, 'init', 'shop'))[0])
    carillon(n1, 'remove', 'n2')
    shell(n2, re.search(r'(?s)## Start over.*?-->(.*?)<!--', Path(ROOT, 'docs/security.md').read_text(encoding='utf-8'))[1])
    site.sql(n2, "INSERT INTO shop.t (text) VALUES ('only here')")
    again = token(n1)
    assert 'databases of this server: shop' in refusal(n2, 'join', again)
    carillon(n2, 'join', again, '--replace-data')
    assert site.rows(n2) == 1

    # One setting moves a node to another address.
    shell(n2, """systemctl stop mariadb; ip address del 10.0.0.2/24 dev eth0; ip address add 10.0.0.22/24 dev eth0
        sed -i /^wsrep_node_address/s/10.0.0.2:/10.0.0.22:/ /etc/mysql/*/zz-carillon.cnf; systemctl start mariadb""")
    await_synced(n1, 2)
    carillon(n1, 'drain', 'n1')
    until(lambda: n1.do('mariadb', '-h10.0.0.1', '-P3307', '-uapp', f'-p{PASSWORD}', '-Ne', 'SELECT @@wsrep_node_name') == 'n2',
          'the term of n1 has ended, which lasts for a second after the drain')
    assert 'missing' not in problems(n1) | problems(n2)


def open_cluster(site):
    """Two nodes and an arbitrator, as by hand. MariaDB's snapshots use rsync."""
    n1, n2, n3 = site.add(), site.add(), site.add(has_server=False)
    site.create_shop(n1)
    settings = carillon(n1, 'recipe', 'settings', site.server, '--replication').replace('mariabackup', 'rsync')
    for node in n1, n2:
        node.write(f'/etc/mysql/{site.server}.conf.d/zz-carillon.cnf', f"""{settings}bind_address = 0.0.0.0
            wsrep_cluster_name = shop
            wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2
            wsrep_provider_options = gcs.fc_limit=77
            """)
    n1.do('systemctl', 'restart', '--no-block', site.server)
    until(lambda: n1.shell('carillon bootstrap --force').returncode == 0, 'the cluster begins', 120)
    await_synced(n1, 1)
    with site.capture() as seen:
        n2.do('systemctl', 'restart', '--no-block', site.server)
        await_synced(n2, 2)
        with load(n1, port=3306):
            n3.write('/etc/carillon/arbitrator.conf', 'address = gcomm://10.0.0.1\ngroup = shop\nlog = /var/lib/carillon/arbitrator\n')
            n3.do('systemctl', 'enable', '--now', 'carillon-arbitrator')
            until(lambda: document(n1, 'status')['overview']['failuresSurvived'] == 1, 'the arbitrator votes', 120, 1)
    assert seen(ROW), 'the capture must be able to see rows'
    return n1, n2, n3


@BOTH
def test_open_cluster_becomes_secure_without_an_outage(site):
    n1, n2, n3 = open_cluster(site)
    assert {'open-links', 'clear-snapshots'} <= problems(n2)
    assert 'carillon secure' in refusal(n2, 'doctor')
    assert 'carillon secure' in refusal(n2, 'init', 'shop')
    with load(n2, port=3306):
        for_arbitrator, for_n2 = tokens_in(killed_at_each_step(n1, 'secure'))
    assert "on n1, whose name comes first" in refusal(n2, 'secure')
    with load(n1, port=3306):
        killed_at_each_step(n2, 'secure', for_n2)
        assert 'half-secured' in problems(n2)
        assert 'nobody else can connect' in killed_at_each_step(n3, 'secure', for_arbitrator)
    carillon(n2, 'doctor')
    assert document(n1, 'secure')['steps'] == []
    assert 'gcs.fc_limit = 77' in site.sql(n1, 'SELECT @@wsrep_provider_options')
    member_without_a_certificate_is_refused(n3)
    with site.capture() as seen, load(n1, port=3306):
        take_snapshot(site, n2)
        await_synced(n2, 2)
    assert not seen(ROW)
    sidecar = document(n1, 'status')['pid']
    n1.do('bash', '-c', f'kill -KILL {sidecar}')
    await_synced(n1, 2)
    assert site.rows(n2) == site.rows(n1)


def test_backup_is_set_up_on_every_node(site):
    place = '/var/backups/carillon'
    n1, n2 = site.add(), site.add()
    site.create_shop(n1)
    assert 'Mount a directory there' in refusal(n1, 'init', 'shop', '--backup', place)
    n1.do('install', '-d', '-o', 'mysql', place)
    its_token = tokens_in(carillon(n1, 'init', 'shop', '--backup', place))[0]
    assert 'Mount a directory there' in refusal(n2, 'join', its_token)
    n2.do('mkdir', '-p', place)
    n2.lose_power()  # a machine sees only the mounts that were made before its boot
    run('mount', '--bind', n1.path(place), n2.path(place))
    n2.boot()
    carillon(n2, 'join', its_token)
    until(lambda: 'toSeqno' in n2.shell('carillon backup list --json').stdout, 'there is a base', 300, 2)
    carillon(n2, 'backup', 'verify')
    assert 'set up already' in refusal(n1, 'init', 'shop', '--backup', '/srv')
    carillon(n2, 'restore', '--table', 'shop.t', '--into', 'rescued')
    assert ROW in site.sql(n1, 'SET wsrep_sync_wait = 1; SELECT text FROM rescued.t')
