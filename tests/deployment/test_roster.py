# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Nodes with a roster, as ./quickstart makes them. test_setup.py has the commands that need systemd."""
import json
import subprocess
from pathlib import Path

import pytest

from rig import ROOT, Cluster, until
from rig.clusters import running_cluster
from rig.host import give_to_server, worker_port

BASE = str(worker_port(20500))


def carillon(*arguments):
    return subprocess.check_output([f'{ROOT}/dist/bin/carillon', *arguments], text=True)


@pytest.mark.full
def test_keys_are_rotated_and_a_removed_node_hears_why(place):
    homes = {node: Path(place, f'n{node}') for node in (1, 2, 3)}
    for home in homes.values():
        home.mkdir()
        give_to_server(home)
    ports = Cluster('carillon', RIG=f'{place}/rig', BASE=BASE)
    carillon('recipe', 'roster', 'rig', *(f'{ports.port(node)}={home}' for node, home in homes.items()))
    options = {f'OPTS{node}': f'carillon.trust={home}/trust' for node, home in homes.items()}
    with running_cluster(place, BASE=BASE, POOL='32M', **options) as cluster:
        def on_first(*command):
            return json.loads(carillon(*command, '--json', '--dir', Path(cluster.socket(1)).with_name('data.carillon')))

        def second_accepts(certificate):
            return subprocess.run(['openssl', 'verify', '-x509_strict', '-CAfile', homes[2] / 'trust/nodes.pem'], input=certificate,
                                  capture_output=True, check=False).returncode == 0
        former = (homes[3] / 'trust/link.pem').read_bytes()
        assert on_first('rotate')['members'] == ['n1', 'n2', 'n3']
        latest = (homes[3] / 'trust/link.pem').read_bytes()
        assert second_accepts(latest) and not second_accepts(former)
        assert on_first('remove', 'n3')['failuresSurvived'] == 0
        assert not second_accepts(latest)
        cluster.sql(2, 'CREATE DATABASE without_n3')
        until(lambda: 'n3 was removed from the cluster' in Path(cluster.socket(3)).with_name('err.log').read_text(), 'n3 says why')
