# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Copies of the distribution with a bug in their Java classes, which a generator must find."""
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path

from rig import ROOT, require


def plant(changes: Iterable[tuple[str, str, str]], dist: Path, planted: Path) -> None:
    """Makes `planted`, a copy of `dist`. Each change has a source file, what stands there, and what stands there instead."""
    shutil.copytree(dist, planted, symlinks=True, ignore=shutil.ignore_patterns('*.aot'))  # the cache would hold the right classes
    java = subprocess.run([f'{ROOT}/build/java-home'], check=True, stdout=subprocess.PIPE, text=True)
    tools = f'{java.stdout.strip()}/bin'
    texts: dict[str, str] = {}
    for source, right, wrong in changes:
        text = texts.get(source) or Path(ROOT, source).read_text()
        require(right in text, f'{source} has no "{right}" any more')
        texts[source] = text.replace(right, wrong)
    for source, text in texts.items():
        with tempfile.TemporaryDirectory() as work:
            changed = Path(work, Path(source).name)
            # The distribution has no jar for these annotations.
            changed.write_text(re.sub(r'import org\.jspecify.*|@Nullable', '', text))
            subprocess.run([f'{tools}/javac', '-J-XX:TieredStopAtLevel=1', '-nowarn', '-proc:none', '-d', work, '-cp', f'{dist}/lib/*',
                            changed], check=True)
            jar, = planted.glob(f'lib/carillon-{Path(source.split("/src/")[0]).name}-[0-9]*.jar')
            subprocess.run([f'{tools}/jar', '--update', '--file', jar, '-C', work, 'io'], check=True)
