# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of a page that needs a container engine or Kubernetes, which the machines of deployment/manual.py lack."""
import re
import subprocess
from pathlib import Path

from rig import ROOT, require

PART = re.compile(r'(?m)^```(\w*)\n((?s:.*?))^```$|((?:^    .*\n)+)')


def text_of(page: str, section: str | None = None) -> str:
    text = Path(ROOT, 'docs', page).read_text(encoding='utf-8')
    return text if section is None else re.split(r'\n##+ ', text.split(f'## {section}\n')[1])[0]


def fenced(text: str, language: str) -> list[str]:
    return [part[2] for part in PART.finditer(text) if part[1] == language]


def run_blocks(text: str, directory: str | Path, before: str = '') -> None:
    """Runs all indented blocks in one shell. A block of kind `text` that follows such a block directly must be in their output."""
    parts = list(PART.finditer(text))
    script = before + ''.join(re.sub(r'(?m)^    ', '', part[3]) for part in parts if part[3])
    done = subprocess.run(['bash', '-ex', '-c', script], cwd=directory, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)
    require(done.returncode == 0, f'a command of the page has failed:\n{done.stdout[-3000:]}')
    for command, shown in zip(parts, parts[1:]):
        if command[3] and shown[1] == 'text' and not text[command.end():shown.start()].strip():
            require(shown[2] in done.stdout, f'the page shows\n{shown[2]}but its commands print:\n{done.stdout}')
