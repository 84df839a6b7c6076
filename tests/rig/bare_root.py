# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A Debian that has nothing but what debootstrap installs, in a directory, with this machine's network. The test is `isolated`."""
import os
import pty
import select
import shutil
import subprocess
from pathlib import Path

from rig import ROOT, require
from rig.machines import ENVIRONMENT, Image, mount_system, overlay, run

CHECKOUT = '/srv/carillon'
PATIENCE_S = 30
USER, USER_ID = 'newcomer', 1500
# How this machine reaches the repositories of Debian, Maven and conda-forge, where that takes a proxy or a CA of its own.
PROXIES = ('http_proxy', 'https_proxy', 'no_proxy')
OWN_AUTHORITIES = '/usr/local/share/ca-certificates'
TRUSTED = '/etc/ssl/certs/ca-certificates.crt'


class BareRoot:
    """A new Debian `release` in `place`/`name`. Its mounts stay until the process ends, so each root needs a name of its own."""

    def __init__(self, place: str, name: str, release: int) -> None:
        self.path, self.release = Path(place, name), release
        self.environment = {**ENVIRONMENT, **{name: os.environ[name] for name in PROXIES if name in os.environ}}
        self.is_root = True
        maven = Path(place, f'{name}.maven')
        require(not self.inside('/proc').is_mount(), f'{self.path} is in use')
        image = Image(place, 'bare', (), release=release)
        image.make()
        for old in (self.path, maven):
            shutil.rmtree(old, ignore_errors=True)
        run('cp', '-a', image.layer, str(self.path))
        if os.path.isdir(OWN_AUTHORITIES):
            shutil.copytree(OWN_AUTHORITIES, self.inside(OWN_AUTHORITIES), dirs_exist_ok=True)
        run('mount', '--bind', str(self.path), str(self.path))  # unshare needs / to be a mount
        mount_system(str(self.path))
        # What Maven has downloaded on this machine need not come again. The root's own downloads stay in the root.
        downloads = Path.home() / '.m2/repository'
        if downloads.is_dir():
            repository = self.inside(f'{ENVIRONMENT["HOME"]}/.m2/repository')
            repository.mkdir(parents=True, exist_ok=True)
            run('mount', '--bind', overlay(place, maven.name, str(maven), [str(downloads)]), str(repository))

    def inside(self, path: str) -> Path:
        """Where this process finds a file of the root."""
        return self.path / path.lstrip('/')

    def check_out(self, commit: str) -> None:
        """Puts that commit of this repository at CHECKOUT."""
        checkout = str(self.inside(CHECKOUT))
        run('git', 'init', '--quiet', checkout)
        run('git', '-C', checkout, 'fetch', '--quiet', ROOT, commit)
        run('git', '-C', checkout, 'checkout', '--quiet', '--force', commit)

    def add_micromamba(self) -> None:
        """This machine's, with the CAs that it trusts: a bare Debian has none."""
        program = shutil.which('micromamba')
        require(program, 'this machine has no micromamba to give to the root')
        shutil.copy(str(program), self.inside('/usr/local/bin'))
        shutil.copy(TRUSTED, self.inside('/etc/micromamba-authorities.pem'))
        self.environment['MAMBA_SSL_VERIFY'] = '/etc/micromamba-authorities.pem'

    def become_user(self) -> None:
        """From now on scripts run as an ordinary user without sudo, who owns the checkout."""
        home = f'/srv/{USER}'
        self.do(f'useradd --create-home --home-dir {home} --uid {USER_ID} {USER} && if [ -d ~/.m2 ]; then cp -a ~/.m2 {home}; fi')
        self.do(f'chown -R {USER}: {home} {CHECKOUT}')
        self.environment.update(HOME=home, PATH='/usr/local/bin:/usr/bin:/bin')
        self.is_root = False

    def command(self, script: str) -> list[str]:
        print(f'debian{self.release}{"#" if self.is_root else "$"} {script}', flush=True)
        user = [] if self.is_root else [f'--userspec={USER_ID}:{USER_ID}']
        directory = CHECKOUT if self.inside(CHECKOUT).exists() else '/'
        return ['/usr/sbin/chroot', *user, str(self.path), 'bash', '-c', f'cd {directory} && {script}']

    def shell(self, script: str) -> tuple[int, str]:
        """Runs the script, in CHECKOUT if that exists, and shows its output as it comes. Returns exit status and output."""
        lines = []
        with subprocess.Popen(self.command(script), env=self.environment, text=True, errors='replace', stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            for line in process.stdout or ():
                lines.append(line)
                print(f'    {line}', end='', flush=True)
        return process.returncode, ''.join(lines)

    def do(self, script: str) -> str:
        """The same for a script that must succeed; returns its output."""
        status, said = self.shell(script)
        require(status == 0, f'on Debian {self.release}, `{script}` exited with {status}')
        return said

    def converse(self, script: str, *dialogue: tuple[str, str]) -> None:
        """Runs the script on a terminal. For each pair of the dialogue, waits until the first text appears, and types the second."""
        terminal, its_end = pty.openpty()
        process = subprocess.Popen(['setsid', '--ctty', '--wait', *self.command(script)], env={**self.environment, 'TERM': 'dumb'},
                                   stdin=its_end, stdout=its_end, stderr=its_end)
        try:
            for awaited, typed in dialogue:
                shown = ''
                while awaited not in shown:
                    require(select.select([terminal], [], [], PATIENCE_S)[0], f'`{script}` does not show "{awaited}", but: {shown}')
                    shown += os.read(terminal, 4096).decode(errors='replace')
                os.write(terminal, f'{typed}\n'.encode())
        finally:
            process.kill()
            process.wait()
            os.close(terminal)
            os.close(its_end)
