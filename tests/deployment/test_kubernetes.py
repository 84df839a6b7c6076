# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Does to the Helm chart what happens to databases, on a real Kubernetes with one node.

A client inserts rows through the service all the time. After each scenario all pods must be ready by themselves, and have every
acknowledged row; there must never be two clusters. The namespace enforces the pod security level "restricted". It needs micromamba.
With SERVER_KIND=mysql the chart runs the image with MySQL.
"""
import json
import re
import secrets
import shutil
import ssl
import subprocess
import threading
import time
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from types import SimpleNamespace

import pymysql
import pytest

from rig import HERE, ROOT, Failure, images, kubernetes, ledger, observers, pages, require, s3, until, versions
from rig.kubernetes import await_pods, eventually, has_event, kill, pods, uids, upgrade
from rig.ledger import Ledger
from rig.machines import run
from rig.release import DIRECTORY as RELEASE_DIRECTORY
from rig.server_kind import IS_MYSQL, KIND

NODE = f'{HERE}/kubernetes-node'
IMAGES = images.PLACE
NODES = ('db-0', 'db-1', 'db-2')
REDO_LOG = 'innodb_redo_log_capacity' if IS_MYSQL else 'innodb_log_file_size'
# So that five nodes and Kubernetes fit on two processors.
SMALL = (f'config=innodb_buffer_pool_size=32M\n{REDO_LOG}=16M', 'env[0].name=CARILLON_JAVA_OPTS',
         'env[0].value=-XX:TieredStopAtLevel=1', 'env[1].name=MARIADB_INITDB_SKIP_TZINFO', 'env[1].value=yes')

pytestmark = [pytest.mark.release, pytest.mark.alone, pytest.mark.root, pytest.mark.isolated]


def as_options(values):
    return [f'--set={value}' for value in (*SMALL, f'server={KIND}', *values)]


def install(*values, chart=kubernetes.CHART):
    run('helm', 'install', 'db', chart, *as_options(values))


class Release:
    """The installed chart, and what its clients were told."""

    def __init__(self, tag='latest', prepare=lambda: (), deploy=install):
        """`prepare` makes what the release needs in the empty namespace, and returns more values."""
        kubernetes.uninstall()
        began = time.monotonic()
        deploy(f'image.tag={tag}', *prepare())
        await_pods(3)
        await_pods(2, component='endpoint')
        self.password = kubernetes.secret('db', 'password')
        self.acknowledged, self.groups, self.revision, self.tag = [], set(), 1, tag
        with closing(self.connect(pods()['db-0'])) as connection:
            connection.cursor().execute(ledger.TABLE)
        self.first_commit_s = time.monotonic() - began

    def connect(self, pod=None, **options):
        host = pod['status']['podIP'] if pod else kubernetes.get('services/db')['spec']['clusterIP']
        return kubernetes.connect(host, self.password, **options)

    def status(self, pod):
        with closing(self.connect(pod, read_timeout=10)) as connection, connection.cursor() as cursor:
            cursor.execute("show status like 'wsrep_cluster%'")
            return dict(cursor.fetchall())

    def watch_groups(self, ended):
        while not ended.wait(2):
            for pod in pods().values():
                with suppress(pymysql.MySQLError, KeyError):  # it has no address or no server yet
                    status = self.status(pod)
                    if status['wsrep_cluster_status'] == 'Primary':
                        self.groups.add(status['wsrep_cluster_state_uuid'])

    def judge(self):
        now = pods()
        for name, pod in now.items():
            status = self.status(pod)
            self.groups.add(status['wsrep_cluster_state_uuid'])
            require(int(status['wsrep_cluster_size']) == len(now), f'{name} is in a group of {status["wsrep_cluster_size"]}')
            with closing(self.connect(pod)) as connection:
                lost = ledger.missing(connection, self.acknowledged)
            require(not lost, f'{name} lacks {len(lost)} of {len(self.acknowledged)} acknowledged rows')
        require(len(self.groups) == 1, f'there were {len(self.groups)} clusters')

    def play(self, scenario, is_gentle):
        ended = threading.Event()
        watcher = threading.Thread(target=self.watch_groups, args=(ended,))
        watcher.start()
        try:
            with Ledger(self.connect) as client:
                client.await_commits()
                scenario(self)
                client.await_commits()
        finally:
            ended.set()
            watcher.join()
        self.acknowledged += client.acknowledged
        self.judge()
        require(not (is_gentle and client.errors), f'the client got errors: {dict(client.errors)}')
        return client.summary()


def replace(*names, lose_volumes=False, crash=True):
    before = uids(*names)
    if lose_volumes:
        run('kubectl', 'delete', 'pvc', *(f'data-{name}' for name in names), '--wait=false')
    if crash:
        kill(*names)
    run('kubectl', 'delete', 'pod', *names, '--wait=false', *(['--grace-period=1'] if crash else []))
    await_pods(3, before)


def writer(release):
    with closing(release.connect()) as connection, connection.cursor() as cursor:
        cursor.execute('select @@wsrep_node_name')
        return cursor.fetchone()[0]


def scale(_):
    before = uids() + uids(component='endpoint')
    for count in 5, 3:
        upgrade(f'replicas={count}')
        await_pods(count)
    require(uids() + uids(component='endpoint') == before, 'scaling has restarted pods')


def restart(_):
    before = uids()
    run('kubectl', 'rollout', 'restart', 'statefulset', 'db')
    await_pods(3, before)


def shown_certificate(release, pod, port):
    with closing(release.connect(pod, port=port, ssl={'check_hostname': False})) as connection:
        return connection._sock.getpeercert(binary_form=True)


def expiry(pod):
    headers = {'Authorization': f'Bearer {kubernetes.secret("db", "http-token")}'}
    return re.findall(r'(?m)^carillon_certificate_expiry.*', observers.get((pod['status']['podIP'], 9200), '/metrics', headers, 30)[1])


def renew_certificates(release):
    before, expiries = uids() + uids(component='endpoint'), {name: expiry(pod) for name, pod in pods().items()}
    release.revision += 1
    upgrade(f'tls.revision={release.revision}')
    new = ssl.PEM_cert_to_DER_cert(kubernetes.secret('db-tls', 'tls.crt'))
    for name, pod in pods().items():
        eventually(lambda: all(shown_certificate(release, pod, port) == new for port in (3306, 3307))
                   and expiry(pod) not in ([], expiries[name]), f'{name} shows the new certificate')
    for name, pod in pods('endpoint').items():
        eventually(lambda: shown_certificate(release, pod, 3307) == new, f'{name} shows the new certificate')
    require(uids() + uids(component='endpoint') == before, 'new certificates have restarted pods')


def change_image(release):
    nodes, endpoints = uids(), uids(component='endpoint')
    release.tag = 'next' if release.tag == 'latest' else 'latest'
    upgrade(f'image.tag={release.tag}')
    await_pods(3, nodes)
    await_pods(2, endpoints, 'endpoint')


def await_log(name, words):
    eventually(lambda: words in run('kubectl', 'logs', name), f'{name} logs "{words}"')


def require_refusal(words, *values):
    try:
        upgrade(*values)
    except Failure as refusal:
        require(words in str(refusal), f'the upgrade is refused without "{words}": {refusal}')
    else:
        raise Failure(f'the upgrade with {values} is not refused')


@contextmanager
def first_pod_down():
    """Its server cannot open its data, so the container restarts in vain."""
    obstacle = kubernetes.volume('db-0') / 'mysql' / ('mysql/user.frm' if IS_MYSQL else 'mysql.ibd')
    obstacle.touch()
    run('kubectl', 'delete', 'pod', 'db-0')
    yield
    obstacle.unlink()
    run('kubectl', 'delete', 'pod', 'db-0')


def roll_out_while_a_pod_is_down(release):
    before = uids()
    with first_pod_down():
        require_refusal('would restart db-2', 'options=gcs.fc_limit=98')
        upgrade('replicas=3')  # what restarts no node passes
        run('kubectl', 'rollout', 'restart', 'statefulset', 'db')
        await_log('db-2', 'cannot spare db-2')
        with Ledger(release.connect) as client:
            eventually(lambda: len(client.acknowledged) >= 300, 'the cluster commits while db-2 waits')
        require(uids('db-1', 'db-2') == before[1:], 'a node has stopped although the cluster needs it')
    await_pods(3, before)


def repair(_):
    """A wrong setting stops the rollout at its first pod. A lower pod gets its repair out of turn."""
    before = uids()
    upgrade('options=carillon.min_voters=none')
    eventually(lambda: has_event('db-2', 'Back-off'), 'db-2 fails')
    upgrade('options=')
    await_pods(3, before[2:])
    before = uids()
    with first_pod_down():
        upgrade('updateStrategy=OnDelete', 'options=gcs.fc_limit=99')
    await_pods(3)
    require(uids()[1:] == before[1:], 'OnDelete has restarted pods')
    upgrade('updateStrategy=RollingUpdate')
    await_pods(3, before)


def stop_all(*command):
    began = time.monotonic()
    run(*command)
    eventually(lambda: not pods(), 'all pods are gone')
    require(time.monotonic() - began < 120, 'nodes have waited for each other although all of them stop')


def require_empty_pod_waits():
    require(int(kubernetes.get('configmaps/db')['data']['expect']) >= 3, 'the count for founding has fallen')
    eventually(lambda: has_event('db-0', 'carillon.expect'), 'the empty pod says that it waits for more nodes')


def down_to_one_empty_pod(_):
    stop_all('kubectl', 'scale', 'statefulset', 'db', '--replicas=0')
    run('kubectl', 'delete', 'pvc', 'data-db-0')
    upgrade('replicas=1')
    require_empty_pod_waits()
    upgrade('replicas=3')
    await_pods(3)


def reinstall_with_one_empty_pod(release):
    stop_all('helm', 'uninstall', 'db')
    run('kubectl', 'delete', 'pvc', 'data-db-0')
    install('replicas=1')
    require_empty_pod_waits()
    upgrade('replicas=3')
    await_pods(3)
    release.judge()
    return 'the empty pod waited for the kept volumes'


def begin_second_cluster(release):
    """The count falls as under helm template, so only the nodes themselves protect their data."""
    scale_to_nothing()  # db-0 stays one of the last two voters, so the others cannot continue by themselves
    run('kubectl', 'delete', 'pvc', 'data-db-0')
    run('kubectl', 'patch', 'configmap', 'db', '--patch={"data": {"expect": "1", "replicas": "1"}}')
    run('kubectl', 'scale', 'statefulset', 'db', '--replicas=1')
    await_pods(1)
    await_pods(2, component='endpoint')
    upgrade('replicas=3')
    eventually(lambda: has_event('db-0', 'discard-data'), 'the pod of the second cluster names the way out')
    require_no_restart_for(90)
    require(not discards_data('db-0'), 'db-0 has given its data up for a cluster that is not primary')
    run('kubectl', 'exec', 'db-1', '--', 'carillon', 'bootstrap', '--force')
    eventually(lambda: discards_data('db-0'), 'db-0 sees that the first cluster is primary')
    await_pods(3)
    return release.play(lambda _: None, False)


def discards_data(name):
    done = subprocess.run(['kubectl', 'exec', name, '--', 'carillon', 'discard-data'], capture_output=True, text=True, check=False)
    require(done.returncode == 0 or 'is not primary' in done.stderr, f'carillon discard-data has failed on {name}: {done.stderr}')
    return done.returncode == 0


def require_no_restart_for(seconds):
    def has_restarted():
        return any(box['restartCount'] for pod in pods().values() for box in pod['status'].get('containerStatuses', []))
    end = time.monotonic() + seconds
    eventually(lambda: has_restarted() or time.monotonic() > end, f'{seconds} s have passed')
    require(not has_restarted(), 'a pod that waits was restarted')


def begin_from(name, *values):
    """As the page has it. Afterwards that pod loses its volume, and must not begin another cluster."""
    install(*values)
    eventually(lambda: all(has_event(node, 'waits') for node in NODES), 'all pods wait')
    eventually(lambda: has_event(name, 'carillon bootstrap --force'), 'the pod with the data names the command')
    run('kubectl', 'exec', name, '--', 'carillon', 'bootstrap', '--force')
    await_pods(3)
    replace(name, lose_volumes=True)


def count_rows(table):
    return {int(run('kubectl', 'exec', name, '--', KIND, '-Ne', f'SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM {table}'))
            for name in pods()}


def begin_from_plain_volume():
    """The data is at the volume's root, as the server's own image leaves it."""
    kubernetes.uninstall()
    (kubernetes.claim('db-0') / 'lost+found').mkdir(0o700)
    statements = 'CREATE DATABASE shop;\nCREATE TABLE shop.t (id INT PRIMARY KEY);\nINSERT INTO shop.t VALUES (1), (2);'
    installer = ('mysqld --no-defaults --initialize-insecure --init-file' if IS_MYSQL
                 else 'mariadb-install-db --no-defaults --auth-root-authentication-method=normal --skip-test-db --extra-file')
    kubernetes.create('Pod', 'plain', {
        'restartPolicy': 'Never', 'securityContext': {'runAsNonRoot': True, 'fsGroup': 999, 'seccompProfile': {'type': 'RuntimeDefault'}},
        'volumes': [{'name': 'data', 'persistentVolumeClaim': {'claimName': 'data-db-0'}}],
        'containers': [{'name': 'plain', 'image': 'carillon-mysql' if IS_MYSQL else 'carillon', 'imagePullPolicy': 'Never',
                        'command': ['sh', '-c', f'echo "$0" >/tmp/sql && {installer}=/tmp/sql --datadir=/var/lib/mysql', statements],
                        'securityContext': {'allowPrivilegeEscalation': False, 'capabilities': {'drop': ['ALL']}},
                        'volumeMounts': [{'name': 'data', 'mountPath': '/var/lib/mysql'}]}]})
    run('kubectl', 'wait', 'pod', 'plain', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=5m')
    run('kubectl', 'delete', 'pod', 'plain')
    (kubernetes.claim('db-1') / 'lost+found').mkdir(0o700)
    begin_from('db-0', 'storage.subPath=')
    require(count_rows('shop.t') == {2}, 'a node lacks the rows of the volume')
    require_refusal('storage.subPath cannot change', 'storage.subPath=mysql')
    return 'all nodes have its rows'


def begin_from_member_volume(_):
    """Only the volume of a last voter, under its own name, begins a new release without the operator."""
    rows, kept = count_rows('app.ledger'), Path.home() / 'volumes'
    scale_to_nothing()
    kept.mkdir()
    for name in 'db-1', 'db-2':
        run('cp', '-aT', str(kubernetes.volume(name)), str(kept / name))
    for origin, name, waits in ('db-1', 'db-0', True), ('db-2', 'db-2', True), ('db-1', 'db-1', False):
        kubernetes.uninstall()
        run('cp', '-aT', str(kept / origin), str(kubernetes.claim(name)))
        if waits:
            begin_from(name)
        else:
            install()
            await_pods(3)
        require(count_rows('app.ledger') == rows, f'a node lacks the rows of the volume of {name}')
    shutil.rmtree(kept)
    return 'all nodes have its rows'


def one_node():
    """A release begins with one node. It also comes back to one, which takes writes after a restart."""
    kubernetes.uninstall()
    install('replicas=1')
    await_pods(1)
    upgrade('replicas=3')
    await_pods(3)
    for name in NODES:
        run('kubectl', 'exec', name, '--', 'carillon', 'set', 'carillon.min_voters=1')
    upgrade('replicas=1')
    await_pods(1)
    stop_all('kubectl', 'scale', 'statefulset', 'db', '--replicas=0')
    upgrade('replicas=1')
    await_pods(1)
    run('kubectl', 'exec', 'db-0', '--', KIND, '-e', 'CREATE DATABASE shop')
    return 'it takes writes'


def restorable_branches():
    done = subprocess.run(['kubectl', 'exec', 'db-1', '--', 'carillon', 'backup', 'list', '--json'], capture_output=True, check=False)
    return sum(bool(timeline['spans']) for timeline in json.loads(done.stdout)['timelines']) if done.returncode == 0 else 0


def require_hidden(*words):
    shown = run('kubectl', 'logs', '--tail=-1', '-l', 'app.kubernetes.io/name=carillon') + run('ps', 'axeww') + json.dumps(pods())
    require(not any(word in shown for word in words), 'a key of the backup is in a log, a process or the description of a pod')


def restore_slowly(*values):
    """The restore pauses for longer than the liveness probe waits, and then the founder is killed."""
    install(*values)
    eventually(lambda: 'volumeName' in kubernetes.get('persistentvolumeclaims/data-db-0').get('spec', {}), 'db-0 has a volume')
    until((kubernetes.volume('db-0') / 'mysql/carillon.restoring/data/ibdata1').exists, 'the base arrives', kubernetes.PATIENCE_S, 0.05)
    run('kill', '-STOP', run('pgrep', '--oldest', '--full', 'CliMain restore'))
    eventually(lambda: has_event('db-0', "restores the cluster's data"), 'the founder says that it restores')
    require_no_restart_for(70)
    require(not any(map(kubernetes.is_ready, pods().values())), 'a pod is ready without the restored data')
    kill('db-0')
    await_pods(3)
    await_pods(2, component='endpoint')


def lose_everything():
    """All pods crash under load. The release goes with its volumes and passwords, and only the bucket and its Secret remain."""
    place, key = f's3://{s3.BUCKET}/db', Path.home() / 'key'
    key.write_text(secrets.token_hex(32), encoding='ascii')
    with s3.running_store(Path.home() / secrets.token_hex(4), host=kubernetes.API[0]) as store:
        def with_backup():
            run('kubectl', 'create', 'secret', 'generic', 'db-backup', f'--from-file={key}', f'--from-file={store.s3_file()}')
            return f'backup.place={place}', 'backup.existingSecret=db-backup'
        release = Release(prepare=with_backup)
        with Ledger(release.connect) as client:
            eventually(lambda: restorable_branches() == 1, 'the cluster has a base')
            count = len(client.acknowledged)
            eventually(lambda: len(client.acknowledged) >= count + 400, 'the client commits for 20 s or more after the base')
            store.set_fault(s3.Fault.FAIL)  # containers that restart must archive nothing more
            lost_ns, before = time.time_ns(), list(client.acknowledged)
            kill(*NODES)
        kubernetes.uninstall()
        store.set_fault(s3.Fault.NONE)
        restore_slowly(*with_backup(), f'restoreFrom.place={place}')
        # A row's key is the time just before its commit. The accounts still have the passwords of the lost Secret.
        release.acknowledged = [row for row in before if row < lost_ns - 10 * 10 ** 9]
        release.judge()
        with closing(release.connect()) as connection:
            lost_s = (lost_ns - min(ledger.missing(connection, before), default=lost_ns)) / 10 ** 9
        said = f'all {len(release.acknowledged)} commits older than 10 s are back, and the last {lost_s:.1f} s are lost'
        run('kubectl', 'exec', 'db-0', '--', 'carillon', 'run', 'passwords')
        release.password = kubernetes.secret('db', 'password')
        eventually(lambda: restorable_branches() == 2, 'the restored cluster has a base of its own')
        require_hidden(key.read_text(encoding='ascii'), s3.SECRET_KEY)
        release.play(lambda _: replace('db-0', lose_volumes=True), False)
        require('restores its data' not in run('kubectl', 'logs', 'db-0'), 'a pod that has lost its volume restores the backup again')
        kubernetes.uninstall()
    return said


def scale_to_nothing():
    """The pods stop one after the other, so db-0 and db-1 are the last voters."""
    for count in 2, 1, 0:
        run('kubectl', 'scale', 'statefulset', 'db', f'--replicas={count}')
        if count == 1:
            await_log('db-1', 'cannot spare db-1')
            run('kubectl', 'exec', 'db-1', '--', 'kill', '1')
        eventually(lambda: len(pods()) == count, f'{count} pods are left')


def lose_last_volume(_):
    scale_to_nothing()
    run('kubectl', 'delete', 'pvc', 'data-db-0')
    run('kubectl', 'scale', 'statefulset', 'db', '--replicas=3')
    await_pods(3)


def lose_last_voters(release):
    """Rows would be lost, so this ends the release."""
    scale_to_nothing()
    run('kubectl', 'delete', 'pvc', 'data-db-0', 'data-db-1')
    run('kubectl', 'scale', 'statefulset', 'db', '--replicas=3')
    eventually(lambda: all(has_event(name, 'are back without their logs') for name in NODES), 'the events of all pods say why they wait')
    require_no_restart_for(60)  # longer than carillon.outage_wait and pc.wait_prim_timeout
    require(not any(map(kubernetes.is_ready, pods().values())), 'a pod is ready although rows are lost')
    run('kubectl', 'exec', 'db-2', '--', 'carillon', 'bootstrap', '--force')
    await_pods(3)
    return 'the pods stayed unready and said why, until the operator gave the rows up'


def kept_objects():
    """A claim's or a service's uid changes if it is made anew."""
    kept = {f'{kind}/{each["metadata"]["name"]}': each['metadata']['uid'] for kind in ('persistentvolumeclaims', 'services')
            for each in kubernetes.get(kind)['items']}
    return kept | {name: kubernetes.get(f'secrets/{name}')['data'] for name in ('db', 'db-ca', 'db-tls')}


def upgrade_from_release():
    """Chart and image of the last release become the present ones."""
    release = Release('released', deploy=lambda *values: install(*values, chart=f'{versions.released()}/packaging/kubernetes/carillon'))
    before = kept_objects()
    said = release.play(change_image, False)
    require(kept_objects() == before, 'the upgrade has replaced a volume, a service or a Secret')
    require(not kubernetes.get('secrets/db-tls').get('immutable'), 'the certificate could not be renewed')
    require_refusal('keep fullnameOverride=db', 'fullnameOverride=other')
    return said


def apply_rendered():
    """As under Argo CD, and with a user id such as OpenShift assigns. Nothing enforces the network policy here."""
    manifest = Path.home() / 'rendered.yaml'

    def sync(*values):
        options = as_options(('userId=1000650000', 'networkPolicy.enabled=true', *values))
        manifest.write_text(run('helm', 'template', 'db', kubernetes.CHART, '--no-hooks', *options), encoding='utf-8')
        return subprocess.run(['kubectl', 'apply', '-f', manifest], capture_output=True, text=True, check=False).stderr
    try:
        release = Release(deploy=sync)
        before, refusals = kept_objects(), sync('image.tag=latest')
        require(refusals.count('field is immutable') == 3 and kept_objects() == before, f'a Secret was replaced: {refusals}')
        return release.play(lambda _: replace('db-1', lose_volumes=True), False)
    finally:
        run('kubectl', 'delete', '--ignore-not-found', '-f', str(manifest))


def run_page():
    kubernetes.uninstall()
    text, place = pages.text_of('kubernetes.md'), Path.home() / 'page'
    text = pages.text_of('kubernetes.md', 'With MySQL') if IS_MYSQL else text.partition('\n## With MySQL\n')[0]
    place.mkdir(exist_ok=True)
    (place / 'packaging').unlink(missing_ok=True)
    (place / 'packaging').symlink_to(f'{ROOT}/packaging')
    (place / 'shop.yaml').write_text(''.join(pages.fenced(text, 'yaml')), encoding='utf-8')
    pages.run_blocks(text, place)
    return 'its commands succeed'


# Each with whether the client must get no error.
PLAYED = {
    'delete-pod': (lambda release: replace(writer(release), crash=False), True),
    'kill-all': (lambda _: replace(*NODES), False),
    'lose-volume': (lambda _: replace('db-2', lose_volumes=True), False),
    'lose-volume-0': (lambda _: replace('db-0', lose_volumes=True), False),
    'scale': (scale, True),
    'restart': (restart, True),
    'certificates': (renew_certificates, True),
    'image': (change_image, False),
    'rollout': (roll_out_while_a_pod_is_down, True),
    'repair': (repair, True),
    'one-empty-pod': (down_to_one_empty_pod, False),
    'lose-last-volume': (lose_last_volume, False),
}
# These get a release that has rows and no client, and end it.
ENDING = {'lose-last-voters': lose_last_voters, 'reinstall': reinstall_with_one_empty_pod, 'second-cluster': begin_second_cluster,
          'member-volume': begin_from_member_volume}
WITH_OWN_RELEASE = {'plain-volume': begin_from_plain_volume, 'one-node': one_node, 'restore': lose_everything, 'page': run_page,
                    'rendered': apply_rendered, 'from-release': upgrade_from_release}


@pytest.fixture(scope='module')
def isolating(request):
    """The tests run in the namespaces of Kubernetes. This fixture runs outside of them, and brings what the chosen tests need."""
    chosen = {item.name for item in request.session.items if item.path == request.path}
    subprocess.run([NODE, 'install'], check=True)
    if 'test_with_own_release[restore]' in chosen:
        s3.program()  # Kubernetes has no link to the outside
    IMAGES.mkdir(exist_ok=True)
    image, name = images.of_server(KIND), 'carillon-mysql' if IS_MYSQL else 'carillon'
    archives = [images.pause(IMAGES / 'pause.tar'), image,
                *(images.derived(image, IMAGES / f'{tag}.tar', f'{name}:{tag}') for tag in ('latest', 'next'))]
    if 'test_with_own_release[from-release]' in chosen:
        archives.append(IMAGES / f'{name}-{versions.RELEASED}.tar')
        if not archives[-1].exists():
            run(f'{versions.released()}/packaging/container/build-image', f'--server={KIND}', f'--tag={name}:released',
                f'--output={archives[-1]}')
    if 'test_next_series' in chosen:
        archives.append(images.derived(images.built(IMAGES / 'debian12.tar', '--debian=12'), IMAGES / 'series.tar', 'carillon:debian12'))
    subprocess.run([NODE, 'up', *archives], check=True)
    yield NODE, 'run', 'env', f'SERVER_KIND={KIND}', f'CARILLON_RELEASE={RELEASE_DIRECTORY}'
    subprocess.run([NODE, 'down'], check=True)


@pytest.fixture(name='last', scope='module')
def last_test():
    """Its `release` is the one that the last test has left for the next, if any."""
    return SimpleNamespace(release=None)


@pytest.fixture(name='left', autouse=True)
def release_of_the_last_test(request, last):
    """A test leaves a release only as its last step, so no test gets that of one which has failed."""
    left, last.release, failed_before = last.release, None, request.session.testsfailed
    yield left
    if request.session.testsfailed > failed_before:
        logs = Path.home() / f'{request.node.name}.log'
        logs.write_text(subprocess.run('kubectl get pods -o wide; kubectl get events; kubectl logs --prefix --tail=2000 '
                                       '-l app.kubernetes.io/name=carillon', shell=True, check=False, text=True,
                                       stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout, encoding='utf-8')
        print(f'The events and logs are in {logs}')


def test_first_start(last):
    release = Release()
    release.judge()
    print(f'first commit after {release.first_commit_s:.0f} s')
    last.release = release


@pytest.mark.parametrize('name', PLAYED)
def test_with_a_client(name, left, last):
    release = left or Release()
    print(release.play(*PLAYED[name]))
    last.release = release


@pytest.mark.mariadb  # Debian has only one series of MySQL
def test_next_series(last):
    release = Release('debian12')
    print(release.play(change_image, False))
    last.release = release


@pytest.mark.parametrize('name', ENDING)
def test_that_ends_the_release(name, left):
    release = left or Release()
    release.play(lambda _: None, False)
    print(ENDING[name](release))


@pytest.mark.parametrize('name', WITH_OWN_RELEASE)
def test_with_own_release(name):
    print(WITH_OWN_RELEASE[name]())
