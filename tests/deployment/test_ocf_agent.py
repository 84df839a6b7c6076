# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The resource agent with one real server, and a script in place of Pacemaker's crm_attribute."""
import json
import os
import re
import signal
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest

from rig import HERE, ROOT, own_tmpdir, until
from rig.host import SERVER_USER, give_to_server, mariadb_basedir, worker_port
from rig.plain_server import PlainServer

SUCCESS, ERR_GENERIC, ERR_ARGS, ERR_INSTALLED, ERR_CONFIGURED, NOT_RUNNING, PROMOTED, FAILED_PROMOTED = 0, 1, 2, 5, 6, 7, 8, 9
PATIENCE_S = 120
AGENT = [*os.environ.get('AGENT_PYTHON', '').split(), f'{ROOT}/packaging/pacemaker/server']
OPTIONS = '''[mariadb]
datadir = {place}/data
tmpdir = {place}/tmp
socket = {place}/node/s.sock
log_error = {place}/node/error.log
skip_networking
binlog_format = ROW
innodb_buffer_pool_size = 16M
wsrep_on = ON
wsrep_provider = {place}/dist/lib/libcarillon.so
wsrep_node_address = 127.0.0.1:{port}
wsrep_cluster_address = gcomm://127.0.0.1:{port}
wsrep_provider_options = "carillon.expect=1; carillon.http={http}; carillon.dir={place}/node/state; gmcast.listen_addr=127.0.0.1:{port}"
'''


class Agent:
    def __init__(self, place):
        self.place = Path(place)
        self.parameters = {'config': f'{place}/my.cnf', 'pid_file': f'{place}/node/pid', 'state_dir': f'{place}/node/state',
                           'carillon': f'{ROOT}/dist/bin/carillon', 'user': SERVER_USER, 'binary': f'{mariadb_basedir()}/sbin/mariadbd'}
        self.reason = ''
        self.configure()
        (self.place / 'node').mkdir()
        give_to_server(self.place / 'node')
        (self.place / 'crm_attribute').write_text(f'#!/bin/sh\necho "$@" >{place}/score\n')
        (self.place / 'crm_attribute').chmod(0o755)

    def configure(self, line=''):
        (self.place / 'my.cnf').write_text(f'{OPTIONS.format(place=self.place, port=worker_port(20567), http=worker_port(20592))}{line}\n')

    def __call__(self, action, **parameters):
        environment = {f'OCF_RESKEY_{name}': value for name, value in {**self.parameters, **parameters}.items()}
        environment['LD_LIBRARY_PATH'] = os.environ.get('LD_LIBRARY_PATH', '')  # for a server in the user's cache
        done = subprocess.run(['/usr/bin/prlimit', '--nofile=1024:', *AGENT, action],  # Pacemaker's limit
                              capture_output=True, text=True, check=False,
                              env={**environment, 'PATH': str(self.place), 'HA_RSCTMP': str(self.place), 'OCF_RESOURCE_INSTANCE': 'db:0'})
        assert re.fullmatch('(ocf-exit-reason:.*\n)?', done.stderr)
        self.reason, self.printed = done.stderr, done.stdout
        return done.returncode

    def score(self):
        return re.fullmatch(r'--promotion=db --lifetime=reboot --update=(\S+)\n', (self.place / 'score').read_text())[1]

    def pid(self):
        return json.loads((self.place / 'carillon-db.json').read_text())['pid']


@pytest.fixture
def agent(place):
    agent = Agent(place)
    yield agent
    assert agent('stop', on_hang='kill') == SUCCESS


def test_page_has_the_parameters_of_the_meta_data(agent):
    assert agent('meta-data') == SUCCESS
    declared = {parameter.get('name'): parameter.find('content').get('default')
                for parameter in ElementTree.fromstring(agent.printed).iter('parameter')}
    table = Path(ROOT, 'docs/pacemaker.md').read_text().split('## Parameters')[1].split('\n## ')[0]
    assert dict(re.findall(r'(?m)^\| `(\w+)` \| ?`?([^`|]*?)`? \|', table)) == declared


@pytest.mark.parametrize('name, value, status', [
    ('hang_timeout', '15s', ERR_CONFIGURED), ('on_hang', 'fence', ERR_CONFIGURED), ('http', '127.0.0.1:99999', ERR_CONFIGURED),
    ('binary', '/usr/bin/mysqld_safe', ERR_CONFIGURED), ('binary', '/nowhere/mariadbd', ERR_INSTALLED), ('user', 'no one', ERR_INSTALLED),
    ('config', '/nowhere/my.cnf', ERR_INSTALLED)])
def test_wrong_parameter_fails_the_start_and_not_the_stop(agent, name, value, status):
    assert agent('start', **{name: value}) == status
    assert value in agent.reason
    assert agent('stop', **{name: value}) == SUCCESS


@pytest.mark.parametrize('line, words', [
    ('wsrep_cluster_address = gcomm://', 'must list the nodes'),
    ('loose-wsrep-cluster-address = "gcomm://?pc.wait_prim=no"', 'must list the nodes'),
    ('wsrep-new-cluster', 'would begin a cluster'),
    ('wsrep_provider = /usr/lib/galera/libgalera_smm.so', "must be Carillon's library"),
    ('wsrep_provider_options = carillon.http=none', 'needs the health checks'),
    ('wsrep_provider_options = "debug=no; carillon.http = 0.0.0.0:20592"', 'set carillon.http.token_file')])
def test_option_that_would_bootstrap_or_hide_the_health_checks_is_refused(agent, line, words):
    agent.configure(line)
    assert agent('validate-all') == ERR_ARGS
    assert words in agent.reason


@pytest.mark.full
def test_server_is_promoted_as_the_writer_and_fails_its_stop_when_it_hangs(agent, place):
    subprocess.run([f'{HERE}/stage-dist', place], check=True)
    server = PlainServer(place)
    own_tmpdir(place)
    give_to_server(place)
    server.install()
    assert agent('monitor') == NOT_RUNNING
    assert agent('start') == SUCCESS
    pid = agent.pid()
    assert Path(f'/proc/{pid}').owner() == SERVER_USER
    assert int(re.search(r'Max open files +(\d+)', Path(f'/proc/{pid}/limits').read_text())[1]) > 1024
    until(lambda: agent('monitor') == SUCCESS and agent.score() == '100000', "the node has the writer's score", PATIENCE_S, 0.3)

    (agent.place / 'carillon-db.json').unlink()  # as if somebody else had started the server
    agent.configure(f'pid-file = {place}/node/pid')
    assert agent('promote', pid_file=f'{place}/other') == SUCCESS
    assert agent('monitor') == PROMOTED
    assert agent.pid() == pid

    os.kill(pid, signal.SIGSTOP)
    until(lambda: agent('monitor', hang_timeout='1') == FAILED_PROMOTED, 'the monitor fails', PATIENCE_S, 0.3)
    assert agent('demote', hang_timeout='1') == ERR_GENERIC
    assert agent('stop', hang_timeout='1') == ERR_GENERIC
    assert 'has not exited' in agent.reason and agent.score() == '-INFINITY'
    assert agent('stop', hang_timeout='1', on_hang='kill') == SUCCESS
    assert agent('monitor') == NOT_RUNNING
