# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clusters that run for the length of a `with` block. `settings` are the variables of rig.launcher and rig.mariadb."""
from collections.abc import Iterator
from contextlib import contextmanager

from rig import Cluster, mysql
from rig.external import External
from rig.mysql_services import mysql_services
from rig.server_kind import IS_MYSQL

# A provider option for nodes that must not drop each other when another job keeps the machine busy.
PATIENT_RING = 'carillon.ring.holder_timeout=PT5S'
# For measurements: docs/performance.md has its figures without forced commits, and with the snapshots that Galera takes by default.
MEASURED = {'FLUSH': '0', 'SST': 'rsync'}


@contextmanager
def running_cluster(place: str, **settings: str) -> Iterator[Cluster]:
    """New nodes in `place`, all synced. Each server starts its own sidecar."""
    cluster = Cluster('carillon', **{'RIG': f'{place}/rig', **settings})
    cluster.wipe()
    with cluster.running():
        yield cluster


@contextmanager
def cluster_of_services(place: str, **settings: str) -> Iterator[Cluster]:
    """Three new nodes in `place`, all synced, whose sidecars outlive their servers, as with systemd."""
    with services(place, None, **settings) as external:
        yield external.cluster


@contextmanager
def services(place: str, in_mysql: mysql.Settings | None = None, **settings: str) -> Iterator[External]:
    """The nodes of `cluster_of_services`, for a test that also kills their sidecars. MySQL gets `in_mysql` instead of EXTRA."""
    if IS_MYSQL:
        lines = {'max_connections': 1000, 'wsrep_provider_options': settings.get('OPTS', ''), **(in_mysql or {})}
        with mysql_services(place, lines, int(settings.get('BASE', mysql.BASE)), settings.get('ADDRESSES', '')) as nodes:
            yield nodes
        return
    ports = {'BASE': settings.pop('BASE')} if 'BASE' in settings else {}
    former = Cluster('carillon', RIG=f'{place}/services', **ports)
    former.wipe()
    external = External(former)
    external.cluster.settings.update(settings)
    try:
        external.up()
        yield external
    finally:
        external.close()
