# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Data directories that are made once for all workers, since a copy is much faster than a new one."""
import fcntl
import shutil
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path

from rig.host import give_to_server, shared_scratch


def copy_saved(name: str, sources: Iterable[str | Path], make: Callable[[Path], None], target: Path) -> None:
    """Copies the data directory of that name to `target`. First `make` fills a new one, if one of the files `sources` has changed."""
    place = Path(shared_scratch('bench'), 'saved', name)
    data, noted = place / 'n1/data', place / 'version'
    version = str([(Path(file).stat().st_size, int(Path(file).stat().st_mtime)) for file in sources])
    place.parent.mkdir(parents=True, exist_ok=True)
    with open(f'{place}.lock', 'wb') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not noted.exists() or noted.read_text(encoding='ascii') != version:
            shutil.rmtree(place, ignore_errors=True)
            data.parent.mkdir(parents=True)
            give_to_server(data.parent)
            make(data)
            noted.write_text(version, encoding='ascii')
        subprocess.run(['cp', '-aT', data, target], check=True)
