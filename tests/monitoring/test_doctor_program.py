# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""`carillon doctor` lets the server's program say how it reads its options, and examines that program before a restart."""
import json
import shutil
import subprocess
from pathlib import Path

import pytest

from monitoring.test_doctor import report_of
from rig import ROOT, mysql
from rig.changed_programs import copy_with_names, misspelt
from rig.host import SERVER_USER, give_to_server, mariadb_basedir
from rig.mysql_groups import prepare

pytestmark = [pytest.mark.full, pytest.mark.root]
NODES = 'wsrep_cluster_address = gcomm://127.0.0.1,127.0.0.2,127.0.0.3'
MARIADB = ('binlog_format = ROW', 'wsrep_on = ON', 'wsrep_provider = @/libcarillon.so')


@pytest.fixture
def examine(place):
    """Gives the report for these lines of my.cnf, and checks that the data directory and the logs in it were not touched."""
    data = Path(place, 'data')
    for directory in (data, data.with_suffix('.carillon')):
        directory.mkdir()
        give_to_server(directory)
    shutil.copy(f'{ROOT}/dist/lib/libcarillon.so', place)
    untouched = data.stat().st_mtime_ns

    def run(*lines, program=None, before='true'):
        settings = ('[mysqld]', f'user = {SERVER_USER}', 'datadir = @/data', 'log_error = @/data/error.log', 'socket = @/no.sock',
                    NODES, *lines, '')
        Path(place, 'my.cnf').write_text('\n'.join(settings).replace('@', str(place)))
        report = report_of(f'--server-config={place}/my.cnf', *([f'--server-program={program}'] if program else []), before=before)
        assert data.stat().st_mtime_ns == untouched
        return report
    return run


@pytest.fixture
def mysql_lines():
    prepare()
    return (f'basedir = {mysql.home()}', f'plugin_dir = {mysql.plugin_dir()}', 'early_plugin_load = libcarillon_mysql.so', 'gtid_mode = 3',
            'enforce_gtid_consistency', 'plugin_load_add = mysql_clone.so', 'wsrep = FORCE_PLUS_PERMANENT', 'secure_file_priv = NULL')


def expect(report, *phrases):
    """The report has one finding for each phrase, and no other."""
    findings = ['{level}: {text} {remedy} {type}'.format(**finding) for finding in report['findings']]
    assert len(findings) == len(phrases) and all(any(phrase in each for each in findings) for phrase in phrases), '\n'.join(findings)


def test_all_that_the_server_accepts_is_no_mistake(examine):
    sample = next(mariadb_basedir().glob('share/m*/wsrep.cnf'))
    report = examine(f'!include {sample}', *MARIADB, 'wsrep_on = OFF', 'enable-wsrep-on', 'binlog_form = 2', 'wsrep_slave_thr = 4',
                     'loose-wsrep_of_another_version = 1', 'skip-wsrep-log-conflicts', 'server_audit_logging = ON', 'log_bin = @/data/bin',
                     'aria_log_dir_path = @/data', 'general_log', 'general_log_file = @/data/all.log', 'source1.replicate_do_db = shop')
    expect(report)
    assert any('server_audit_logging' in each for each in report['unchecked'])


def test_mistakes_are_found_in_every_spelling(examine):
    report = examine(*MARIADB, 'wsrep_on = yes', 'skip-innodb-snapshot-isol', 'binlog-ignore = shop', 'loose-replicate-do-db = shop',
                     'replicate_wild_do_table = a.%', 'wsrep_sst_auht = root:hidden', 'max_conections = 9', 'wsrep_new_clu',
                     f'{NODES}?pc.ignore_sb=true&carillon.expct=3')
    expect(report, 'error: wsrep_on is not ON', 'reads wsrep_on = yes as OFF', 'innodb_snapshot_isolation is off', 'note: replicate_wild',
           'error: binlog_ignore_db', 'error: replicate_do_db', 'no option wsrep_sst_auht', 'no option max_conections',
           'error: wsrep_new_cluster', 'Remove it from wsrep_cluster_address', 'because of wsrep_cluster_address')
    assert 'hidden' not in json.dumps(report)


@pytest.mark.long
@pytest.mark.parametrize('line, expected', [
    ('wsrep_sl = 4', ["ambiguous option '--wsrep_sl'"]),
    ('wsrep_mode = strict_replication,applier_skip_fk_checks_in_ist', ['wsrep_mode = "STRICT_REPLICATION"', 'Its program says']),
    ('loose_binlog_storage_engine = innodb', ['error: binlog_storage_engine is set'])])
def test_settings_with_which_the_node_does_not_start(examine, line, expected):
    expect(examine(*MARIADB, line), *expected)


def test_mysql_reads_its_options(examine, mysql_lines):
    expect(examine(*mysql_lines, 'performance_schema = yes', 'disable_log_bin', 'binlog_do_db = shop', 'replicate_do_db = shop',
                   'loose_wsrep_other = 1', 'clone_max_concurrency = 2', 'wsrep_slave_thr = 4'),
           'performance_schema is not ON', 'reads performance_schema = yes as OFF', 'log_bin is turned off', 'error: binlog_do_db',
           'no option wsrep_slave_thr')


def test_new_mariadb_is_examined_before_the_restart(examine, place):
    program = copy_with_names(shutil.which('mariadbd'), Path(place, 'mariadbd'), misspelt('binlog_start_trans_and_stmt', 'thd_kill_level'))
    warnings = [f'does not export thd_kill_level, so the protection {name} is off'
                for name in ('sequences', 'fresh_reads', 'ddl_waits', 'parallel_replica')]
    expect(examine(*MARIADB, program=program), 'would not start: it needs the protection partial_rollbacks', *warnings)
    expect(examine(*MARIADB, 'log_bin', program=program), *warnings)


@pytest.mark.long
def test_mysql_is_compared_with_the_plugin_that_it_would_load(examine, mysql_lines, place):
    expect(examine(*mysql_lines))
    copy_with_names(f'{ROOT}/dist/lib/libcarillon_mysql.so', Path(place, 'libcarillon_mysql.so'), misspelt('thd_killed', 'my_localhost'))
    shutil.copy(mysql.plugin_dir() / 'mysql_clone.so', place)
    expect(examine(*mysql_lines, 'plugin_dir = @', program=mysql.home() / 'bin/mysqld'),
           'would not start: it needs the protection replication', 'protection endpoint_logins is off')


@pytest.mark.long
def test_only_the_installed_program_must_find_its_plugins(examine, mysql_lines):
    report = examine(*mysql_lines, 'plugin_dir = @', program=mysql.home() / 'bin/mysqld')
    expect(report)
    assert any('cannot load its plugins' in each for each in report['unchecked'])
    assert "Can't open shared library" in examine(*mysql_lines, 'plugin_dir = @')['findings'][0]['text']


@pytest.mark.long
def test_mariadb_12_is_untested_and_has_its_scripts_in_another_package(examine, place):
    program = Path(place, 'mariadbd')
    program.write_text('#!/bin/sh\necho mariadbd Ver 12.3.3-MariaDB-1 from Debian for debian-linux-gnu\n')
    program.chmod(0o755)
    report = examine(*MARIADB, program=program, before=f'mount --bind {place}/my.cnf /usr/bin/wsrep_sst_rsync')
    expect(report, 'note: MariaDB 12.3.3 on this machine is of a series that Carillon is not tested', 'install mariadb-server-galera')
    assert f'protections: {program} is no binary for 64-bit Linux' in report['unchecked']


@pytest.mark.long
@pytest.mark.parametrize('program', ['/nowhere', '/bin/true'])
def test_named_program_must_be_a_server(program):
    done = subprocess.run([f'{ROOT}/dist/bin/carillon', 'doctor', '--server-config=/dev/null', f'--server-program={program}', '/no.sock'],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 2 and '--server-program cannot be examined' in done.stderr


@pytest.mark.long
@pytest.mark.parametrize('environment, expected', [
    ('CARILLON_PACEMAKER_RESOURCE=db', 'pcs node standby'),
    ('CARILLON_CONTAINER=1', 'mounted in /etc/mysql/conf.d, and restart the container'),
    ('CARILLON_CONTAINER=1 KUBERNETES_SERVICE_HOST=127.0.0.1', "the chart's value config, and run helm upgrade")])
def test_advice_fits_what_runs_the_node(examine, environment, expected):
    expect(examine(*MARIADB, 'skip_wsrep_on', before=f'unset KUBERNETES_SERVICE_HOST; export {environment}'), expected)
