# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The parts of the search that need no server."""
from collections import Counter

import pytest

from consistency import corpus
from consistency.campaign import Verdict
from consistency.choices import Choices
from consistency.grammar import generate
from consistency.judge import Finding
from consistency.ledger import TRIGGER, Ledger
from consistency.mysqltest import Reader
from consistency.names import OddNames
from consistency.program import Program, Step, parse, read
from consistency.serial import serial
from consistency.shrinker import shrink


@pytest.mark.parametrize('server', ['mysql', 'mariadb'])
def test_seed_gives_one_program_that_is_read_as_it_is_written(server):
    for seed in range(1, 50):
        program = generate(seed, server)
        assert program == generate(seed, server) == parse(program.name, str(program))
        assert not set('<|>{') & set(''.join(step.sql for step in program.steps).replace('{"', ''))


def test_serial_program_has_whole_transactions_single_statements_and_even_settings():
    racing = parse('racing', """operator@1: SET GLOBAL sql_mode = ''
operator@2: SET GLOBAL sql_mode = 'ANSI'
backup@3: LOCK INSTANCE FOR BACKUP
a@1: BEGIN
a@2: BEGIN
a@2: DO UUID(), 'UUID(); '; DO `; `
a@1: COMMIT
& a@2: ROLLBACK
settle
app@3: CREATE PROCEDURE p() BEGIN DO 1; END""")
    expected = parse('racing-serial', """serial
operator@1: SET GLOBAL sql_mode = ''
operator@2: SET GLOBAL sql_mode = ''
operator@3: SET GLOBAL sql_mode = ''
a1@1: BEGIN
a1@1: COMMIT
a2@1: BEGIN
a2@1: DO (MD5(RAND())), 'UUID(); '
a2@1: DO `; `
a2@1: ROLLBACK
app3@1: CREATE PROCEDURE p() BEGIN DO 1; END""")
    assert serial(racing, 1, 'mysql') == expected == parse(expected.name, str(expected))


def test_odd_names_replace_names_and_leave_strings_alone():
    names = OddNames(Choices(1, 'mysql'))
    names.names = {'t1': "t'`", 'n': 'select'}
    assert names.rewrite("ALTER TABLE t1 DROP FOREIGN KEY t1_ibfk_1, ADD t10 INT DEFAULT (@n + n) COMMENT 'n'") == (
        "ALTER TABLE `t'``` DROP FOREIGN KEY `t'``_ibfk_1`, ADD t10 INT DEFAULT (@n + `select`) COMMENT 'n'")
    assert names.rewrite("PREPARE later FROM 'DROP TABLE t1'") == "PREPARE later FROM 'DROP TABLE `t''```'"


def test_finding_keeps_the_lines_and_bytes_of_its_statements(tmp_path):
    program = Program('odd', (Step('a', 1, "SELECT '\udcff\r',\n# a comment\n|\nsettle"), Step('b', 2, 'COMMIT', True)))
    verdict = Verdict(program, Finding('hang', 'two\nlines'), ['n1: an error'], {0: (1064, 'near\nhere')}, 0)
    assert read(verdict.write(tmp_path)) == program


def test_shrinker_keeps_only_the_steps_of_the_same_finding():
    def run(program):
        steps = Counter(step.sql for step in program.steps)
        finding = Finding('nodes differ' if steps['17'] else 'hang', '') if steps['3'] and steps['60'] else None
        return Verdict(program, finding, [], {}, 0)
    smallest = shrink(run, run(Program('long', tuple(Step('a', 1, str(number)) for number in range(100)))), 60)
    assert [step.sql for step in smallest.program.steps] == ['3', '17', '60']


def test_ledger_counts_what_was_committed():
    ledger = Ledger()
    for sql, is_in_transaction in ((1, False), (2, True), ('ROLLBACK', False), (TRIGGER, False), (3, True), ('COMMIT', False), (4, True)):
        text = f'INSERT INTO ledger (id) VALUES ({sql})' if isinstance(sql, int) else sql
        ledger.sending(text)
        ledger.succeeded('a', text, is_in_transaction)
    ledger.failed('a', 'INSERT INTO ledger (id) VALUES (5)', 1213)
    ledger.succeeded('a', 'COMMIT', False)
    assert (ledger.acknowledged, ledger.rejected, ledger.after_trigger) == ({1, 3}, {5}, {3, 4})


def test_reader_finds_the_statements_among_commands(tmp_path):
    (tmp_path / 'rows.inc').write_text('eval INSERT INTO $table VALUES (1);\n')
    (tmp_path / 'sample.test').write_text("""
        # It's a comment;
        --echo don't;
        let $table= t1;
        --source rows.inc
        while ($count)
        {
          --error ER_DUP_ENTRY
          send UPDATE t1 SET a = ';';
        }
        --perl
        unlink 'x';
        EOF
        exec rm x;
        delimiter |;
        CREATE PROCEDURE p() BEGIN DO 1; END|
        delimiter ;|
        DROP TABLE t1;
        """)
    assert list(Reader(tmp_path).statements(tmp_path / 'sample.test')) == [
        'INSERT INTO t1 VALUES (1)', "UPDATE t1 SET a = ';'", 'CREATE PROCEDURE p() BEGIN DO 1; END', 'DROP TABLE t1']


@pytest.mark.parametrize('sql, reason', [
    ("SELECT 1 INTO OUTFILE '/tmp/x'", 'reads or writes a file'),
    ("CREATE TABLE t (a INT) DATA DIRECTORY = '/tmp'", 'reads or writes a file'),
    ("SET GLOBAL general_log_file = 'x'", 'reads or writes a file'),
    ("CHANGE MASTER TO master_host = 'x'", 'could connect to another host'),
    ("PREPARE s FROM 'shutdown'", 'ends the server or a session of the judge'),
    ('SET @@session.sql_log_bin = 0', 'turns replication off on purpose'),
    ('DELETE FROM mysql.user', 'locks the judge out'),
    ("DELETE FROM mysql.user WHERE user = 'ann'", None),
    ('SELECT COUNT(*) FROM t', 'only reads'),
    ('SELECT writes(1)', None),
    ('ANALYZE TABLE t', None),
])
def test_corpus_leaves_out_a_statement_with_its_reason(sql, reason):
    assert corpus.reason_to_leave_out(sql, {'writes'}) == reason
