# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""In each state of a node, every way to look at it tells the truth within five seconds. Prometheus watches, and each alert fires."""
import json
import re
import subprocess
import time
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

import pymysql
import pytest

from monitoring.watched_site import NODE, Site, writers
from rig import until
from rig.observers import NO_ANSWER, PROMETHEUS_FILES, Prometheus, browser, carillon, get, install, overview

pytestmark = pytest.mark.long
TRUE_WITHIN = 5
WELL = 'The cluster takes writes, and survives 1 more failure.'
AT_RISK = 'The cluster takes writes, but survives no further failure.'
NO_MAJORITY = 'n3 has no majority, and takes no writes.'
OUTSIDE = 'n3 is not in the cluster, and takes no writes.'
UNKNOWN = 'n3 does not answer, so the state of the cluster is unknown here.'
NO_WRITES = 'The cluster has a majority, but no server that takes writes.'
DRAINED = 'The cluster has a majority, but endpoints have no server for writes.'
NONE = (NO_ANSWER, '')
SYNCED, LIVE, READY = (200, 'is synced'), (200, 'is live'), (200, 'is ready')


class State(NamedTuple):
    """What n3 answers, as status and a part of the body; the sentences of its page and of that of n1; a pattern in `carillon status`."""
    root: tuple
    live: tuple
    ready: tuple
    own_page: str
    other_page: str
    status: str
    alerts: str = ''


def unready(reason):
    return 503, reason


STATES = {
    'synced': State(SYNCED, LIVE, READY, WELL, WELL, r'\* n3 +Synced +weight 1 +0 '),
    'killed': State(unready('not connected'), LIVE, unready('not connected'), WELL, WELL,
                    r'The server of n3 does not run.*systemctl start mariadb.*n3 +Server down', 'NodeNotReady'),
    'stopped': State(unready('not connected'), LIVE, unready('not connected'), OUTSIDE, AT_RISK, r'The server of n3 does not run'),
    'hung': State(unready('does not answer'), unready('does not answer'), unready('does not answer'), WELL, WELL,
                  r'The server of n3 hangs.*systemctl restart mariadb', 'NodeNotLive'),
    'sidecar_silent': State(NONE, NONE, NONE, UNKNOWN, AT_RISK, r'n3 (does not answer.*n3 +No answer|is missing.*n3 +Missing)',
                            'NodeDown MemberMissing NoRedundancy'),
    'cut_off': State(unready('not in the primary component'), LIVE, unready('has no majority'), NO_MAJORITY, AT_RISK,
                     r'n3 waits for .*n1 +Missing.*n2 +Missing', 'NoMajority'),
    'joiner': State(unready('starts or stops'), LIVE, unready('receives a snapshot'), AT_RISK, AT_RISK,
                    r'n3 +Joining .*n3 receives a snapshot from n2'),
    'donor': State(unready('donor, or desynced'), LIVE, READY, AT_RISK, AT_RISK, r'n3 +Donor/Desynced .*n2 receives a snapshot from n3'),
    'desynced': State(unready('donor, or desynced'), LIVE, READY, WELL, WELL, r'n3 is desynced.*wsrep_desync = OFF'),
    'rejecting': State(unready('wsrep_reject_queries'), LIVE, unready('wsrep_reject_queries'), WELL, WELL,
                       r'The server of n3 rejects queries.*wsrep_reject_queries = NONE'),
    'read_only': State(unready('read-only'), LIVE, unready('read-only'), WELL, WELL, r'read_only = OFF.*n3 +Read-only'),
    'unreplicated': State(unready('wsrep_on'), LIVE, unready('wsrep_on'), WELL, WELL, r'n3 has wsrep_on off.*n3 +Not replicating'),
    'all_draining': State(SYNCED, LIVE, unready('is draining'), DRAINED, DRAINED, r'ERROR +Every server that takes writes is draining'),
    'all_read_only': State(unready('read-only'), LIVE, unready('read-only'), NO_WRITES, NO_WRITES, r'n1 +Read-only', 'NoWritableServer'),
    'draining': State(SYNCED, LIVE, unready('is draining'), WELL, WELL, r'carillon drain --off n3.*n3 [^\n]* draining'),
    'too_slow': State(unready('Joined'), LIVE, unready('too far behind'), WELL, WELL,
                      r'n3 applies write sets too slowly.*n3 +Too slow .*n3 catches up from the log', 'NodeLags'),
    'disk_almost_full': State(SYNCED, LIVE, READY, WELL, WELL, r'The disk of the log of n3 is almost full.*df -h', 'LogDiskAlmostFull'),
    'disk_full': State(NONE, NONE, NONE, UNKNOWN, AT_RISK, r'n3 is missing: its connection was closed'),
    'inconsistent': State(unready('not in the primary component'), unready('has left the cluster'), unready('has left the cluster'),
                          OUTSIDE, AT_RISK, r'n3 has left the cluster: .*systemctl restart mariadb.*n3 +Inconsistent', 'NodeNotLive'),
    'waiting_for_voters': State(unready('starts or stops'), LIVE, unready('waits for the voting members n1, n2'), NO_MAJORITY,
                                UNKNOWN.replace('n3', 'n1'), r'n3 waits for voting members .*n1 +Missing', 'EndpointNotReady'),
}
OTHER_ALERTS = 'WritersHeldBack ManyConflicts CertificateExpires EndpointLosesSessions CommitsMayBeLost'
# These need other servers or commands than this site has. The tests of those await the metrics.
ALERTS_BY_METRIC = {'AlterInterrupted': 'carillon_alter_interrupted', 'ProtectionOff': 'carillon_protections_off',
                    'ReplicaNotRunning': 'carillon_replica_state{state="stopped"}',
                    'NodesDiffer': 'carillon_difference{name="shop.stock"}', 'ScrubOverdue': 'carillon_scrub_overdue',
                    'BackupStopped': 'carillon_backup_problem{code="backup-behind"}',
                    'BackupUnusable': 'carillon_backup_problem{code="backup-no-base"}',
                    'BackupGap': 'carillon_backup_problem{code="backup-gap"}',
                    'BackupAtRisk': 'carillon_backup_problem{code="backup-settings"}'}
# The minutes between two samples, and the samples of each series. The alert is silent at the tenth sample, and fires at the thirtieth.
ALERTS_BY_COURSE = {alert: (1, {series: '0x10 1x20'}) for alert, series in ALERTS_BY_METRIC.items()} | {
    'BackupTurnedOff': (1, {'carillon_backup_configured': '1x10 0x20'}),
    'BackupUnverified': (2880, {'carillon_backup_configured': '1x30', 'carillon_backup_verified_timestamp_seconds': '1x30'})}


@pytest.fixture(scope='module')
def site(shared_place):
    with Site(shared_place).running() as running, ExitStack() as watching:
        prometheus = Prometheus(shared_place, list(running.http.values()), running.endpoint_http)
        running.prometheus = watching.enter_context(prometheus.running())
        running.browser = watching.enter_context(browser())
        running.browser.get('http://%s:%d/ui' % running.http[NODE])
        running.browser.switch_to.new_window('window')
        running.browser.get('http://%s:%d/ui' % running.http[1])
        yield running


@pytest.fixture
def healthy(site):
    site.cluster.await_healthy(120)
    until(lambda: all(get(address, '/ready')[0] == 200 for address in site.http.values()), 'all nodes are ready', pause=0.1)
    until(lambda: sentences(site) == [WELL, WELL], 'the pages show that', pause=0.1)
    return site


def sentences(site):
    found = []
    for window in site.browser.window_handles:
        site.browser.switch_to.window(window)
        found.append(site.browser.execute_script("return document.querySelector('h1').textContent"))
    return found


def answer(site, path, expected):
    """The expected answer if the real one has its status and contains its text, else the real one."""
    status, body = get(site.http[NODE], path, seconds=0.2)
    return expected if status == expected[0] and expected[1] in body else (status, body)


def await_alerts(site, names):
    wanted = {f'Carillon{name}' for name in names.split()}
    until(lambda: wanted <= site.prometheus.firing(), f'{names} fire', 60, 0.5)


def test_no_alert_fires_on_a_healthy_cluster(healthy):
    until(lambda: len(healthy.prometheus.query('up == 1')) == 6, 'Prometheus scrapes sidecars and endpoints', pause=0.5)
    until(lambda: len(healthy.prometheus.query('count_over_time(up[1m]) > 2')) == 6, 'the rules have been evaluated', pause=0.5)
    assert healthy.prometheus.firing() == set()


def test_each_query_of_the_dashboard_returns_numbers(healthy):
    queries = [target['expr'].replace('$cluster', 'shop').replace('$__rate_interval', '5s')
               for panel in json.loads((PROMETHEUS_FILES / 'dashboard.json').read_text())['panels'] for target in panel['targets']]
    assert len(queries) > 20

    def without_data():
        return [query for query in queries if all(one['value'][1] == 'NaN' for one in healthy.prometheus.query(query))]
    with writers(healthy.cluster, 'update shop.item set stock = stock + 1 where id = 1', 1):
        until(lambda: healthy.prometheus.query('rate(carillon_commit_latency_seconds_count[5s]) > 10'), 'commits are measured', pause=0.5)
        assert without_data() == []


def test_promtool_accepts_names_and_rules(healthy):
    subprocess.run(['promtool', 'check', 'config', healthy.prometheus.home / 'prometheus.yml'], check=True)
    subprocess.run(['promtool', 'check', 'rules', PROMETHEUS_FILES / 'alerts.yml'], check=True)
    for address in (healthy.http[1], healthy.endpoint_http[0]):
        subprocess.run(['promtool', 'check', 'metrics'], input=get(address, '/metrics')[1] + '\n', text=True, check=True)


def test_every_alert_is_awaited_here():
    awaited = ' '.join([OTHER_ALERTS, *ALERTS_BY_COURSE, *(state.alerts for state in STATES.values())]).split()
    assert set(re.findall(r'alert: Carillon(\w+)', (PROMETHEUS_FILES / 'alerts.yml').read_text())) == set(awaited)


@pytest.mark.parametrize('alert', ALERTS_BY_COURSE)
def test_alert_follows_its_metric(tmp_path, alert):
    minutes, courses = ALERTS_BY_COURSE[alert]
    install('prometheus')
    firing = f'count(ALERTS{{alertname="Carillon{alert}", alertstate="firing"}})'
    inputs = [{'series': series, 'values': values} for series, values in courses.items()]
    test = {'interval': f'{minutes}m', 'input_series': inputs, 'promql_expr_test': [
        {'expr': firing, 'eval_time': f'{10 * minutes}m', 'exp_samples': []},
        {'expr': firing, 'eval_time': f'{30 * minutes}m', 'exp_samples': [{'labels': '{}', 'value': 1}]}]}
    (tmp_path / 'test.json').write_text(json.dumps({'rule_files': [str(PROMETHEUS_FILES / 'alerts.yml')], 'tests': [test],
                                                    'evaluation_interval': f'{minutes}m'}))
    subprocess.run(['promtool', 'test', 'rules', tmp_path / 'test.json'], check=True)


@pytest.mark.parametrize('name', STATES)
def test_state(healthy, name):
    state = STATES[name]
    expected = [state.root, state.live, state.ready, state.own_page, state.other_page]
    with getattr(healthy, name)():
        began = time.monotonic()
        while True:
            seen = [*(answer(healthy, *pair) for pair in zip(('/', '/live', '/ready'), expected)), *sentences(healthy)]
            took = time.monotonic() - began
            if seen == expected or took > TRUE_WITHIN:
                break
        text = carillon(healthy.cluster, 1 if state.root == NONE else NODE, 'status').stdout
        print(f'{name}: true after {took:.1f} s\n{text}')
        await_alerts(healthy, state.alerts if seen == expected else '')
    assert seen == expected and took <= TRUE_WITHIN
    assert text.startswith(state.other_page if state.root == NONE else state.own_page)
    assert re.search(state.status, text, re.DOTALL)


def test_a_slow_node_that_holds_writers_back_is_named(healthy):
    """With n2 desynced too few nodes would be in sync, so n3 may not give up."""
    with healthy.setting('wsrep_desync', 'ON', 'OFF', [2]), healthy.slow_appliers():
        until(lambda: any(problem['code'] == 'flow-control' and problem['node'] == 'n3'
                          for problem in overview(healthy.http[1])['problems']), 'n1 says who slows its writers', pause=0.5)
        await_alerts(healthy, 'WritersHeldBack')


def test_endpoints_leave_a_server_that_replicates_nothing(healthy):
    with healthy.endpoints[0].connect() as connection, connection.cursor() as cursor:
        def server():
            cursor.execute('select @@wsrep_node_name')
            return int(cursor.fetchone()[0][1:])
        first = server()
        with healthy.setting('wsrep_on', 'OFF', 'ON', [first]):
            until(lambda: server() != first, 'the session has moved', TRUE_WITHIN, 0.1)


def test_conflicts_raise_their_alert(healthy):
    with writers(healthy.cluster, 'update shop.item set stock = stock + 1 where id = 1', 1, 2, 3):
        await_alerts(healthy, 'ManyConflicts')


def test_a_session_that_cannot_move_raises_its_alert(healthy):
    with healthy.endpoints[0].connect() as connection, connection.cursor() as cursor:
        cursor.execute('create temporary table shop.mine (id int)')
        cursor.execute('select @@wsrep_node_name')
        node = int(cursor.fetchone()[0][1:])
        until(lambda: any(group['pinnedBy'] and group['server'] == f'n{node}' for endpoint in overview(healthy.http[2])['sessions']
                          for group in endpoint['groups']), 'another node shows what pins the session', pause=0.2)
        healthy.kill(node)
        with pytest.raises(pymysql.OperationalError):
            cursor.execute('select 1')
    healthy.external.start(node)
    await_alerts(healthy, 'EndpointLosesSessions')


def test_sidecars_notice_a_new_certificate_and_warn_of_its_end(healthy):
    tls = Path(healthy.cluster.settings['RIG'], 'tls')
    subprocess.run(['openssl', 'req', '-x509', '-key', tls / 'key.pem', '-days', '10', '-subj', '/CN=rig', '-out', tls / 'cert.pem'],
                   check=True)
    until(lambda: [problem['code'] for problem in overview(healthy.http[1])['problems']] == ['certificate'] * 3, 'all three warn',
          pause=0.5)
    await_alerts(healthy, 'CertificateExpires')


def test_a_forced_bootstrap_is_reported_until_it_is_confirmed(healthy):
    with healthy.waiting_for_voters(returning=()):
        until(lambda: 'waits for the voting' in get(healthy.http[NODE], '/ready')[1], 'n3 waits', pause=0.1)
        assert carillon(healthy.cluster, NODE, 'bootstrap', '--force').returncode == 0
        await_alerts(healthy, 'CommitsMayBeLost')
        assert re.search(r'^LOSS .*carillon confirm-loss', carillon(healthy.cluster, NODE, 'status').stdout, re.MULTILINE | re.DOTALL)
        assert carillon(healthy.cluster, NODE, 'confirm-loss').returncode == 0
        assert 'loss' not in [problem['code'] for problem in overview(healthy.http[NODE])['problems']]
