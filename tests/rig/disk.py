# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A file system of its own for directories of a node: it can become full, read-only, or lose its power."""
import fcntl
import os
import struct
import subprocess
import uuid
from pathlib import Path

from rig import require
from rig.host import give_to_server

# <linux/fs.h>: FS_IOC_SHUTDOWN, and that what the journal holds in memory is not written either.
SHUTDOWN, WITHOUT_THE_LOG = 0x8004587D, 2
BOOT_ID = '/proc/sys/kernel/random/boot_id'


class Disk:
    """For the directories `names` of node `node`, which is down."""

    def __init__(self, cluster, node, megabytes, *names, options=''):
        self.node = os.path.dirname(cluster.socket(node))
        self.names = names
        self.options = f'loop,errors=remount-ro{options}'
        self.at = self.node + '-disk'
        self.image = self.at + '.img'
        self.filler = os.path.join(self.at, 'filler')
        for directory in (self.at, *(os.path.join(self.node, name) for name in names)):
            os.makedirs(directory, exist_ok=True)
        with open(self.image, 'wb') as file:
            file.truncate(megabytes << 20)
        subprocess.run(['mkfs.ext4', '-q', '-m', '0', self.image], check=True)
        self.mount()

    def path(self, name):
        return os.path.join(self.at, name)

    def mount(self):
        subprocess.run(['mount', '-o', self.options, self.image, self.at], check=True)
        for name in self.names:
            os.makedirs(self.path(name), exist_ok=True)
            give_to_server(self.path(name))
            subprocess.run(['mount', '--bind', self.path(name), os.path.join(self.node, name)], check=True)

    def unmount(self):
        for name in self.names:
            subprocess.run(['umount', os.path.join(self.node, name)], check=True)
        subprocess.run(['umount', self.at], check=True)

    def close(self):
        self.unmount()
        os.remove(self.image)

    def fill(self):
        with open(self.filler, 'wb', buffering=0) as file:
            for block in (1 << 20, 1 << 12):
                try:
                    while True:
                        file.write(bytes(block))
                except OSError as full:
                    require('No space left' in str(full), str(full))

    def fill_up_to(self, free_megabytes: int) -> None:
        state = os.statvfs(self.at)
        with open(self.filler, 'wb') as file:
            os.posix_fallocate(file.fileno(), 0, state.f_bavail * state.f_frsize - (free_megabytes << 20))

    def make_room(self):
        os.remove(self.filler)

    def become_read_only(self):
        """As the kernel makes it when it meets an error."""
        subprocess.run(['mount', '-o', 'remount,abort', self.at], check=True)

    def repair(self):
        self.unmount()
        run = subprocess.run(['e2fsck', '-fy', self.image], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        require(run.returncode in (0, 1), f'e2fsck ended with {run.returncode}:\n{run.stdout}')
        self.mount()

    def lose_power(self):
        """Whatever was not brought to the device is gone, for whoever mounts it next; until then all that is tried fails."""
        directory = os.open(self.at, os.O_RDONLY)
        try:
            fcntl.ioctl(directory, SHUTDOWN, struct.pack('I', WITHOUT_THE_LOG))
        finally:
            os.close(directory)

    def restart(self):
        """The machine is back: the kernel replays the journal."""
        self.unmount()
        self.mount()


def boot(directory):
    """The processes of this mount namespace see another boot of the machine from now on; `directory` has a file for that."""
    while os.path.ismount(BOOT_ID):
        subprocess.run(['umount', BOOT_ID], check=True)
    file = os.path.join(directory, 'boot_id')
    with open(file, 'w') as out:
        out.write(f'{uuid.uuid4()}\n')
    subprocess.run(['mount', '--bind', file, BOOT_ID], check=True)


class MemoryDisk:
    """A tmpfs over a directory, which shrinks and grows while servers use it."""

    def __init__(self, at: str | Path) -> None:
        self.at = at
        subprocess.run(['mount', '-t', 'tmpfs', '-o', 'size=4g,mode=0755', 'small', at], check=True)
        give_to_server(at)

    def leave_free(self, megabytes: int) -> None:
        state = os.statvfs(self.at)
        used = (state.f_blocks - state.f_bfree) * state.f_frsize
        subprocess.run(['mount', '-o', f'remount,size={used + (megabytes << 20)}', self.at], check=True)

    def close(self) -> None:
        subprocess.run(['umount', '--lazy', self.at], check=True)
