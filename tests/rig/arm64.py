# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A Debian for arm64 in a directory of an amd64 machine, whose programs qemu runs. The test has the mark `isolated`."""
import os
import subprocess
from pathlib import Path

from rig import require
from rig.machines import ENVIRONMENT, POLICY, Image, mount_system, run

# The start of an ELF file for arm64, and the bits of it that count: both kinds of executable, and any ABI of the system.
ELF_HEADER = '7f454c46 02010100 00000000 00000000 0200b700'
ELF_MASK = 'ffffffff ffffff00 ffffffff ffffffff feffffff'
# Graviton 2 and Ampere Altra. With qemu's default processor, which signs pointers, programs are several times slower.
PROCESSOR = 'neoverse-n1'


class Emulator:
    """
    A user namespace in which the kernel starts programs for arm64 with `qemu`, a static program. Users are the same as outside. The
    registration belongs to the namespace, so the machine's other processes never see it, and it ends with the namespace's last process.
    """

    def __init__(self, qemu: str) -> None:
        self.holder = subprocess.Popen(['unshare', '--user', '--mount', 'sh', '-c', 'echo; read -r _'], stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE)
        require(self.holder.stdout and self.holder.stdout.readline(), 'this kernel makes no user namespace')
        for ids in ('uid_map', 'gid_map'):
            Path(f'/proc/{self.holder.pid}/{ids}').write_text('0 0 4294967295\n', encoding='ascii')
        header, mask = (''.join(f'\\x{byte:02x}' for byte in bytes.fromhex(text)) for text in (ELF_HEADER, ELF_MASK))
        # P: the program keeps its name. F: the kernel opens qemu now, so qemu need not be in the root.
        registered = subprocess.run(['nsenter', '-t', str(self.holder.pid), '--user', '--mount', 'sh', '-ec',
                                     'mount -t binfmt_misc binfmt_misc /mnt; cat >/mnt/register'],
                                    input=f':arm64:M::{header}:{mask}:{qemu}:PF', stderr=subprocess.PIPE, text=True, check=False)
        require(registered.returncode == 0, f'qemu cannot be registered in a user namespace, which needs Linux 6.7: {registered.stderr}')

    def entering(self) -> list[str]:
        """The words before a command that runs in the namespace."""
        return ['nsenter', '-t', str(self.holder.pid), '--user', 'env', f'QEMU_CPU={PROCESSOR}']


class Arm64Image(Image):
    """The same Debian as the image `like`, which is for this machine, but for arm64, and with these packages."""

    def __init__(self, like: Image, emulator: Emulator, packages: tuple[str, ...]) -> None:
        super().__init__(like.place, 'arm64', packages, release=like.release)
        self.apt, self.emulator = Path(like.layers()[-1], 'etc/apt'), emulator

    def bootstrap(self) -> None:
        _, uri, suite, *_ = (self.apt / 'sources.list').read_text(encoding='utf-8').split()
        run('debootstrap', '--arch=arm64', '--foreign', '--variant=minbase', suite, self.layer, uri)
        inside = [*self.emulator.entering(), 'chroot', self.layer]
        # As in any container, debootstrap may not mount or make devices there.
        run(*inside, '/debootstrap/debootstrap', '--second-stage', env={**ENVIRONMENT, 'container': 'lxc'})
        for name in ('apt/sources.list', 'apt/apt.conf.d/99-of-the-host', 'resolv.conf', f'..{POLICY}'):
            run('cp', os.path.normpath(f'{self.apt}/../{name}'), os.path.normpath(f'{self.layer}/etc/{name}'))
        run('mount', '--bind', self.layer, self.layer)
        mount_system(self.layer)
        run(*inside, 'apt-get', 'update', '-qq', env=ENVIRONMENT)
        run(*inside, 'apt-get', 'install', '-y', '-qq', '--no-install-recommends', *self.packages, env=ENVIRONMENT)
        run('umount', '-R', self.layer)
