# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""./quickstart touches only its own nodes. test_manual_commands.py tries it with real servers."""
import os
import subprocess
from contextlib import contextmanager

import pytest

from rig import ROOT


def quickstart(home, command, **variables):
    return subprocess.check_output([f'{ROOT}/quickstart', command], env={**os.environ, 'QUICKSTART_DIR': str(home), **variables}, text=True)


@contextmanager
def process_in_pid_file(home, is_server):
    """A server works in its data directory."""
    (home / 'n1/data').mkdir(parents=True)
    with subprocess.Popen(['cat'], stdin=subprocess.PIPE, cwd=home / 'n1/data' if is_server else home) as process:
        (home / 'n1/mysqld.pid').write_text(f'{process.pid}\n')
        yield process


@pytest.mark.parametrize('is_server', [True, False])
def test_stop_spares_a_process_that_has_got_the_number_of_a_dead_server(tmp_path, is_server):
    with process_in_pid_file(tmp_path, is_server) as process:
        quickstart(tmp_path, 'stop')
    assert (process.returncode != 0) == is_server


def test_variables_of_the_client_lead_to_no_other_server(tmp_path):
    with process_in_pid_file(tmp_path, is_server=True):
        assert 'through socket' in quickstart(tmp_path, 'status', MYSQL_HOST='127.0.0.1', MYSQL_TCP_PORT='1')
