# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Moves the time of day for one node's sidecar and archiver, while the machine's clock stays as it is."""
import shlex
import struct
import subprocess
from pathlib import Path

from rig import HERE


def make_movable(dist: Path) -> None:
    """Changes a copy of the distribution. Its launcher must preload the library, because the provider clears LD_PRELOAD."""
    library, launcher = dist / 'lib/moved-clock.so', dist / 'bin/carillon'
    subprocess.run(['cc', '-shared', '-fPIC', '-o', library, f'{HERE}/moved-clock.c'], check=True)
    launcher.write_text(launcher.read_text().replace('\n', f'\nexport LD_PRELOAD={shlex.quote(str(library))}\n', 1))


def move_clock(state_directory: Path, seconds: int) -> None:
    """From now on the node's clock is so much ahead."""
    with open(f'{state_directory}.clock', 'r+b') as file:
        file.write(struct.pack('q', seconds))
