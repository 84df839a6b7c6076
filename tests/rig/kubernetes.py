# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The chart's release `db` on the Kubernetes of kubernetes-node, for programs that its command `run` has started."""
import base64
import http.client
import json
import os
import signal
import ssl
from collections.abc import Callable, Collection
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import pymysql

from rig import release, until
from rig.machines import run

API = ('10.88.0.1', 6443)
CHART = str(release.chart())
PATIENCE_S = 600
Pod = dict[str, Any]


def get(path: str) -> dict[str, Any]:
    """Asks the API directly, since a kubectl for each question would take much of the machine's time."""
    state = Path.home()
    with closing(http.client.HTTPSConnection(*API, context=ssl.create_default_context(cafile=state / 'cert.pem'))) as api:
        api.request('GET', f'/api/v1/namespaces/default/{path}',
                    headers={'Authorization': 'Bearer ' + (state / 'token').read_text(encoding='ascii').strip()})
        return json.load(api.getresponse())


def secret(name: str, key: str) -> str:
    return base64.b64decode(get(f'secrets/{name}')['data'][key]).decode()


def pods(component: str = 'node') -> dict[str, Pod]:
    return {pod['metadata']['name']: pod for pod in get(f'pods?labelSelector=app.kubernetes.io/component={component}')['items']}


def uids(*names: str, component: str = 'node') -> list[str]:
    """Of the named pods, or of all."""
    return [pod['metadata']['uid'] for name, pod in pods(component).items() if name in names or not names]


def is_ready(pod: Pod) -> bool:
    return 'deletionTimestamp' not in pod['metadata'] and any(
        condition['type'] == 'Ready' and condition['status'] == 'True' for condition in pod['status'].get('conditions', []))


def eventually(condition: Callable[[], object], what: str) -> None:
    until(condition, what, PATIENCE_S, 1)


def await_pods(count: int, replaced: Collection[str] = (), component: str = 'node') -> None:
    """Waits until there are so many pods, all ready, and none with a uid of `replaced`."""
    def is_settled() -> bool:
        now = pods(component).values()
        return len(now) == count and all(is_ready(pod) and pod['metadata']['uid'] not in replaced for pod in now)
    eventually(is_settled, f'{count} {component}s are ready')


def kill(*names: str) -> None:
    """Kills all processes in the containers of these pods at once, as a crash of their machines would. Page caches stay."""
    marks, found = uids(*names), []
    for process in Path('/proc').glob('[0-9]*'):
        with suppress(FileNotFoundError, ProcessLookupError):  # it has exited
            if any(mark in (process / 'cgroup').read_text() for mark in marks) and (process / 'comm').read_text() != 'pause\n':
                found.append(int(process.name))
    for number in signal.SIGSTOP, signal.SIGKILL:
        for pid in found:
            with suppress(ProcessLookupError):
                os.kill(pid, number)


def has_event(name: str, words: str) -> bool:
    """Of the pod that has this name now."""
    return any(words in event['message'] for uid in uids(name) for event in get(f'events?fieldSelector=involvedObject.uid={uid}')['items'])


def create(kind: str, name: str, spec: dict[str, Any]) -> None:
    file = Path.home() / 'object.json'
    file.write_text(json.dumps({'apiVersion': 'v1', 'kind': kind, 'metadata': {'name': name}, 'spec': spec}), encoding='utf-8')
    run('kubectl', 'create', '-f', str(file))


def claim(name: str) -> Path:
    """Makes the claim of this pod, and gives the folder of its volume."""
    create('PersistentVolumeClaim', f'data-{name}', {'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '10Gi'}}})
    eventually(lambda: 'volumeName' in get(f'persistentvolumeclaims/data-{name}')['spec'], 'the claim is bound')
    return volume(name)


def volume(name: str) -> Path:
    return Path('/var/lib/volumes', get(f'persistentvolumeclaims/data-{name}')['spec']['volumeName'])


def upgrade(*values: str) -> None:
    """Helm must be forced to take back a field that kubectl has set."""
    run('helm', 'upgrade', 'db', CHART, '--reuse-values', '--force-conflicts', *(f'--set={value}' for value in values))


def uninstall() -> None:
    """Removes the release with all that it keeps."""
    run('helm', 'uninstall', 'db', '--ignore-not-found', '--no-hooks')
    run('kubectl', 'delete', 'pod', '--all', '--grace-period=1')
    run('kubectl', 'delete', 'job,pvc,secret', '--all')


def connect(host: str, password: str, port: int = 3306, **options: object) -> pymysql.Connection:
    return pymysql.connect(**{'host': host, 'port': port, 'user': 'app', 'password': password, 'database': 'app', 'autocommit': True,
                              'connect_timeout': 5, 'read_timeout': 120, **options})
