# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The my.cnf of docs/by-hand.md makes a data directory, and lets no server start without the plugin."""
import subprocess
from pathlib import Path

from mysql.five_lines import documented_lines
import pytest

from rig import mysql, own_tmpdir
from rig.host import SERVER_USER, give_to_server

pytestmark = pytest.mark.full


def test_documented_settings_initialize_and_need_the_plugin(place):
    mysql.install()
    mysql.stage()
    give_to_server(place)
    settings = {**documented_lines(), 'bind_address': '127.0.0.1', 'port': mysql.BASE, 'user': SERVER_USER, 'datadir': f'{place}/data',
                'tmpdir': own_tmpdir(place), 'socket': f'{place}/s.sock', 'plugin_dir': mysql.PLACE / 'plugins',
                'secure_file_priv': 'NULL'}
    Path(place, 'my.cnf').write_text('[mysqld]\n' + ''.join(f'{name} = {value}\n' for name, value in settings.items()), encoding='utf-8')

    def mysqld(*options):
        return subprocess.run([mysql.HOME / 'bin/mysqld', f'--defaults-file={place}/my.cnf', *mysql.SMALLEST_REDO_LOG, *options],
                              capture_output=True, text=True, check=False, timeout=120)
    made = mysqld('--initialize')
    assert made.returncode == 0, made.stderr
    assert Path(place, 'data/mysql.ibd').exists() and not Path(place, 'data.carillon').exists()
    refused = mysqld(f'--plugin-dir={place}')
    assert refused.returncode == 1 and 'libcarillon_mysql.so' in refused.stderr
