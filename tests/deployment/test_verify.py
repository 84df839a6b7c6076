# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The runner of ./verify with jobs that only print a count, and its real table, in which every test must have a tier."""
import json
import os
import re
import shutil
import signal
import subprocess
import tomllib
from pathlib import Path

import pytest

from rig import ROOT, until
from rig.processes import is_running

TABLE = tomllib.loads(Path(ROOT, 'build/verify/jobs.toml').read_text(encoding='utf-8'))
PASS = 'echo 1 passed, 0 failed'


@pytest.fixture
def start(tmp_path):
    """Starts the runner with a tier that has these jobs."""
    shutil.copytree(f'{ROOT}/build/verify', tmp_path / 'build/verify')

    def runner(jobs, *arguments, tier='default', workers=1, fillers=()):
        stage, rest = ('searches', '') if tier == 'soak' else ('all', '[soak.searches]')
        lines = (f'"{name}" = [1, {json.dumps(command)}]\n' for name, command in jobs.items())
        (tmp_path / 'build/verify/jobs.toml').write_text(f'[{tier}.{stage}]\nworkers = {workers}\nfillers = {list(fillers)}\n'
                                                         f'{"".join(lines)}{rest}')
        return subprocess.Popen(['build/verify/run', tier, *arguments], cwd=tmp_path, env={**os.environ, 'VERIFY_LOGS': str(tmp_path)},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return runner


def verdicts(runner):
    return re.findall(r'(?m)^(ok|FAILED|skipped|earlier) ', runner.communicate(timeout=60)[0]), runner.returncode


@pytest.mark.parametrize(('command', 'verdict'), [('echo 2 passed, 0 failed', 'ok'), ('echo 0 passed, 0 failed', 'FAILED'),
                                                  ('true', 'FAILED'), ('echo 2 passed, 1 failed', 'FAILED'), (f'{PASS}; exit 3', 'FAILED')])
def test_part_is_ok_only_if_it_ran_something(start, command, verdict):
    assert verdicts(start({'part': command})) == ([verdict], int(verdict != 'ok'))


def test_skips_are_named_and_not_counted_as_passed(start):
    said = start({'part': 'echo SKIPPED mounts: it needs root; echo 2 passed, 0 failed, 1 skipped'}).communicate()[0]
    assert '\nSKIPPED mounts: it needs root\n' in said and said.endswith('; 1 skipped\n2 passed, 0 failed\n')


def test_failure_stays_on_record_after_a_run_that_passes(start, tmp_path):
    assert verdicts(start({'part': 'echo FAILED test_rare; echo 0 passed, 1 failed'})) == (['FAILED'], 1)
    assert verdicts(start({'part': PASS})) == (['ok'], 0)
    assert 'default part: FAILED test_rare\n' in (tmp_path / 'failures.log').read_text()


def test_two_workers_run_at_once(start):
    job = f'touch worker$RIG_WORKER; until [ -e worker0 -a -e worker1 ]; do sleep 0.01; done; {PASS}'
    assert verdicts(start({'a': job, 'b': job}, workers=2)) == (['ok', 'ok'], 0)


def test_filler_runs_beside_the_workers_with_the_lowest_priority(start, tmp_path):
    jobs = {'a': f'until [ -e priority ]; do sleep 0.01; done; {PASS}', 'filler': f'nice >new; mv new priority; {PASS}'}
    assert verdicts(start(jobs, fillers=['filler'])) == (['ok', 'ok'], 0)
    assert (tmp_path / 'priority').read_text() == '19\n'


@pytest.mark.parametrize('is_interrupted', [False, True])
def test_no_server_outlives_its_job(start, tmp_path, is_interrupted):
    server = "setsid sh -c 'echo $$ >new; mv new pid; exec sleep 100' & until [ -e pid ]; do sleep 0.01; done; "
    runner = start({'part': server + ('wait' if is_interrupted else PASS)})
    until((tmp_path / 'pid').exists, 'the server runs')
    if is_interrupted:
        runner.send_signal(signal.SIGINT)
    assert verdicts(runner)[1] == (130 if is_interrupted else 0)
    until(lambda: not is_running(int((tmp_path / 'pid').read_text())), 'the server has exited')


@pytest.mark.full
@pytest.mark.root
def test_long_continues_until_it_has_passed_whole(start):
    assert verdicts(start({'a': PASS, 'b': 'false'}, tier='long')) == (['ok', 'FAILED'], 1)
    assert verdicts(start({'a': PASS, 'b': 'false'}, '--restart', tier='long')) == (['ok', 'FAILED'], 1)
    assert verdicts(start({'a': 'false', 'b': PASS}, tier='long')) == (['earlier', 'ok'], 0)
    assert verdicts(start({'a': PASS, 'b': PASS}, tier='long')) == (['ok', 'ok'], 0)


@pytest.mark.full
@pytest.mark.root
def test_soak_gives_each_round_a_fresh_seed_and_prints_it(start, tmp_path):
    runner = start({'a': f'echo $SEED >>seeds; {PASS}'}, '--minutes', '0.02', tier='soak')
    said, seeds = runner.communicate(timeout=60)[0], (tmp_path / 'seeds').read_text().split()
    assert runner.returncode == 0 and len(set(seeds)) == len(seeds) > 1
    assert re.findall(r'(?m)^search +\S+ +echo (\d+) ', said) == seeds


def test_long_runs_each_search_once():
    listed = subprocess.check_output([f'{ROOT}/verify', '--list', 'long'], text=True)
    assert re.findall(r'(?m)^(\S+)/21 ', listed) == list(TABLE['soak']['searches']) and '$SEED' not in listed


@pytest.mark.parametrize('name', ['quick', 'build', 'junit', 'provider', 'simulations', 'endpoint', 'pytest', 'mysql',
                                  'mariadb-suites', 'promises', 'verify.d/36-pytest'])
def test_released_name_of_a_part_works(name):
    assert subprocess.check_output([f'{ROOT}/verify', '--list', name], text=True).startswith(name.removeprefix('verify.d/36-'))


def commands_of(tier, part=''):
    return ' '.join(job[1] for stage in TABLE[tier].values() for name, job in stage.items()
                    if name not in ('workers', 'fillers') and name.startswith(part))


def files_in(commands):
    named = [Path(ROOT, path) for path in re.findall(r'tests/\S+', commands)]
    return [file for path in named for file in (path.rglob('test_*.py') if path.is_dir() else [path])]


@pytest.mark.parametrize('tier', ['default', 'full', 'long'])
def test_each_tier_collects_every_pytest_file_once(tier):
    assert sorted(files_in(commands_of(tier, 'pytest'))) == sorted(Path(ROOT, 'tests').rglob('test_*.py'))


@pytest.mark.parametrize('tier', ['release', 'soak'])
def test_tier_collects_every_file_that_has_its_mark(tier):
    marked = {file for file in Path(ROOT, 'tests').glob('*/*.py') if f'mark.{tier}' in file.read_text(encoding='utf-8')}
    folders = {file.parent for file in files_in(commands_of(tier))}
    assert marked and {file for file in marked if file.match('test_*')} <= set(files_in(commands_of(tier)))
    assert {file.parent for file in marked} <= folders


def test_every_command_of_the_tests_belongs_to_a_tier():
    words = set(re.findall(r'[\w-]+', ' '.join(map(commands_of, TABLE))))
    commands = {path.name for path in Path(ROOT).glob('tests/*/*')
                if path.is_file() and os.access(path, os.X_OK) and path.parent.name != 'rig'}
    assert commands - words == set()
