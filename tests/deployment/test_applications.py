# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""MediaWiki, WordPress, Zabbix's schema and Keystone install and work through an endpoint, and the guard refuses none of their statements.

All settings are the default ones. Debian's packages are only unpacked.
"""
import gzip
import os
import subprocess
from pathlib import Path

import pytest

from rig import ROOT
from rig.endpoints import HOST

from deployment.debian_packages import downloaded

PACKAGES = ('mediawiki', 'mediawiki-classes', 'wordpress', 'zabbix-server-mysql')
PASSWORD = 'a-long-secret-for-tests'

pytestmark = [pytest.mark.long, pytest.mark.mariadb]


def run(*command, text=None, **options):
    done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=900, check=False, **options)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-3000:]
    return done.stdout


@pytest.fixture(scope='module')
def share(shared_place):
    """What would be /usr/share."""
    run(f'{ROOT}/build/install-packages', 'php-cli', 'php-mysql', 'php-intl', 'php-mbstring', 'php-xml')
    for package in downloaded(PACKAGES, ['python3-keystone']):
        run('dpkg-deb', '-x', package, shared_place)
    for link in [path for path in Path(shared_place).rglob('*') if path.is_symlink() and os.readlink(path).startswith('/')]:
        target = shared_place + os.readlink(link)
        link.unlink()
        link.symlink_to(target)
    return Path(shared_place, 'usr/share')


class Site:
    """A database, and an account of the same name that has no other privileges."""

    def __init__(self, endpoints, name, options=''):
        self.cluster, self.name, self.port = endpoints[0].cluster, name, endpoints[1].port
        self.cluster.sql(1, f'create database {name} {options}', f"create user {name} identified by '{PASSWORD}'",
                         f'grant all on {name}.* to {name}')
        for node in self.cluster.nodes:
            self.cluster.drained(node)

    def sql(self, text):
        return run('mariadb', '--no-defaults', f'-h{HOST}', f'-P{self.port}', f'-u{self.name}', f'-p{PASSWORD}', '-N',
                   '--default-character-set=utf8mb4', self.name, text=text).strip()

    def require_no_refusal_and_equal_nodes(self, tables_min):
        """Returns the tables whose rows stay on their node."""
        assert [int(self.cluster.status(node, 'Carillon_guard_refusals')) for node in self.cluster.nodes] == [0, 0, 0]
        local = {table for table, in self.cluster.sql(1, 'select table_name from information_schema.tables '
                                                         f"where table_schema = '{self.name}' and engine != 'InnoDB'")}
        first, *others = ([table for table in self.cluster.fingerprint(node, self.name) if table[0] not in local]
                          for node in self.cluster.nodes)
        assert others == [first, first] and len(first) >= tables_min
        return local


def test_mediawiki(shared_endpoints, share, tmp_path):
    site = Site(shared_endpoints, 'wiki')

    def maintenance(script, *arguments, text=None):
        settings = () if script == 'install' else ('--conf', tmp_path / 'LocalSettings.php')
        return run('php', share / f'mediawiki/maintenance/{script}.php', *settings, *arguments, text=text)
    maintenance('install', '--confpath', tmp_path, '--dbserver', f'{HOST}:{site.port}', '--dbname', 'wiki', '--dbuser', 'wiki', '--dbpass',
                PASSWORD, '--pass', PASSWORD, '--server', 'http://localhost', '--extensions', 'AbuseFilter,OATHAuth', 'Test', 'Admin')
    maintenance('update', '--quick')
    maintenance('createAndPromote', '--sysop', 'Ann', PASSWORD)
    for title, text in (('Bell', 'A [[tower]] has it. [[Category:Music]]'), ('Bell', 'It rings 🔔. [[Category:Music]]'), ('Tower', 'High')):
        maintenance('edit', '--user', 'Ann', title, text=text)
    maintenance('moveBatch', text='Bell|Carillon\n')
    maintenance('deleteBatch', text='Tower\n')
    maintenance('runJobs')
    maintenance('rebuildall')
    assert 'It rings 🔔' in maintenance('getText', 'Carillon')
    assert site.sql("select si_title from searchindex where match (si_text) against ('rings')") == 'carillon'
    assert site.require_no_refusal_and_equal_nodes(55) == set()


def test_wordpress(shared_endpoints, share):
    site = Site(shared_endpoints, 'blog')
    said = [run('php', Path(__file__).with_name('use_wordpress.php'), share / 'wordpress', f'{HOST}:{site.port}', 'blog', PASSWORD, step)
            for step in ('install', 'use')]
    assert said == ['installed\n', 'It rings 🔔 twice: 1 comment\n']
    assert site.require_no_refusal_and_equal_nodes(12) == set()


def test_zabbix(shared_endpoints, share):
    """The schema with its templates, the change to primary keys for the history, and what the server and its housekeeper write."""
    site = Site(shared_endpoints, 'zabbix', 'character set utf8mb4 collate utf8mb4_bin')

    def script(name):
        return gzip.decompress(next((share / 'zabbix-server-mysql').rglob(f'{name}.sql.gz')).read_bytes()).decode()
    site.sql(script('schema') + script('images'))
    # The templates are one transaction of more than 100,000 lines. A request for each line would take most of this test's time.
    lines = script('data').splitlines()
    site.sql('delimiter //\n' + ''.join('\n'.join(lines[at:at + 200]) + '//\n' for at in range(0, len(lines), 200)))
    site.sql('insert into history (itemid, clock, value, ns) select itemid, 1, 0.5, 0 from items')
    site.sql(script('history_pk_prepare'))
    site.sql("""insert ignore into history select * from history_old; drop table history_old;
                insert into trends (itemid, clock, num, value_avg) select itemid, 0, count(*), avg(value) from history group by itemid;
                delete from history where clock < 2 limit 5000;
                delete items from items join hosts using (hostid) where host = 'Zabbix server'""")
    assert int(site.sql('select count(*) from trends')) > 5000
    assert site.require_no_refusal_and_equal_nodes(150) == set()


def test_keystone(shared_endpoints, share, tmp_path):
    site = Site(shared_endpoints, 'keystone')
    (tmp_path / 'keystone.conf').write_text(f"""[DEFAULT]
log_file = {tmp_path}/keystone.log
[database]
connection = mysql+pymysql://keystone:{PASSWORD}@{HOST}:{site.port}/keystone
[identity]
password_hash_rounds = 4
""" + ''.join(f'[{keys}]\nkey_repository = {tmp_path}/keys\n' for keys in ('fernet_tokens', 'fernet_receipts', 'credential')))
    environment = {**os.environ, 'OS_KEYSTONE_CONFIG_DIR': str(tmp_path),
                   'PYTHONPATH': f'{share.parent}/lib/python3/dist-packages:{os.environ.get("PYTHONPATH", "")}'}
    for command in (['db_sync'], ['fernet_setup', f'--keystone-user={os.getuid()}', f'--keystone-group={os.getgid()}'],
                    ['bootstrap', '--bootstrap-password', PASSWORD]):
        run('/usr/bin/python3', share.parent / 'bin/keystone-manage', '--config-dir', tmp_path, *command, env=environment)
    assert run('/usr/bin/python3', Path(__file__).with_name('use_keystone.py'), PASSWORD, env=environment) == 'ringer\n'
    assert site.require_no_refusal_and_equal_nodes(45) == set()
