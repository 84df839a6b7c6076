# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Statements of all kinds on a group of MySQL servers: each has the same effect on all nodes, or is refused with the reason."""
import re
import threading
from pathlib import Path

from rig import ROOT, require
from rig.mysql import Group
from rig.mysql_clients import REFUSED, error_of, fresh, run

STATEMENTS = Path(ROOT, 'tests/mysql/statements.sql')
REFUSALS = (
    ('InnoDB only, not CSV', 'create table m (id int not null) engine = CSV'),
    ('InnoDB only, not BLACKHOLE', "alter table t engine 'blackhole'"),
    ('InnoDB only, not ARCHIVE', 'set default_storage_engine = ARCHIVE', 'create table m (id int)'),
    ('g.own is not InnoDB', 'set wsrep_on = off', 'create table own (id int) engine = MyISAM', 'set wsrep_on = on',
     'insert into own values (1)'),
    ('XA', "xa start 'x'"),
    ('binlog_format = ROW', 'create procedure p() begin set binlog_format = STATEMENT; insert into t values (2, null); end', 'call p()'),
    ('binlog_format = ROW', 'create procedure q() begin set binlog_format = MIXED; create table copy select * from t; end', 'call q()'),
    ('gtid_next = AUTOMATIC', "set gtid_next = '11111111-1111-1111-1111-111111111111:1'", 'insert into t values (2, null)'),
    ('--set-gtid-purged=OFF', "set @@global.gtid_purged = /*!80000 '+'*/ '11111111-1111-1111-1111-111111111111:1'"),
    ('can hang the server', 'set global replication_optimize_for_static_plugin_config = OFF'),
    ('files of tablespaces', 'alter table t discard tablespace'),
)


def dump(group: Group, node: int, *databases: str) -> bytes:
    group.drained(node)
    done = group.client('mysqldump', node, '--set-gtid-purged=OFF', '--routines', '--events', '--skip-comments', '--hex-blob',
                        '--order-by-primary', '--databases', *databases)
    require(done.returncode == 0, f'mysqldump: {done.stderr!r}')
    # An event runs on one node, and the next generated key is each node's own.
    return re.sub(rb' (ENABLE(?! KEYS)|DISABLE ON (SLAVE|REPLICA))| AUTO_INCREMENT=\d+', b'', done.stdout)


def require_same_dumps(group: Group, *databases: str) -> bytes:
    dumps = [dump(group, node, *databases) for node in group.nodes]
    for node, other in enumerate(dumps[1:], 2):
        differing = [pair for pair in zip(dumps[0].splitlines(), other.splitlines()) if pair[0] != pair[1]]
        require(other == dumps[0], f'the dumps of n1 and n{node} differ: {str(differing[:1])[:600]}')
    return dumps[0]


def statements(group: Group) -> str:
    """Each kind of statement once; then the dump of that is loaded on another node."""
    done = group.client('mysql', 2, '--comments', '--default-character-set=utf8mb4', given=STATEMENTS.read_bytes())
    require(done.returncode == 0, f'{STATEMENTS.name}: {done.stderr.decode()}')
    first = require_same_dumps(group, 's', 'ü')
    accounts = [group.sql(node, "select user, authentication_string, select_priv, account_locked from mysql.user order by 1")
                + group.sql(node, 'show grants for reader', 'show grants for writer') + group.sql(node, 'select * from mysql.default_roles')
                for node in group.nodes]
    require(accounts[0] == accounts[1] == accounts[2], f'accounts differ: {accounts}')
    enabled = [group.value(node, "select count(*) from information_schema.events where status = 'ENABLED'") for node in group.nodes]
    require(enabled == [2, 2, 2], f'events are enabled so often on the nodes: {enabled}')
    done = group.client('mysql', 3, given=b'set global log_bin_trust_function_creators = 1;'
                        b'/*!80400 set restrict_fk_on_non_standard_key = 0 */;' + first)
    require(done.returncode == 0, f'the dump is not loaded: {done.stderr.decode()}')
    require(require_same_dumps(group, 's', 'ü').count(b'INSERT INTO') == first.count(b'INSERT INTO'), 'the loaded dump lacks rows')
    group.sql(1, 'drop database s', 'drop database ü', 'drop user reader, writer', 'drop role readers')
    group.require_same_gtids()
    return f'{len(first)} bytes of dump'


def large(group: Group) -> str:
    """A statement of 200,000 rows, and a row of 20 MB."""
    fresh(group, 'g', 'create table t (id int primary key, v longblob)', 'set cte_max_recursion_depth = 1000000',
          'insert into t with recursive n (i) as (select 1 union all select i + 1 from n where i < 200000) '
          'select i, left(sha2(i, 256), 32) from n')
    group.sql(2, 'begin', "update g.t set v = repeat('x', 20000000) where id = 7", 'delete from g.t where id > 150000', 'commit')
    group.require_equal('g')
    return ''


def definitions_at_once(group: Group) -> str:
    """All nodes alter one table at the same time: each statement waits for its turn, and none fails."""
    fresh(group, 'g', 'create table t (id int primary key)')
    errors: list[tuple[int, str]] = []

    def alter(node: int) -> None:
        with group.connect(node, database='g') as connection:
            for i in range(8):
                errors.append(error_of(lambda: run(connection, 'begin', 'select 1 from dual', f'alter table t add c{node}_{i} int')))
    threads = [threading.Thread(target=alter, args=(node,)) for node in group.nodes]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    require(errors == [(0, '')] * 24, f'statements failed: {[error for error in errors if error[0]]}')
    require_same_dumps(group, 'g')
    return ''


def refusals(group: Group) -> str:
    """What cannot be replicated is refused with the reason, and leaves nothing."""
    fresh(group, 'g', 'create table t (id int primary key, j json)', """insert into t values (1, '{"a": 1, "b": "long enough to keep"}')""")
    before = group.fingerprint(2, 'g')
    reset = 'reset master' if group.value(1, 'select version()').startswith('8.0') else 'reset binary logs and gtids'
    for reason, *steps in (*REFUSALS, ('position in its cluster', reset)):
        with group.connect(2, database='g') as connection:
            run(connection, *steps[:-1])
            error = error_of(lambda: run(connection, steps[-1]))
            require(error[0] == REFUSED and reason in error[1], f'{steps}: {error}')
    group.sql(2, 'set wsrep_on = off', 'drop table g.own')
    # Whoever may not do it on one node has it done on none.
    group.sql(1, 'drop user if exists guest', 'create user guest', 'grant select on g.* to guest')
    group.drained(2)
    denied = group.client('mysql', 2, '-uguest', '-e', 'drop table g.t')
    require(b'command denied' in denied.stderr, f'a guest drops a table: {denied.stderr!r}')
    require(all(group.fingerprint(node, 'g') == before for node in group.nodes), 'something has changed')
    group.require_same_gtids()
    return f'{len(REFUSALS) + 1} kinds'
