# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Namespaces that look like the image to `carillon run`."""
import shutil
import signal
import subprocess
import uuid
from contextlib import contextmanager
from pathlib import Path

from rig import HERE, ROOT, mysql, until

LIKE_THE_IMAGE = '''
place=$1 && shift
mount --bind "$place/etc" /etc/mysql
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /var/lib
mkdir /run/mysqld /var/lib/mysql
mount --bind "$place/volume" /var/lib/mysql
ln -s /run/mysqld/carillon /var/lib/carillon
mount -t tmpfs tmpfs /sys/fs/cgroup
if [ -n "${MEMORY_LIMIT:-}" ]; then
    mkdir /sys/fs/cgroup/memory
    echo "$MEMORY_LIMIT" | tee /sys/fs/cgroup/memory.max >/sys/fs/cgroup/memory/memory.limit_in_bytes
fi
hostname "$HOST"
ip link set lo up
exec "$place/dist/bin/carillon" run "$@"
'''


class Container:
    """The image with this `server`, and a volume."""

    def __init__(self, place, server):
        self.place, self.server, self.volume, self.log = place, server, Path(place, 'volume'), Path(place, 'run.log')
        subprocess.run([f'{HERE}/stage-dist', place], check=True)
        for directory in 'etc/conf.d', 'volume':
            Path(place, directory).mkdir(parents=True)
        settings = subprocess.check_output([f'{ROOT}/dist/bin/carillon', 'recipe', 'settings', server, '--replication'], text=True)
        settings += Path(ROOT, f'packaging/container/{server}.cnf').read_text(encoding='utf-8')
        self.path = '/usr/sbin:/usr/bin'
        if server == 'mysql':
            mysql.install()
            mysql.stage()
            self.path = f'{mysql.HOME}/bin:/usr/bin'  # without MariaDB's server
            settings += f'[mysqld]\nplugin_dir = {mysql.plugin_dir()}\ninnodb_redo_log_capacity = 8M\n'
        else:
            settings += '[mariadb]\ninnodb_log_file_size = 8M\n'
        Path(place, 'etc/my.cnf').write_text(settings.replace('/usr/lib/carillon/', f'{place}/dist/lib/'), encoding='utf-8')

    def command(self, *variables):
        return ['unshare', '--mount', '--net', '--uts', 'env', '-u', 'HOSTNAME', f'PATH={self.path}', f'HOST={uuid.uuid4().hex[:12]}',
                *variables, 'sh', '-ec', LIKE_THE_IMAGE, '-', self.place]

    def copy_volume(self):
        original = self.volume.rename(self.volume.with_name('original'))
        subprocess.run(['cp', '-a', original, self.volume], check=True)
        shutil.rmtree(original)

    def fill_as_plain_server(self, accounts=''):
        """The volume gets a table with the row 7, and root without a password."""
        script = Path(self.place, 'plain.sql')
        script.write_text('FLUSH PRIVILEGES;\nCREATE DATABASE shop;\nCREATE TABLE shop.t (id INT PRIMARY KEY);\n'
                          f'INSERT INTO shop.t VALUES (7);\n{accounts}\n', encoding='utf-8')
        program, *options = {
            'mysql': ['mysqld', '--user=root', '--initialize-insecure', f'--init-file={script}'],
            'mariadb': ['mariadb-install-db', '--auth-root-authentication-method=normal', '--skip-test-db', f'--extra-file={script}'],
        }[self.server]
        subprocess.run(['env', f'PATH={self.path}', program, '--no-defaults', f'--datadir={self.volume}', *options], check=True)

    def refusal(self, *variables):
        done = subprocess.run(self.command(*variables), capture_output=True, text=True, check=False, timeout=300)
        assert done.returncode == 1, done.stderr
        return done.stderr

    @contextmanager
    def running(self, *variables, options=(), first=None):
        """A function that runs a command in the ready container. `first` has words of the probe, and the command that answers them."""
        with self.log.open('w') as output:
            node = subprocess.Popen([*self.command(*variables), *options], stdout=output, stderr=output)

        def inside(*command):
            return subprocess.run(['nsenter', f'--target={node.pid}', '--mount', '--net', '--root', '--wd', 'env', f'PATH={self.path}',
                                   *command], capture_output=True, text=True, check=False)

        def probe():
            assert node.poll() is None, self.log.read_text()
            answer = inside(f'{self.place}/dist/bin/carillon', 'run', 'ready')
            assert ('The node is ready.' in answer.stdout) == (answer.returncode == 0), answer
            return answer
        try:
            if first:
                until(lambda: first[0] in probe().stdout, f'the probe says "{first[0]}"', 300, 0.3)
                done = inside(*first[1])
                assert done.returncode == 0, done.stderr
            until(lambda: probe().returncode == 0, 'the node is ready', 300, 0.3)
            yield inside
        finally:
            node.send_signal(signal.SIGTERM)
            status = node.wait()
        assert status == 0
