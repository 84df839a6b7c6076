# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clusters that run for the length of a `with` block. `settings` are the environment variables of tests/rig/cluster."""
from collections.abc import Iterator
from contextlib import contextmanager

from rig import Cluster
from rig.external import External


@contextmanager
def running_cluster(place: str, **settings: str) -> Iterator[Cluster]:
    """New nodes in `place`, all synced. Each server starts its own sidecar."""
    cluster = Cluster('carillon', **{'RIG': f'{place}/rig', **settings})
    cluster.do('wipe')
    try:
        cluster.up()
        yield cluster
    finally:
        cluster.do('thaw', check=False, quiet=True)
        cluster.do('down', check=False)


@contextmanager
def cluster_of_services(place: str, **settings: str) -> Iterator[Cluster]:
    """Three new nodes in `place`, all synced, whose sidecars outlive their servers, as with systemd."""
    with services(place, **settings) as external:
        yield external.cluster


@contextmanager
def services(place: str, **settings: str) -> Iterator[External]:
    """The nodes of `cluster_of_services`, for a test that also kills and starts their sidecars."""
    ports = {'BASE': settings.pop('BASE')} if 'BASE' in settings else {}
    former = Cluster('carillon', RIG=f'{place}/services', **ports)
    former.do('wipe')
    external = External(former)
    external.cluster.settings.update(settings)
    try:
        external.up()
        yield external
    finally:
        external.cluster.do('thaw', check=False, quiet=True)
        external.close()
