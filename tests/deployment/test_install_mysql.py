# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""build/install-mysql with programs that only stand for a server and its sources."""
import subprocess
from pathlib import Path

import pytest

from rig import ROOT


def script(path, body):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f'#!/bin/bash\n{body}\n')
    path.chmod(0o755)


@pytest.mark.parametrize(('installed', 'micromamba_works', 'source'), [
    ('8.0.41-0ubuntu0.22.04.1', True, 'installed'), ('8.4.2', True, 'installed'), ('10.11.18-MariaDB', True, 'conda-forge'),
    ('8.0.26', True, 'conda-forge'), ('9.1.0', False, 'maven')])
def test_mysql_comes_from_the_cheapest_source(place, installed, micromamba_works, source):
    place = Path(place)
    script(place / 'usr/sbin/mysqld', f'echo "mysqld  Ver {installed} for Linux"; echo "plugin-dir  {place}/usr/plugin/"; echo installed')
    for name in ('bin/mysql', 'bin/mysqldump', 'plugin/mysql_clone.so'):
        script(place / 'usr' / name, 'exit 0')
    for name, program, works in (('conda-forge', 'usr/sbin/micromamba', micromamba_works), ('maven', 'build/fetch-mysql', True)):
        script(place / name, f'echo {name}')
        script(place / program, f'install -D {place}/{name} {place}/target/bin/mysqld; exit {int(not works)}')
    # The machine's own servers are hidden, since the script would rightly prefer them.
    text = Path(ROOT, 'build/install-mysql').read_text(encoding='utf-8')
    script(place / 'build/install-mysql', text.replace(' /usr/sbin/mysqld /usr/local/mysql/bin/mysqld /opt/mysql/bin/mysqld', ''))
    subprocess.run([place / 'build/install-mysql', place / 'target'], env={'PATH': f'{place}/usr/sbin:/usr/bin'}, check=True)
    assert subprocess.check_output([place / 'target/bin/mysqld'], text=True).split()[-1] == source


def test_callers_at_the_same_time_share_one_installation(tmp_path):
    script(tmp_path / 'micromamba', f'echo once >>{tmp_path}/calls; install -D /bin/true {tmp_path}/target/bin/mysqld')
    command = [f'{ROOT}/build/install-mysql', tmp_path / 'target', '8.4.2']
    callers = [subprocess.Popen(command, env={'PATH': f'{tmp_path}:/usr/bin'}) for _ in range(8)]
    assert [caller.wait() for caller in callers] == [0] * 8
    assert (tmp_path / 'calls').read_text() == 'once\n'
