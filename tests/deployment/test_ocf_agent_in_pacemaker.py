# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Debian's Pacemaker runs three servers with the agent ocf:carillon:server.

The machines are made of namespaces, as root, and are set up by the commands of docs/pacemaker.md. For STONITH, Debian's fence_redfish
talks to a BMC of the test, which takes a machine's link, processes and addresses away. Two clients write through the address all the time.
After each fault the writer must be promoted and have the address, every server must have every acknowledged row, the address must never
have had two holders, and STONITH must have hit exactly the machine that the fault calls for.
"""
import os
import time
from contextlib import contextmanager
from pathlib import Path

import pytest

from deployment import manual
from rig import ROOT, machines, pacemaker_cluster, require, until
from rig.clients import gaps
from rig.machines import run
from rig.pacemaker_cluster import NAMES, PATIENCE_S, PacemakerCluster, address_of

PLACE = os.environ.get('RIG', '/var/tmp/carillon-bench/package')
PAGE = 'pacemaker.md'
AGENT = '/usr/lib/ocf/resource.d/carillon/server'
OPTIONS = '/etc/mysql/mariadb.conf.d/71-options.cnf'
WAIT_PRIM_TIMEOUT_S = 30
FAULTS = {}

pytestmark = [pytest.mark.release, pytest.mark.alone, pytest.mark.root, pytest.mark.isolated]


def fault(function):
    """It gets the cluster and its writer, and returns the machines that STONITH must have reset, if any."""
    FAULTS[function.__name__.replace('_', '-')] = function
    return function


def wait(condition, what):
    until(condition, what, PATIENCE_S, 0.5)


def others(name):
    return [other for other in NAMES if other != name]


def pcs(cluster, command, on='n1'):
    return cluster.machines[on].do('pcs', *command.split())


def signal_server(cluster, name, signal):
    cluster.machines[name].do('kill', f'-{signal}', cluster.pid(name))


def await_move(cluster, writer):
    wait(lambda: cluster.holder() in others(writer), f'the address has left {writer}')
    cluster.await_commits()


def servers(cluster):
    return {name: cluster.pid(name) for name in NAMES}


def journal(cluster, name, since):
    return cluster.says(name, f'journalctl --no-pager --since=@{since:.0f}')


def drop(name, action, *rule):
    """Adds or deletes a rule of the machine's packet filter, for both directions."""
    for chain in ('INPUT', 'OUTPUT'):
        run('ip', 'netns', 'exec', name, 'iptables', '-w', action, chain, *rule, '-j', 'DROP')


def drop_port(name, action, port):
    for end in ('--sport', '--dport'):
        drop(name, action, '-p', 'tcp', end, str(port))


def require_reset_before_move(cluster, writer, began):
    wait(lambda: cluster.power_cuts(began), f'STONITH has reset {writer}')
    await_move(cluster, writer)
    cut, arrival = cluster.power_cuts(began)[0][1], cluster.holders.arrivals(began)[0]
    require(cut < arrival.time, f'{arrival.machine} took the address {cut - arrival.time:.1f} s before {writer} lost its power')
    print(f'        {writer} lost its power after {cut - began:.1f} s; {arrival.machine} had the address {arrival.time - cut:.1f} s later')


@fault
def server_killed(cluster, writer):
    signal_server(cluster, writer, 'KILL')
    await_move(cluster, writer)


@fault
def sidecar_killed(cluster, writer):
    before = servers(cluster)
    cluster.machines[writer].do('pkill', '-KILL', '--parent', before[writer], '--exact', 'java')
    await_monitors(cluster, writer)
    cluster.await_whole()
    require(servers(cluster) == before, 'a server was restarted')


def await_monitors(cluster, name):
    """Until a monitor that has begun from now on has ended."""
    record = 'stat -c %y /run/resource-agents/carillon-db.json'
    wait(lambda: cluster.is_ready(name), f'{name} is ready')
    for _ in range(2):
        before = cluster.says(name, record)
        wait(lambda: cluster.says(name, record) != before, f'the monitor of {name} has run')


@fault
def server_pauses(cluster, writer):
    """For so long that the group chooses another writer, but Pacemaker need not act against the server."""
    before = servers(cluster)
    signal_server(cluster, writer, 'STOP')
    wait(lambda: any(map(cluster.is_writer, others(writer))), 'another node is the writer')
    signal_server(cluster, writer, 'CONT')
    await_move(cluster, writer)
    require(servers(cluster) == before, 'a server was restarted')


@fault
def drain(cluster, writer):
    before, began = servers(cluster), time.time()
    cluster.machines[writer].do('carillon', 'drain', writer)
    await_move(cluster, writer)
    cluster.machines[writer].do('carillon', 'drain', '--off', writer)
    await_monitors(cluster, writer)
    require_one_move(cluster, began)
    require(servers(cluster) == before, 'a server was restarted')


def require_one_move(cluster, began):
    cluster.await_whole()
    visited = [change.machine for change in cluster.holders.arrivals(began)]
    require(len(visited) == 1, f'the address went to {visited}')


@fault
def standby(cluster, writer):
    began = time.time()
    pcs(cluster, f'node standby {writer} --wait')
    await_move(cluster, writer)
    require(not cluster.pid(writer), f'the server of {writer} still runs')
    log = journal(cluster, writer, began)
    shutdown = log.find('Received SHUTDOWN' if cluster.program == 'mysqld' else 'Normal shutdown')
    require(0 <= log.rfind('Draining the node: No client') < shutdown, 'the server was not drained before its shutdown')
    pcs(cluster, f'node unstandby {writer}')
    require_one_move(cluster, began)


@fault
def move(cluster, writer):
    """The command removes its constraint again, so the role stays away only if the group has another writer."""
    before, began = servers(cluster), time.time()
    pcs(cluster, 'resource move db-clone --promoted')
    await_move(cluster, writer)
    require_one_move(cluster, began)
    require(servers(cluster) == before, 'a server was restarted')


@fault
def move_to_node(cluster, writer):
    """The node is promoted whoever the writer is, and afterwards the role follows the writer again."""
    target, began = others(writer)[-1], time.time()
    done = cluster.machines['n1'].shell(f'pcs resource move db-clone {target} --promoted')
    require(done.returncode == 0 or "Error: resource 'db-clone' is promoted on node" in done.stdout, done.stdout)
    require(target in [change.machine for change in cluster.holders.arrivals(began)], f'{target} never had the address')


@fault
def writer_banned(cluster, writer):
    """The group chooses a node that Pacemaker must not promote, so the third node serves."""
    banned, third = others(writer)
    pcs(cluster, f'resource ban db-clone {banned} --promoted')
    for command in ([third], [writer], ['--off', third]):
        cluster.machines[writer].do('carillon', 'drain', *command)
    wait(lambda: cluster.holder() == third, f'{third} has the address')
    cluster.await_commits()
    require(cluster.is_writer(banned), f'{banned} is not the writer')
    cluster.machines[writer].do('carillon', 'drain', '--off', writer)
    pcs(cluster, f'resource clear db-clone {banned}')
    require(cluster.await_whole() == banned, 'the writer has changed')


@fault
def machine_hangs(cluster, writer):
    """Its processes stand still, while its kernel keeps the address and answers for it."""
    began = time.time()
    for group in Path(cluster.machines[writer].group).glob('*/cgroup.freeze'):  # not the top, which has the process that holds the machine
        group.write_text('1')
    require_reset_before_move(cluster, writer, began)
    return [writer]


@fault
def server_hangs(cluster, writer):
    began = time.time()
    signal_server(cluster, writer, 'STOP')
    require_reset_before_move(cluster, writer, began)
    return [writer]


@fault
def server_hangs_and_is_killed(cluster, _):
    writer = set_parameter(cluster, 'on_hang=kill')
    hung = cluster.pid(writer)
    signal_server(cluster, writer, 'STOP')
    await_move(cluster, writer)
    require(cluster.pid(writer) != hung, 'the address has moved while the server that hangs was still there')
    cluster.await_whole()
    set_parameter(cluster, 'on_hang=')


def set_parameter(cluster, assignment):
    """Returns the writer."""
    for command in ('disable db-clone --wait', f'update db {assignment}', 'enable db-clone'):
        pcs(cluster, f'resource {command}')
    return cluster.await_whole()


@fault
def partition(cluster, writer):
    """The machine's cable is pulled at the switch. Its BMC has a cable of its own, and the link is back after the reset."""
    began = time.time()
    run('ip', '-n', machines.HUB, 'link', 'set', f'to-{writer}', 'down')
    require_reset_before_move(cluster, writer, began)
    return [writer]


@fault
def replication_cut(cluster, writer):
    """Pacemaker's own network stays whole."""
    before = servers(cluster)
    drop_port(writer, '-A', 4567)
    await_move(cluster, writer)
    drop_port(writer, '-D', 4567)
    cluster.await_whole()
    require(servers(cluster) == before, 'a server was restarted')


@fault
def no_majority(cluster, writer):
    """No node reaches another. A server that starts meanwhile waits, and Pacemaker goes on working."""
    for name in NAMES:
        drop_port(name, '-A', 4567)
    wait(lambda: not cluster.holders.now() and not cluster.active('shop', 'Started'), 'the address and the application are stopped')
    restarted = others(writer)[0]
    killed = cluster.pid(restarted)
    signal_server(cluster, restarted, 'KILL')
    wait(lambda: cluster.pid(restarted) not in ('', killed) and cluster.active('db', 'Unpromoted') == list(NAMES) and cluster.is_idle(),
         f'Pacemaker has started the server of {restarted}, and has nothing left to do')
    before = servers(cluster)
    wait(lambda: 'Still no primary view after 10 s' in cluster.says(restarted, f'journalctl _PID={before[restarted]}'), 'the server waits')
    beyond_limit = time.monotonic() + WAIT_PRIM_TIMEOUT_S
    wait(lambda: time.monotonic() > beyond_limit or cluster.pid(restarted) != before[restarted], 'a server with a limit would have exited')
    require('no majority' in cluster.check(writer, '/ready'), f'{writer} has a majority')
    for name in NAMES:
        drop_port(name, '-D', 4567)
    cluster.await_whole()
    require(servers(cluster) == before, 'a server that waited was restarted')


@fault
def long_snapshot(cluster, writer):
    """While the snapshot cannot arrive, Pacemaker moves the address, and stops and starts the joiner."""
    joiner, third = others(writer)
    pcs(cluster, f'node standby {joiner} --wait')
    cluster.machines[joiner].do('rm', '/var/lib/mysql/grastate.dat')
    # So slow that the snapshot takes hours, and yet no program gives up.
    run('tc', '-n', machines.HUB, 'qdisc', 'add', 'dev', f'to-{joiner}', 'root', 'handle', '1:', 'htb')
    run('tc', '-n', machines.HUB, 'class', 'add', 'dev', f'to-{joiner}', 'parent', '1:', 'classid', '1:1', 'htb', 'rate', '80kbit')
    run('tc', '-n', machines.HUB, 'filter', 'add', 'dev', f'to-{joiner}', 'parent', '1:', 'protocol', 'ip', 'u32', 'match', 'ip', 'dport',
        '4444', '0xffff', 'flowid', '1:1')
    pcs(cluster, f'node unstandby {joiner} --wait')
    wait(lambda: cluster.check(joiner, '/ready') == 'The node receives a snapshot.', f'{joiner} receives a snapshot')
    first = cluster.pid(joiner)
    cluster.machines[writer].do('carillon', 'drain', writer)
    wait(lambda: cluster.holder() == third, f'{third} has the address')
    cluster.await_commits()
    cluster.machines[writer].do('carillon', 'drain', '--off', writer)
    require(cluster.pid(joiner) == first and joiner in cluster.active('db', 'Unpromoted'), f'{joiner} was not left alone')
    require(cluster.check(joiner, '/ready') == 'The node receives a snapshot.', f'the snapshot of {joiner} is over')
    pcs(cluster, f'node standby {joiner} --wait')
    left = cluster.says(joiner, 'ps --no-headers -o stat,args -u mysql | grep -v ^Z')
    require(not left, f'after the stop {joiner} still runs {left}')
    run('tc', '-n', machines.HUB, 'qdisc', 'delete', 'dev', f'to-{joiner}', 'root')
    pcs(cluster, f'node unstandby {joiner}')


@fault
def inconsistent(cluster, writer):
    """The server is restarted, and its machine is not reset."""
    name = others(writer)[0]
    before = cluster.pid(name)
    cluster.machines[name].do('mariadb', '-e', 'SET wsrep_on = OFF; DELETE FROM an.hot')
    wait(lambda: cluster.pid(name) not in ('', before), f'the server of {name} is restarted')


@fault
def all_servers_killed(cluster, _):
    before = servers(cluster)
    for signal in ('STOP', 'KILL'):  # none is to notice the end of another
        for name in NAMES:
            cluster.machines[name].do('sh', '-c', f'kill -{signal} $(pgrep --parent {before[name]} --exact java) {before[name]}')


@fault
def all_machines_lose_power(cluster, _):
    """Then the application starts, which needs the database at its first attempt."""
    for bmc in cluster.bmcs.values():
        bmc.power.off()
    for bmc in cluster.bmcs.values():
        bmc.power.on()
        bmc.power.boot()
    cluster.await_whole()
    wait(lambda: cluster.active('shop', 'Started'), 'the application runs')
    failed = cluster.says('n1', 'crm_mon -1 --exclude=all --include=failures')
    require('Failed' not in failed, failed)


@fault
def ordering(cluster, _):
    """The application stops before the address and the servers, and starts after them."""
    def starts():
        return int(cluster.machines['n1'].do('mariadb', '-Ne', 'SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM shop.starts'))
    wait(lambda: cluster.active('shop', 'Started'), 'the application runs')
    before, began = starts(), time.time()
    pcs(cluster, 'resource disable db-clone --wait')
    require(not any(servers(cluster).values()) and not cluster.holders.now(), 'a server or the address is still there')
    pcs(cluster, 'resource enable db-clone')
    cluster.await_whole()
    wait(lambda: cluster.active('shop', 'Started'), 'the application runs')
    require(starts() == before + 1, f'the application has started {starts() - before} times')
    lines = sorted(line for name in NAMES for line in cluster.says(
        name, f'journalctl -o short-unix -t pacemaker-controld --since=@{began:.0f}').splitlines() if 'Result of' in line)
    actions = [f'{words[0]} {words[3]}' for words in (line.split('Result of ')[1].split() for line in lines) if words[0] != 'monitor']
    expected = ['stop shop', 'stop db-address', 'demote db', *['stop db'] * 3, *['start db'] * 3, 'promote db', 'start db-address',
                'start shop']
    require(actions == expected, f'Pacemaker did: {actions}')


@fault
def token_and_tls(cluster, writer):
    """The port is opened to other machines, at another number. Without a token the start is refused, with the reason."""
    machine = cluster.machines[writer]
    opened = f'[mariadb]\nwsrep_provider_options = "carillon.http={address_of(writer)}:9201"\n'
    machine.write(OPTIONS, opened)
    for command in (f'node standby {writer} --wait', f'node unstandby {writer}'):
        pcs(cluster, command)
    wait(lambda: 'set carillon.http.token_file' in cluster.says('n1', 'crm_mon -1'), 'the status says why the start has failed')
    machine.do('sh', '-ec', '''cd /etc/carillon; openssl rand -hex 32 >token
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=node -keyout http.key -out http.pem
        chown mysql token http.key''')
    machine.write(OPTIONS, opened.replace(':9201', ':9201; carillon.http.token_file=/etc/carillon/token; '
                                          'carillon.http.ssl_cert=/etc/carillon/http.pem; carillon.http.ssl_key=/etc/carillon/http.key'))
    pcs(cluster, 'resource cleanup db')
    wait(lambda: cluster.says(writer, f'curl --silent --insecure https://{address_of(writer)}:9201/ready') == 'The node is ready.',
         f'{writer} is ready')
    for name in others(writer):
        machine.do('carillon', 'drain', name)
    wait(lambda: cluster.holder() == writer, f'{writer} has the address')
    cluster.await_commits()
    for name in others(writer):
        machine.do('carillon', 'drain', '--off', name)
    machine.do('rm', OPTIONS)
    for command in (f'node standby {writer} --wait', f'node unstandby {writer}'):
        pcs(cluster, command)


@fault
def ocf_tester(cluster, writer):
    """With the agent's defaults, on a machine whose server Pacemaker has stopped."""
    name = others(writer)[0]
    pcs(cluster, f'node standby {name} --wait')
    said = cluster.machines[name].shell(f'ocf-tester -n tested -o binary=/usr/sbin/{cluster.program} {AGENT}')
    require(said.returncode == 0 and 'passed all tests' in said.stdout, said.stdout)
    pcs(cluster, f'node unstandby {name}')


class Recipe(manual.Page):
    """Three machines, and the steps of the page from where it begins with them."""

    soon_s = PATIENCE_S

    def __init__(self, steps):
        super().__init__(PAGE, machines.DEBIAN)
        self.steps, self.has_failed = steps[1:], False
        for_mysql = 'for MySQL' in steps[0].comment
        self.cluster = PacemakerCluster(PLACE, pacemaker_cluster.image(PLACE, for_mysql), for_mysql)
        self.machines = self.cluster.machines

    @contextmanager
    def unless_failed(self):
        """The first failure saves the journals, and nothing more runs on these machines."""
        require(not self.has_failed, 'an earlier test on these machines has failed')
        try:
            yield
        except Exception:
            self.has_failed = True
            print(self.cluster.anybody_says('crm_mon -1 --show-node-attributes; carillon status || true'))
            self.save_journals()
            raise

    def follow_through(self, section):
        """Takes the steps that are left, up to the end of that section."""
        last = max(index for index, step in enumerate(self.steps) if step.section == section)
        now, self.steps = self.steps[:last + 1], self.steps[last + 1:]
        self.follow(now, PAGE)

    def check_start(self):
        with self.unless_failed():
            self.cluster.require_one_holder()
            require(not self.cluster.power_cuts(0), f'STONITH has reset {self.cluster.power_cuts(0)}')
            self.cluster.await_whole()
            visited = [change.machine for change in self.cluster.holders.arrivals(0)]
            # A writer that gives a snapshot to the third node yields to the second node, if that is synced by then.
            require(len(visited) == 1 or len(visited) == 2 and self.snapshots_given_by(visited[0]) == 2, f'the address went to {visited}')

    def snapshots_given_by(self, name):
        return self.machines[name].do('journalctl', '--no-pager').rpartition('Serving node')[2].count('SYNCED -> DONOR/DESYNCED')

    def check(self, act):
        cluster = self.cluster
        with self.unless_failed():
            writer = cluster.await_whole()
            began, began_monotonic = time.time(), time.monotonic()
            expected = act(cluster, writer) or []
            cluster.await_whole()
            cluster.await_commits()
            rows = cluster.require_rows()
            cluster.require_one_holder()
            reset = [machine for machine, _ in cluster.power_cuts(began)]
            require(reset == expected, f'STONITH has reset {reset}, and should have reset {expected}')
            pause = max(end - begin for client in cluster.clients
                        for begin, end in gaps(cluster.commit_times(client), began_monotonic, time.monotonic()))
            route = ' > '.join([writer, *(change.machine for change in cluster.holders.arrivals(began))])
            print(f'address {route}, longest pause {pause:.1f} s, {rows} rows, all there')
            cluster.machines['n1'].do('crm_resource', '--cleanup')


def recipes():
    """The page's steps, cut where it begins with new machines."""
    steps = manual.steps_of(PAGE)
    starts = [index for index, step in enumerate(steps) if manual.MACHINES.fullmatch(step.comment)]
    return dict(zip(('mariadb', 'mysql', 'galera'), (steps[a:b] for a, b in zip(starts, [*starts[1:], None])), strict=True))


@pytest.fixture(name='network', scope='module')
def network_of_the_machines():
    machines.own_network_names()
    run(f'{ROOT}/build/install-packages', 'iptables')
    for for_mysql in False, True:  # while this process still reaches Debian's packages
        pacemaker_cluster.image(PLACE, for_mysql).make()
    pacemaker_cluster.join_network()


@pytest.fixture(name='recipe', scope='class')
def started_recipe(request, network):
    """The RECIPE of the test's class, followed through its SECTION, and with clients that write."""
    recipe = Recipe(recipes()[request.cls.RECIPE])
    try:
        with recipe.unless_failed():
            recipe.follow_through(request.cls.SECTION)
            recipe.cluster.start_clients()
        yield recipe
    finally:
        recipe.cluster.end()


@pytest.fixture(name='with_application', scope='class')
def recipe_with_application(recipe):
    with recipe.unless_failed():
        recipe.follow_through('Start applications after the database')
    return recipe


def test_each_command_of_the_page_says_where_it_runs():
    assert not list(manual.unknown(PAGE))


class TestMariadb:
    RECIPE, SECTION = 'mariadb', 'Start the cluster'

    def test_first_start(self, recipe):
        recipe.check_start()

    def test_rest_of_the_recipe(self, with_application):
        with_application.check(lambda *_: with_application.follow(with_application.steps, PAGE))

    @pytest.mark.parametrize('name', FAULTS)
    def test_fault(self, with_application, name):
        with_application.check(FAULTS[name])


class TestMysql:
    RECIPE, SECTION = 'mysql', 'Stock MySQL'

    def test_first_start(self, recipe):
        recipe.check_start()

    @pytest.mark.parametrize('name', ['server-killed', 'drain', 'standby', 'server-hangs', 'all-servers-killed', 'ocf-tester'])
    def test_fault(self, recipe, name):
        recipe.check(FAULTS[name])


class TestFromGalera:
    RECIPE, SECTION = 'galera', 'From ocf:heartbeat:galera'

    def test_move_to_this_agent(self, recipe):
        recipe.check_start()

    def test_all_servers_killed(self, recipe):
        recipe.check(all_servers_killed)
