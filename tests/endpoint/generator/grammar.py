# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Writes a program for each seed, from the statements that ORMs and tools send.

A topic has phrases, each a few statements that belong together, and probes, which ask for what the phrases have left in the session. A
program draws only a few topics: with all of them nearly every session would be one that an endpoint refuses to move.

In a phrase, <a|b> is one of the alternatives, ID is a row of `account`, NUM is a small number, NEW is a name that no other statement
uses, and NAME is one of a few names that sessions compete for.
"""
import itertools
import random
import re
from dataclasses import replace
from typing import NamedTuple

from rig.server_kind import IS_MYSQL, is_understood

from endpoint.generator.history import READ_INCREMENT
from endpoint.generator.program import Program, Session, Step


class Topic(NamedTuple):
    weight: int
    phrases: tuple[tuple[str, ...], ...]
    probes: tuple[str, ...] = ()


READ = 'SELECT n FROM account WHERE id = [ID]'
WRITE = 'UPDATE account SET n = n + [NUM] WHERE id = [ID]'
INSERT = 'INSERT INTO item (name) VALUES ([NEW])'
INSERT_SEVERAL = 'INSERT INTO item (name) VALUES ([NEW]), ([NEW]), ([NEW])'
USE_KEY = '<INSERT INTO booking VALUES ([NEW], [{key}])|UPDATE item SET n = n + 1 WHERE id = [{key}]|SELECT * FROM item WHERE id = [{key}]>'
KEY_PROBES = ('SELECT LAST_INSERT_ID()', 'SELECT <@@last_insert_id|@@identity>', 'SELECT * FROM item ORDER BY id')
PAGE = 'SELECT SQL_CALC_FOUND_ROWS id FROM account ORDER BY id LIMIT [1]'
WARNING = ("<UPDATE IGNORE account SET name = ['too long'] WHERE id = [ID]|SELECT n / 0 FROM account WHERE id = [ID]"
           "|INSERT IGNORE INTO booking VALUES (['{p}'], 1)>")
ASK_WARNINGS = '<SHOW WARNINGS|SHOW WARNINGS|SHOW COUNT(*) WARNINGS|SELECT @@warning_count>'
FAILURE = ("<INSERT INTO booking VALUES ([NEW], 1), (['{p}'], 2)|UPDATE account SET n = NULL WHERE id = [ID]|SELECT missing FROM account"
           "|INSERT INTO item (name) VALUES ([NEW]), (['{p}a'])>")
LOCK_PROBES = ("SELECT RELEASE_LOCK('{lock}')", "SELECT IS_FREE_LOCK('{lock}')")

TOPICS = {
    'rows': Topic(8, (
        (READ,), (WRITE,), (READ, WRITE), ('SELECT * FROM account ORDER BY id',), ('SELECT COUNT(*) FROM booking',),
        ('UPDATE account SET n = [NUM] WHERE id = [ID] AND n < [25]',), ("UPDATE account SET name = ['new'] WHERE id = [ID]",),
        ('INSERT INTO booking VALUES ([<NEW|NAME>], [NUM])',), ('INSERT INTO booking SELECT [NEW], SUM(n) FROM account',),
        ('DELETE FROM booking WHERE name = [NAME]',), ('PING',)), ('SELECT * FROM account ORDER BY id',)),
    'keys': Topic(6, (
        (INSERT,), (INSERT, USE_KEY), (INSERT_SEVERAL,), (INSERT_SEVERAL, USE_KEY), ('INSERT INTO item SET name = [NAME]',),
        (READ_INCREMENT, INSERT_SEVERAL),
        (INSERT, 'INSERT INTO booking VALUES ([NEW], LAST_INSERT_ID())'), ('INSERT INTO booking VALUES ([NEW], LAST_INSERT_ID())',),
        ('INSERT INTO item (name, n) SELECT CONCAT([NEW], id), n FROM account ORDER BY id',),
        ('INSERT INTO item (id, name) VALUES (<NULL|0|DEFAULT>, [NEW])',), ('DELETE FROM item WHERE id = [{key}]',)), KEY_PROBES),
    'own keys': Topic(3, (
        (INSERT,), ('INSERT INTO item (id, name) VALUES ([{high+NUM}], [NEW])',),
        (INSERT, 'INSERT INTO item (id, name) VALUES ([{high+NUM0}], [NEW])'),
        ('INSERT INTO item (id, name) VALUES (<[{high+NUM0}], [NEW]), (NULL|NULL, [NEW]), ([{high+NUM0}]>, [NEW])',),
        ('UPDATE account SET n = LAST_INSERT_ID(n + 1) WHERE id = [ID]',), ('<SELECT|DO> LAST_INSERT_ID([NUM])',),
        ('SET insert_id = {high+NUM00}', INSERT)), KEY_PROBES),
    'upserts': Topic(5, (
        ('INSERT INTO item (name) VALUES ([<NAME|NEW>]) ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id)',),
        ('INSERT INTO item (name) VALUES ([<NAME|NEW>]) ON DUPLICATE KEY UPDATE n = <n + 1|n|VALUES(n)>', USE_KEY),
        ('INSERT INTO item (name) VALUES ([NAME]), ([NEW]), ([NAME]) ON DUPLICATE KEY UPDATE n = n + 1',),
        ('INSERT IGNORE INTO item (name) VALUES ([NAME])<|, ([NEW]), ([NEW])>',), ('REPLACE INTO item (name) VALUES ([NAME])<|, ([NEW])>',),
        ('INSERT INTO booking VALUES ([NAME], [NUM]) ON DUPLICATE KEY UPDATE n = n + 1',), ('REPLACE INTO booking VALUES ([NAME], [NUM])',),
        (INSERT,)), KEY_PROBES),
    'returning': Topic(4, (
        (f'{INSERT} RETURNING id<|, name, n>',), (f'{INSERT} RETURNING id', USE_KEY), (f'{INSERT_SEVERAL} RETURNING id, name',),
        ('REPLACE INTO item (name) VALUES ([NAME]) RETURNING id',), ('DELETE FROM item WHERE id = [{key}] RETURNING id, name',),
        ('INSERT INTO item (name) VALUES ([NAME]) ON DUPLICATE KEY UPDATE n = n + 1 RETURNING id, n',),
        ('INSERT INTO item (id, name) VALUES ([{high+NUM0}], [NEW]) RETURNING id',),
        ('INSERT INTO booking VALUES ([NEW], [NUM]) RETURNING n',)), KEY_PROBES),
    'sequences': Topic(2, (
        ('SELECT <NEXTVAL(ticket)|NEXT VALUE FOR ticket>',), ('INSERT INTO booking VALUES ([NEW], NEXTVAL(ticket))<| RETURNING n>',),
        ('SELECT NEXTVAL(ticket)', 'INSERT INTO booking VALUES ([NEW], LASTVAL(ticket))')),
        ('SELECT <LASTVAL(ticket)|PREVIOUS VALUE FOR ticket>',)),
    'found rows': Topic(3, (
        (PAGE, 'SELECT FOUND_ROWS()'), ('SELECT id FROM account WHERE id > [1] ORDER BY id', 'SELECT FOUND_ROWS()'),
        (PAGE, 'INSERT INTO booking VALUES ([NEW], FOUND_ROWS())'), (PAGE, '<PING|SET @u = 1|DO 1>', 'SELECT FOUND_ROWS()'))),
    'row count': Topic(3, (
        (f'<{WRITE}|{INSERT_SEVERAL}|{READ}|UPDATE account SET n = n + 1>', 'SELECT ROW_COUNT()'),
        (WRITE, 'INSERT INTO booking VALUES ([NEW], ROW_COUNT())'), (WRITE, 'GET DIAGNOSTICS @v = ROW_COUNT', 'SELECT @v'),
        (WRITE, 'SELECT ROW_COUNT(), @@warning_count'))),
    'warnings': Topic(3, (
        (WARNING, ASK_WARNINGS), (WARNING, '<PING|SET @u = 1|SELECT 1>', ASK_WARNINGS), (READ, ASK_WARNINGS),
        (WARNING, 'GET DIAGNOSTICS CONDITION 1 @v = MYSQL_ERRNO', 'SELECT @v'), (READ, 'CALL common.warn()', ASK_WARNINGS))),
    'failures': Topic(3, (
        (FAILURE,), (FAILURE, '<SHOW ERRORS|SHOW WARNINGS|SELECT @@error_count|SELECT ROW_COUNT()>'), ('CALL common.refuse()',),
        ('SELEKT 1',), (INSERT,), (WRITE,)), ('SELECT LAST_INSERT_ID()',)),
    'row locks': Topic(4, (
        (f'{READ} FOR UPDATE', WRITE), (f'{READ} LOCK IN SHARE MODE',), (f'{READ} FOR UPDATE NOWAIT',),
        # With a timeout of 0, MariaDB 10.11 fails at a row that it should skip, and undoes the transaction on its own node alone.
        ('SET STATEMENT innodb_lock_wait_timeout = 1 FOR SELECT id FROM account ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED',),
        ('SELECT id FROM account WHERE id = 1 FOR UPDATE', 'SELECT COUNT(*) FROM booking', 'INSERT INTO booking VALUES ([NEW], 1)'))),
    'table locks': Topic(1, (('LOCK TABLES account <READ|WRITE>', f'<{READ}|{WRITE}>', 'SELECT COUNT(*) FROM item', 'UNLOCK TABLES'),
                             (READ,), (WRITE,))),
    'named locks': Topic(2, (("<SELECT|DO> GET_LOCK('{lock}', 0)",), ("SELECT GET_LOCK('{lock}', 0)", WRITE, "DO RELEASE_LOCK('{lock}')"),
                             ("CALL common.take_lock('{lock}')",), ("SELECT common.try_lock('{lock}')",)), LOCK_PROBES),
    'savepoints': Topic(3, (
        ('SAVEPOINT one', f'<{WRITE}|{INSERT}>', '<ROLLBACK TO|RELEASE> SAVEPOINT one'), ('SAVEPOINT two', WRITE),
        ('ROLLBACK TO SAVEPOINT two',), ('SAVEPOINT one', FAILURE, 'ROLLBACK TO SAVEPOINT one')), KEY_PROBES),
    'isolation': Topic(3, (
        ('SET <SESSION |>TRANSACTION ISOLATION LEVEL <READ COMMITTED|REPEATABLE READ|SERIALIZABLE>', READ, READ),
        ('START TRANSACTION WITH CONSISTENT SNAPSHOT', READ, READ), (WRITE,)), ('SELECT @@tx_isolation',)),
    'user variables': Topic(3, (
        ("SET @v = <[NUM]|['text']|NULL|1.50|X'41'|IFNULL(@w, 0) + 1>",), ('SET @w = IFNULL(@w, 0) + 1',),
        ('SELECT n INTO @w FROM account WHERE id = [ID]',), ('SELECT @w := n FROM account WHERE id = [ID]',),
        ('UPDATE account SET n = (@w := n + 1) WHERE id = [ID]',), ('INSERT INTO booking VALUES ([NEW], @w)',),
        ('SET @w = [NUM]', 'INSERT INTO booking VALUES ([NEW], @w)', 'SET @w = [NUM]')), ('SELECT @v, @w',)),
    'system variables': Topic(3, (
        ("SET time_zone = '+0NUM:00'",), ('SET <SESSION |@@|>div_precision_increment = NUM',), ("SET sql_mode = '<|ANSI_QUOTES>'",),
        ('SET NAMES <latin1|utf8mb4 COLLATE utf8mb4_bin>',), ('SET sql_select_limit = <0|1|2>',), ('CALL common.set_precision([NUM])',),
        ('SET timestamp = 100000000NUM', 'INSERT INTO booking VALUES ([NEW], UNIX_TIMESTAMP())'),
        ('SET STATEMENT div_precision_increment = 1 FOR SELECT 1 / 3',), ('INSERT INTO booking VALUES ([NEW], 1 / 3 * 1000000)',),
        ("UPDATE account SET name = ['too long'] WHERE id = [ID]",), ('RESET',)),
        ('SELECT @@time_zone, @@div_precision_increment, @@sql_mode, @@collation_connection, @@sql_select_limit LIMIT 1',)),
    'temporary tables': Topic(2, (
        ('CREATE TEMPORARY TABLE IF NOT EXISTS scratch (n INT)', 'INSERT INTO scratch VALUES ([NUM])'),
        ('CREATE TEMPORARY TABLE IF NOT EXISTS scratch SELECT NUM AS n',), ('DROP TEMPORARY TABLE IF EXISTS scratch',),
        ('CALL common.make_table([NUM])',)), ('SELECT n FROM scratch ORDER BY n', 'SELECT n FROM common.scratch ORDER BY n')),
    'routines': Topic(3, (
        ('CALL add_item([NEW])',), ('SELECT new_item([NEW])',), ('CALL deposit([ID], [NUM])',), ('CALL common.echo([NUM])',),
        ('SELECT common.<twice|remember>([NUM])',), ('CALL common.<set_variable|select_into_variable>([NUM])',),
        ('CALL common.double_it([NUM], @v)',), ('UPDATE account SET n = n + 1 + common.count_up() WHERE id = [ID]',),
        ('BEGIN NOT ATOMIC SET @v = NUM; END',)), ('SELECT @v', 'SELECT LAST_INSERT_ID()')),
    'triggers that set variables': Topic(2, (('INSERT INTO <sets_variable|selects_into_variable> VALUES ([NEW], [NUM])',),),
                                         ('SELECT @v',)),
    'triggers that lock': Topic(1, (('INSERT INTO takes_lock VALUES ([NEW], [NUM])',),), LOCK_PROBES),
    'triggers that make tables': Topic(1, (('INSERT INTO makes_table VALUES ([NEW], [NUM])',),), ('SELECT n FROM scratch ORDER BY n',)),
    'triggers that write': Topic(1, (('INSERT INTO counts_in_account VALUES ([NEW], [NUM])',), (READ,))),
    'PREPARE': Topic(2, (
        ("PREPARE total FROM 'SELECT SUM(n) + ? FROM account'",), ('CALL common.prepare_sum()',), ('DEALLOCATE PREPARE total',),
        ("PREPARE add_item FROM 'INSERT INTO item (name) VALUES (?)'", 'EXECUTE add_item USING NEW', 'DEALLOCATE PREPARE `add_item`'),
        ("EXECUTE IMMEDIATE 'UPDATE account SET n = n + ? WHERE id = ?' USING NUM, ID",), ("EXECUTE IMMEDIATE 'SET @v = NUM'",)),
        ('EXECUTE total USING 1', 'SELECT @v')),
    'several statements': Topic(1, ((f'{INSERT}; SELECT LAST_INSERT_ID()',), (f'{READ}; SET @v = NUM',), (f'{READ}; SELECT 1',)),
                                ('SELECT @v',)),
    'slow statements': Topic(1, (('SELECT SLEEP({pause})', WRITE), ('UPDATE account SET n = n + 1 + SLEEP({pause}) WHERE id = [ID]',))),
}

# What MySQL gets instead of the phrases that it does not understand, and what only it has.
MYSQL_TOPICS = {
    'row locks': Topic(4, ((f'{READ} FOR SHARE',), ('SELECT id FROM account ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED',))),
    'isolation': Topic(3, (), ('SELECT @@transaction_isolation',)),
    'upserts': Topic(5, (('INSERT INTO item (name) VALUES ([<NAME|NEW>]) AS new ON DUPLICATE KEY UPDATE n = item.n + 1', USE_KEY),)),
    'user variables': Topic(3, (("SET @v = <1e0 / 3|CAST(NUM AS UNSIGNED)|JSON_ARRAY(NUM)|CAST('2026-01-0NUM' AS DATE)|UNHEX('4NUM')>",),)),
    'system variables': Topic(3, (('SELECT /*+ SET_VAR(div_precision_increment = 1) */ 1 / 3',),)),
    'rows': Topic(8, (('TABLE account ORDER BY id',), ('WITH one AS (SELECT ID AS id) UPDATE account JOIN one USING (id) SET n = n + 1',))),
    'PREPARE': Topic(2, (
        ("PREPARE add_item FROM 'INSERT INTO item (name) VALUES (?)'", 'SET @name = NEW', 'EXECUTE add_item USING @name',
         'DEALLOCATE PREPARE `add_item`'), ("PREPARE remember FROM 'SET @v = NUM'", 'EXECUTE remember')), ('EXECUTE total USING @w',)),
}


def in_mysql(name, topic):
    more = MYSQL_TOPICS.get(name, Topic(0, ()))
    phrases, probes = ((*filter(is_understood, own), *added) for own, added in zip(topic[1:], more[1:]))
    return Topic(0 if name in ('returning', 'sequences') else topic.weight, phrases, probes)


if IS_MYSQL:
    TOPICS = {name: in_mysql(name, topic) for name, topic in TOPICS.items()}

# Plots are the meetings of two sessions that chance would arrange too rarely. Statements of the second session begin with "b ".
# The fault can come anywhere, but most often comes at CLIMAX.
CLIMAX = 'CLIMAX'
PLOTS = {
    'the last seat': (
        'BEGIN', 'SELECT id FROM account WHERE id = 1 FOR UPDATE', 'SELECT COUNT(*) FROM booking', CLIMAX, 'b BEGIN',
        'b SELECT id FROM account WHERE id = 1 FOR UPDATE', 'b SELECT COUNT(*) FROM booking', 'b INSERT INTO booking VALUES ([NEW], 1)',
        'b COMMIT', 'INSERT INTO booking VALUES ([NEW], 1)', 'COMMIT'),
    'waiting for a row': (
        'b SET innodb_lock_wait_timeout = 3 * {pause}', 'BEGIN', 'UPDATE account SET n = n * 2 WHERE id = 1', 'b <BEGIN|DO 1>', CLIMAX,
        'b QUEUE <UPDATE account SET n = n + 1 WHERE id = 1|SELECT n FROM account WHERE id = 1 FOR UPDATE>', f'<{READ}|{INSERT}>',
        '<COMMIT|COMMIT|ROLLBACK>', 'b COMMIT'),
    'waiting for a name': (
        "SELECT GET_LOCK('{lock}', 0)", CLIMAX, "b QUEUE SELECT GET_LOCK('{lock}', 3 * {pause})", WRITE, "SELECT RELEASE_LOCK('{lock}')",
        f'b {READ}', "b SELECT RELEASE_LOCK('{lock}')"),
    'an interrupted commit': (
        '<BEGIN|DO 1>', f'<{WRITE}|{INSERT}>', WRITE, CLIMAX, f'<COMMIT|COMMIT|COMMIT AND CHAIN|BEGIN|{WRITE}|{INSERT}>',
        'b SELECT * FROM account ORDER BY id', 'b SELECT * FROM item ORDER BY id', 'COMMIT'),
    'a snapshot': (
        '<START TRANSACTION WITH CONSISTENT SNAPSHOT|BEGIN>', '<DO 1|SELECT COUNT(*) FROM item>', 'b UPDATE account SET n = n + 1', CLIMAX,
        'SELECT * FROM account ORDER BY id', f'<{READ}|{WRITE}>', 'COMMIT'),
    # The pause makes the replay slow, so that the other session gets the key first.
    'a rival for the key': (
        'BEGIN', 'SELECT SLEEP({pause})', f'{INSERT} ON DUPLICATE KEY UPDATE <id = LAST_INSERT_ID(id)|id = LAST_INSERT_ID(id)|n = n>',
        CLIMAX, f'b <{INSERT}|{INSERT_SEVERAL}>', 'COMMIT', 'SELECT * FROM item WHERE id = [{key}]'),
    'keys of several rows': (
        'BEGIN', f'<{INSERT_SEVERAL}|INSERT INTO item (name) SELECT CONCAT([NEW], id) FROM account ORDER BY id>', CLIMAX, f'b {READ}',
        'COMMIT'),
}
PLOT_SHARE = 0.25
# What a session does at another server to cause a conflict.
RIVALRY = ('<UPDATE account SET n = n + 100 WHERE id = ID|UPDATE account SET n = n + 100|UPDATE account SET n = n + 100'
           "|UPDATE account SET name = 'lost'|INSERT INTO booking VALUES (NAME, 100)|UPDATE item SET n = n + 100 WHERE id = {first}>")
BEGINNINGS = ('BEGIN', 'BEGIN', 'START TRANSACTION', 'START TRANSACTION READ WRITE')
ENDINGS = ('COMMIT',) * 6 + ('ROLLBACK', 'COMMIT AND CHAIN', 'SET autocommit = 1')
# Drivers send these as text only.
TEXT_ONLY = re.compile(r'; |^(PREPARE|EXECUTE|DEALLOCATE|SELEKT|GET DIAG|SHOW|BEGIN|START|LOCK|UNLOCK|CREATE|DROP|SET (?!@[vw]))')
# The values of `Program.shared_fault`, which consecutive seeds take in turn.
FAULT_MIX = (('kill', False, True), ('kill', False, True), ('kill', True, True), ('kill', False, False), ('drain', False, False),
             ('drain', False, False), ('drain', True, False), ('conflict', False, False), ('conflict', False, False))


class Author:
    """Writes the program of one seed."""

    def __init__(self, seed):
        self.seed, self.random = seed, random.Random(seed)
        self.new_names = itertools.count(1)

    def expand(self, template):
        while found := re.search(r'<(?! )([^<>]*\|[^<>]*)>', template):
            template = template[:found.start()] + self.random.choice(found[1].split('|')) + template[found.end():]
        words = {'ID': lambda: self.random.randint(1, 3), 'NUM': lambda: self.random.randint(1, 9),
                 'NEW': lambda: f"'{{p}}n{next(self.new_names)}_'", 'NAME': lambda: f"'{{p}}{self.random.choice('abcd')}'"}
        return re.sub(r'(?<![A-Z_])(ID|NUM|NEW|NAME)(?![A-Z_])', lambda word: str(words[word[0]]()), template)

    def step(self, session, template, prepares=False):
        sql = self.expand(template)
        if sql in ('PING', 'RESET'):
            return Step(session, sql.lower())
        if sql.startswith('QUEUE '):
            return Step(session, 'queue', sql.removeprefix('QUEUE '))
        return Step(session, 'execute' if prepares and '[' in sql and not TEXT_ONLY.search(sql) else 'query', sql)

    def statements(self, topics, may_read_elsewhere):
        """The templates of one session. A transaction can begin and end anywhere, also within a phrase."""
        chance = self.random
        found = []
        for _ in range(chance.randint(1, 4)):
            topic = chance.choice(topics)
            found += chance.choice(topic.phrases)
            if topic.probes and chance.random() < 0.2:
                found.append(chance.choice(topic.probes))
        manner = chance.choice(('autocommit', 'begin', 'begin', 'manual'))
        if manner != 'autocommit':
            end = len(found) if chance.random() < 0.6 else chance.randint(1, len(found))
            found.insert(end, chance.choice(ENDINGS))
            beginning = 0 if chance.random() < 0.6 else chance.randrange(end)
            found.insert(beginning, 'SET autocommit = 0' if manner == 'manual' else chance.choice(BEGINNINGS))
        if may_read_elsewhere and chance.random() < 0.4:
            at = chance.choice((0, len(found)))
            found[at:at] = ('START TRANSACTION READ ONLY', f'<{READ}|{PAGE}>', 'COMMIT', '<SELECT FOUND_ROWS()|DO 1>')
        found += [probe for topic in topics for probe in topic.probes if chance.random() < 0.7]
        # The last statement also tells the session if it has ended.
        return found + ['COMMIT' if chance.random() < 0.9 else 'DO 1']

    def interleave(self, scripts):
        steps = []
        while scripts := [script for script in scripts if script]:
            script, count = self.random.choice(scripts), self.random.randint(1, 4)
            steps += script[:count]
            del script[:count]
        return steps

    def plot(self, prepares):
        """The steps, and the number of them that come before the fault."""
        lines = self.random.choice(list(PLOTS.values()))
        steps = [self.step('b', line[2:], prepares['b']) if line.startswith('b ') else self.step('a', line, prepares['a'])
                 for line in lines if line != CLIMAX]
        return steps, lines.index(CLIMAX) if self.random.random() < 0.5 else self.random.randrange(1, len(steps))

    def mixture(self, prepares, may_read_elsewhere, has_rival):
        """As `plot`, but from topics."""
        # A rival's write set would wait for UNLOCK TABLES, as with Galera, while the program waits for that write set.
        weights = [0 if has_rival and name == 'table locks' else topic.weight for name, topic in TOPICS.items()]
        topics = self.random.choices(list(TOPICS.values()), weights, k=self.random.randint(1, 3))
        steps = self.interleave([[self.step(name, template, prepares[name]) for template in self.statements(topics, may_read_elsewhere)]
                                 for name in prepares])
        return steps, self.random.randrange(1, len(steps))

    def program(self):
        chance = self.random
        fault, lag, with_sidecar = FAULT_MIX[self.seed % len(FAULT_MIX)]
        has_plot = chance.random() < PLOT_SHARE
        # An endpoint waits for all commits that it has acknowledged, also to other programs, and that would hide a lag. So where servers
        # lag, the third endpoint is left to a late reader.
        sessions = tuple(Session(name, chance.randrange(2 if lag else 3), chance.random() < 0.6, chance.random() < 0.5)
                         for name in 'abc'[:2 if has_plot else chance.choice((1, 2, 2, 2, 3))])
        prepares = {session.name: chance.random() < 0.3 for session in sessions}
        # A read-only transaction runs beside its endpoint, and is promised only the writes that went through that endpoint.
        may_read_elsewhere = len({each.endpoint for each in sessions}) == 1
        steps, border = self.plot(prepares) if has_plot else self.mixture(prepares, may_read_elsewhere, fault == 'conflict')
        program = Program(f'seed {self.seed}', sessions, tuple(steps[:border]), tuple(steps[border:]), fault, chance.random() < 0.3, lag,
                          fault != 'conflict' and chance.random() < 0.5, with_sidecar)
        if fault == 'conflict':
            rival = Session('rival', chance.choice((1, 2)), direct=True)
            return replace(program, sessions=(*sessions, rival), after=(self.step(rival.name, RIVALRY), *program.after))
        if lag and not program.within and not program.rest:
            login = (Step('late', 'ping'),) if chance.random() < 0.5 else ()
            return replace(program, sessions=(*sessions, Session('late', 2)), before=(*login, *program.before),
                           after=(*(Step('late', 'query', f'SELECT * FROM {table} ORDER BY 1') for table in ('account', 'item')),
                                  *program.after))
        return program


def generate(seed):
    return Author(seed).program()


def at_every_border(program):
    """The program with its fault at each border between two steps, and within each step."""
    rivalry = tuple(step for step in program.steps if step.session == 'rival')
    steps = tuple(step for step in program.steps if step.session != 'rival')
    return [replace(program, name=f'{program.name} {"within" if within else "before"} step {border + 1}', before=steps[:border],
                    after=rivalry + steps[border:], within=within) for border in range(len(steps)) for within in (False, True)]
