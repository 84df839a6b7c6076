# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A machine with Debian's own kernel in QEMU, for what that kernel enforces.

It is always emulated, and so some thirty times slower than its host. A host that is itself virtual can offer a /dev/kvm that opens
but cannot run this kernel; QEMU then pauses the machine for good, and does not fall back to emulation.
"""
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from rig import ROOT, machines, require, until
from rig.machines import HUB, Machine, run

# The machine's image must have them.
PACKAGES = ('linux-image-cloud-amd64', 'initramfs-tools', 'openssh-server')
PATIENCE_S = 1800


class VirtualMachine:
    """It has the files and the address of `original`, which must be switched off, and takes commands from `neighbour` by SSH."""

    def __init__(self, original: Machine, neighbour: Machine, place: str) -> None:
        self.original, self.neighbour, self.place, self.name = original, neighbour, place, original.name
        self.address = f'10.0.0.{self.name[1:]}'
        run(f'{ROOT}/build/install-packages', 'qemu-system-x86', 'openssh-client', 'e2fsprogs')
        run('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', f'{place}/key')
        keys = Path(original.path(machines.ENVIRONMENT['HOME']), '.ssh/authorized_keys')
        keys.parent.mkdir(exist_ok=True)
        shutil.copy(f'{place}/key.pub', keys)
        Path(place, 'known').write_text(f'{self.address} {original.read("/etc/ssh/ssh_host_ed25519_key.pub")}', encoding='ascii')

    @contextmanager
    def running(self, kernel_options: str) -> Iterator[None]:
        disk, boot = Path(self.place, 'disk'), Path(self.original.path('/boot'))
        run('mke2fs', '-q', '-t', 'ext4', '-d', self.original.root, str(disk), '8G')
        run('ip', '-n', self.name, 'link', 'set', 'eth0', 'down')
        run('ip', '-n', HUB, 'tuntap', 'add', 'virtual', 'mode', 'tap')
        run('ip', '-n', HUB, 'link', 'set', 'virtual', 'master', 'bridge0', 'up')
        command = ['ip', 'netns', 'exec', HUB, 'qemu-system-x86_64', '-machine', 'accel=tcg', '-cpu', 'Westmere', '-smp', '2',
                   '-m', '3G', '-nodefaults', '-display', 'none', '-serial', f'file:{self.place}/console', '-device', 'virtio-rng',
                   '-drive', f'file={disk},format=raw,if=virtio,cache=unsafe',
                   '-nic', 'tap,ifname=virtual,script=no,downscript=no,model=virtio',
                   '-kernel', str(max(boot.glob('vmlinuz-*'))), '-initrd', str(max(boot.glob('initrd.img-*'))), '-append',
                   'root=/dev/vda rw init=/lib/systemd/systemd console=ttyS0 mitigations=off net.ifnames=0 '
                   f'ip={self.address}:::255.255.255.0::eth0:off {kernel_options}']
        with subprocess.Popen(command, stdin=subprocess.DEVNULL) as qemu:
            try:
                until(lambda: qemu.poll() is not None or self.shell('true').returncode == 0, 'the virtual machine boots', PATIENCE_S, 5)
                require(qemu.poll() is None, f'QEMU has exited; see {self.place}/console')
                self.shell('systemctl is-system-running --wait')
                yield
            finally:
                qemu.kill()
                disk.unlink()
                run('ip', '-n', HUB, 'link', 'delete', 'virtual')

    def shell(self, script: str, text: str | None = None, seconds: int = PATIENCE_S) -> subprocess.CompletedProcess[str]:
        return subprocess.run(['ip', 'netns', 'exec', self.neighbour.name, 'ssh', '-F', 'none', '-i', f'{self.place}/key', '-o',
                               f'UserKnownHostsFile={self.place}/known', self.address,
                               shlex.join(['bash', '-eo', 'pipefail', '-c', script])],
                              env=machines.ENVIRONMENT, input=text or '', stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              errors='replace', check=False, timeout=max(seconds, PATIENCE_S))

    def do(self, *command: str) -> str:
        done = self.shell(shlex.join(command))
        require(done.returncode == 0, f'{shlex.join(command)} on {self.name} ended with {done.returncode}: {done.stdout[-2000:]}')
        return done.stdout.strip()
