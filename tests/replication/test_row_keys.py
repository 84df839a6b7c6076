# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Which transactions of two MariaDB nodes conflict: all that must, and no others. KEY_SEEDS=FIRST-LAST chooses the long test's seeds."""
import os

import pytest

from consistency.choices import Choices
from replication.key_judge import Judge
from replication.key_scenes import any_scene

pytestmark = pytest.mark.servers(NODES='2', OPTS='gcs.fc_limit=1000')

FIRST_SEED, LAST_SEED = map(int, os.environ.get('KEY_SEEDS', '2-40').split('-'))


def scenes_of(seed, count, make=any_scene):
    choices = Choices(seed, 'mariadb')
    return [make(choices, f't{number}') for number in range(count)]


def play_all_ways(judge, rounds):
    for _ in range(rounds):
        for _ in range(4):
            judge.play()
        judge.play(is_race=False)
        judge.play(is_streaming=True)
    print(dict(judge.counts))
    assert min(judge.counts['conflicts'], judge.counts['commits']) > len(judge.scenes) * rounds


def test_generated_pairs_end_as_on_one_server(shared_cluster, shared_lone_server):
    with Judge(shared_cluster, shared_lone_server, scenes_of(1, 30)) as judge:
        play_all_ways(judge, 1)


@pytest.mark.long
@pytest.mark.parametrize('seed', range(FIRST_SEED, LAST_SEED + 1))
def test_further_seeds(shared_cluster, shared_lone_server, seed):
    with Judge(shared_cluster, shared_lone_server, scenes_of(seed, 60)) as judge:
        play_all_ways(judge, 3)
