# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Copies of servers and libraries in which a name is another one. They stand for releases that have dropped or added something."""
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from rig import require


def copy_with_names(original: str | Path, copy: Path, names: dict[str, str]) -> Path:
    """A new name may be shorter than the old one only where it ends a string."""
    content = Path(original).read_bytes()
    for old, new in names.items():
        require(old.encode() in content and len(new) <= len(old), f'{original} has no {old} that {new} could replace')
        content = content.replace(old.encode(), new.encode().ljust(len(old), b'\0'))
    copy.write_bytes(content)
    copy.chmod(0o755)
    return copy


def misspelt(*names: str) -> dict[str, str]:
    return {name: name[:-1] + 'Q' for name in names}


@contextmanager
def changed_library(library: Path, names: dict[str, str]) -> Iterator[None]:
    """Servers that start meanwhile load the changed library. Running servers keep theirs."""
    original = library.rename(library.with_suffix('.original'))
    try:
        copy_with_names(original, library, names)
        yield
    finally:
        original.replace(library)
