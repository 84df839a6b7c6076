# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Which transactions of two MariaDB nodes conflict: all that must, and no others."""
import pytest

from consistency.choices import Choices
from consistency.key_scenes import Scene, any_scene, plain_chain
from replication.key_judge import DATABASE, Judge, Pair
from rig import Cluster, versions
from rig.mysql_clients import DEADLOCK, run
from tiers import SEED

pytestmark = pytest.mark.servers(NODES='2', OPTS='gcs.fc_limit=1000')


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


@pytest.mark.soak
@pytest.mark.parametrize('seed', range(SEED, SEED + 5))
def test_further_seeds(shared_cluster, shared_lone_server, seed):
    with Judge(shared_cluster, shared_lone_server, scenes_of(seed, 60)) as judge:
        play_all_ways(judge, 3)


@pytest.mark.full
def test_compressed_rows_have_their_keys(shared_cluster, shared_lone_server):
    for node in shared_cluster.nodes:
        shared_cluster.sql(node, 'set global log_bin_compress = ON, global log_bin_compress_min_len = 10')
    try:
        with Judge(shared_cluster, shared_lone_server, scenes_of(1, 30)) as judge:
            play_all_ways(judge, 1)
    finally:
        for node in shared_cluster.nodes:
            shared_cluster.sql(node, 'set global log_bin_compress = OFF')


def error_of_race(cluster, server, definitions, first, second, later=(), early=1, late=2):
    """`later` is DDL that comes after both nodes have described the tables."""
    scene = Scene(Choices(1, 'mariadb'), definitions=list(definitions))
    with Judge(cluster, server, [scene], early, late) as judge:
        for statement in later:
            for node in cluster.nodes:
                cluster.drained(node)
                cluster.sql(node, 'update parent set n = n + 1', 'update child set n = n + 1', database=DATABASE)
            cluster.drained(1)
            cluster.sql(1, statement, database=DATABASE)
        cluster.drained(late)
        run(judge.clients[0], 'set wsrep_sync_wait = 0')
        error = judge.race([Pair(scene, first, second, is_independent=False)])[0].error
    cluster.require_equal(DATABASE)
    return error


PARENT = ('create table parent (id varchar(9) primary key, n int default 0)', "insert into parent (id) values ('a'), ('b')")
KEYLESS = ('create table child (up varchar(9), n int default 0, foreign key (up) references parent (id) on delete cascade)',
           "insert into child (up) values ('a'), ('b')")
GRANDCHILD = ('create table top (id int primary key)', 'insert into top values (1), (2), (3)',
              'create table middle (id {0} primary key, up int, foreign key (up) references top (id) on delete cascade)',
              'insert into middle values ({1}, 1), ({2}, 2)',
              'create table bottom (id {0} primary key, up {0}, n int, foreign key (up) references middle (id) on delete cascade)',
              'insert into bottom values ({1}, {1}, 0), ({2}, {2}, 0)')
IDENTITIES = {'int': ('1', '2'), 'char(3) character set utf8mb4': ("'a'", "'b'"), 'varchar(3)': ("'a'", "'b'"),
              'uuid': ("'00000000-0000-1000-8000-000000000001'", "'00000000-0000-1000-8000-000000000002'")}


@pytest.mark.full
@pytest.mark.parametrize('kind', IDENTITIES)
@pytest.mark.parametrize('write', ['update bottom set n = 1 where id = {}', 'delete from middle where id = {}'])
def test_deep_cascade_conflicts_only_with_the_rows_that_it_reaches(shared_cluster, shared_lone_server, kind, write):
    definitions = [each.format(kind, *IDENTITIES[kind]) for each in GRANDCHILD]
    errors = [error_of_race(shared_cluster, shared_lone_server, definitions, 'delete from top where id = 1', write.format(row))
              for row in IDENTITIES[kind]]
    assert errors == [DEADLOCK, 0]


@pytest.mark.full
@pytest.mark.parametrize('definitions, first, second', [
    ([each.format('char(3) character set utf8mb4', "'ä'", "'b'") for each in GRANDCHILD], 'delete from top where id = 1',
     "update bottom set n = 1 where id = 'ä'"),
    ([*PARENT, "insert into parent (id) values ('cd')", KEYLESS[0].replace('delete cascade', 'update cascade, unique (up(1))'),
      "insert into child (up) values ('a')"], "update parent set id = 'ce' where id = 'a'", "insert into child (up) values ('cd')"),
    ([*PARENT, 'create table other (id char(3) primary key)', "insert into other values ('a'), ('c')",
      'create table child (id int primary key, up varchar(9), foreign key (up) references parent (id) on update cascade, '
      'foreign key (up) references other (id))', "insert into child values (1, 'a')"],
     "update parent set id = 'c' where id = 'a'", "delete from other where id = 'c'"),
], ids=['text beyond ASCII', 'new unique value', 'second parent'])
def test_rows_that_no_key_names_conflict_in_both_orders(shared_cluster, shared_lone_server, definitions, first, second):
    assert error_of_race(shared_cluster, shared_lone_server, definitions, first, second) == DEADLOCK
    assert error_of_race(shared_cluster, shared_lone_server, definitions, second, first) == DEADLOCK


@pytest.mark.full
@pytest.mark.parametrize('write', ['delete from t where id = {}', 'update t set n = 6 where id = {}'])
@pytest.mark.servers(OPTS='carillon.protocol=6')  # so that keys decide, and no probe of the whole table
def test_rows_without_a_primary_key_conflict_if_they_are_equal(cluster, shared_lone_server, write):
    definitions = ['create table t (id int, n int, c char(4), place geometry, twice int as (2 * id) virtual)',
                   "insert into t (id, c, place) select seq, 'a', point(1, 2) from seq_1_to_4"]
    errors = [error_of_race(cluster, shared_lone_server, definitions, 'update t set place = null where id = 2', write.format(row))
              for row in (2, 3)]
    assert errors == [DEADLOCK, 0]


@pytest.mark.full
def test_new_foreign_key_is_known_at_once(shared_cluster, shared_lone_server):
    definitions = [*PARENT, 'create table child (up varchar(9), n int default 0)', KEYLESS[1]]
    assert error_of_race(shared_cluster, shared_lone_server, definitions, "delete from parent where id = 'a'",
                          "update child set n = 9 where up = 'a'",
                          ['alter table child add foreign key (up) references parent (id) on delete cascade']) == DEADLOCK


@pytest.mark.full
def test_rows_that_cannot_be_read_take_their_table(shared_cluster, shared_lone_server):
    for node in shared_cluster.nodes:
        shared_cluster.sql(node, 'set global mysql56_temporal_format = OFF')
    try:
        assert error_of_race(shared_cluster, shared_lone_server, ['create table old (id int primary key, at time(6), a varchar(9) unique)'],
                              "insert into old values (1, '1:02:03.4', 'a')", "insert into old values (2, null, 'a ')") == DEADLOCK
    finally:
        for node in shared_cluster.nodes:
            shared_cluster.sql(node, 'set global mysql56_temporal_format = ON')


@pytest.mark.full
@pytest.mark.servers(EXTRA2='--innodb-sys-foreign-cols=OFF')
def test_node_that_cannot_read_the_foreign_keys_says_so_and_misses_no_conflict(cluster, shared_lone_server):
    for early, late in ((1, 2), (2, 1)):
        scenes = scenes_of(late, 30)
        for scene in scenes:
            scene.is_exact = False
        with Judge(cluster, shared_lone_server, scenes, early, late) as judge:
            for _ in range(3):
                judge.play()
        # Each judge begins without foreign keys, and then the node needs none of their columns.
        assert 1 <= cluster.log_since(2, 0).count('The foreign keys cannot be read') <= early


@pytest.mark.long
@pytest.mark.servers(NODES='3')
def test_conflicts_are_found_beside_the_released_version(cluster, shared_lone_server):
    provider = f'{versions.released()}/dist/lib/libcarillon.so'
    cluster.stop(2)
    Cluster(provider, **{**cluster.settings, 'PROVIDER': provider}).start(2)
    cluster.await_healthy()
    assert cluster.sql(2, 'select @@wsrep_provider') == ((provider,),)
    for early, late in ((1, 2), (2, 1)):
        scenes = scenes_of(late, 40, plain_chain)
        for scene in scenes:
            scene.is_exact = False  # that version takes the parent's table for a write without checks
        with Judge(cluster, shared_lone_server, scenes, early, late) as judge:
            play_all_ways(judge, 1)
