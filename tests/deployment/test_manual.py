# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the manual and the product say about each other stays true when pages or commands move. No test here starts a server."""
import functools
import os
import re
from pathlib import Path

import pytest

from rig import ROOT, machines

TOP, DOCS = Path(ROOT), Path(ROOT, 'docs')
NOT_SOURCES = {'.git', '.mypy_cache', '.pytest_cache', '__pycache__', 'target', 'results', 'released', 'dist.new', 'dist.old'}
BUILT = {TOP / 'dist', TOP / 'mysql-plugin-bridge/native/build'}
LINK = re.compile(r'\]\((?!https?:)([^)#\s]*)(?:#([^)\s]*))?\)')
# Messages, units and comments name a page, and perhaps a section: by its anchor, or by its heading in quotes.
MENTION = re.compile(r'(?<![\w-])((?:internals/)?[a-z][a-z-]*\.md)\b(?:#([\w-]+)|, "([^"\n]+)")?')


@functools.cache
def sources():
    found = {}
    for directory, folders, names in os.walk(TOP):
        folders[:] = [folder for folder in folders if folder not in NOT_SOURCES and Path(directory, folder) not in BUILT]
        for path in (Path(directory, name) for name in names):
            if path.is_file() and not path.is_symlink() and b'\0' not in (content := path.read_bytes()):
                found[path] = content.decode(errors='replace')
    return found


def pages():
    return {path: text for path, text in sources().items() if path.suffix == '.md'}


def anchor_of(heading):
    return re.sub(r'[^\w\- ]', '', heading.lower()).replace(' ', '-')


def exists(path, anchor):
    if not path.exists() or not anchor:
        return path.exists()
    prose = re.sub(r'(?ms)^```.*?^```', '', path.read_text(encoding='utf-8'))
    return anchor in map(anchor_of, re.findall(r'(?m)^#+ (.*)', prose))


def test_links_between_pages_lead_to_files_and_headings():
    links = [(page, name, anchor) for page, text in pages().items() for name, anchor in LINK.findall(text)]
    assert len(links) > 500
    assert not [f'{page}: {name}#{anchor}' for page, name, anchor in links if not exists(page.parent / (name or page.name), anchor)]


def test_pages_and_sections_that_the_sources_name_exist():
    mentions = [(path, name, anchor or anchor_of(heading)) for path, text in sources().items() if path.suffix != '.md' and '.md' in text
                for name, anchor, heading in MENTION.findall(text) if path.name != 'test_site.py']
    assert len(mentions) > 100
    assert not [f'{path}: {name}#{anchor}' for path, name, anchor in mentions
                if not exists(DOCS / name, anchor) and not exists(DOCS / 'internals' / name, anchor)]


@pytest.mark.parametrize(('page', 'subject'), [
    ('install.md', '/etc/apparmor.d/local/mariadbd'), ('operate.md', 'carillon.conf'), ('operate.md', 'arbitrator.conf'),
    ('clients.md', 'address.conf'), ('endpoint.md', 'endpoint.conf'), ('monitoring.md', 'carillon.http.token_file'),
    ('containers.md', 'CARILLON_NODES'), ('security.md', 'carillon.log.key_file'), ('migrate-mysql.md', 'carillon-copy'),
    ('protections.md', 'partial_rollbacks'), ('schema-changes.md', 'carillon alter')])
def test_page_keeps_the_subject_for_which_messages_and_installed_files_name_it(page, subject):
    assert subject in sources()[DOCS / page]


def test_contents_list_every_page_in_the_order_of_the_site():
    listed = re.findall(r'(?m)^\* \[.*?\]\((.*?)\)', sources()[DOCS / 'index.md'])
    assert ['index.md', *listed] == re.findall(r'\S+\.md', sources()[TOP / 'mkdocs.yml'].partition('\nnav:')[2])
    assert sorted(['index.md', *listed]) == sorted(str(page.relative_to(DOCS)) for page in DOCS.rglob('*.md'))


def test_scripts_that_the_pages_name_exist():
    def is_there(folder, name):
        return any(TOP.glob(f'tests/*/{name}')) if folder == 'tests/run ' else (TOP / folder / name).exists()
    named = [(page, *found) for page, text in pages().items()
             for found in re.findall(r'(?<![\w/-])(bench/|build/|tests/run )([a-z][\w-]*)(?=[`\s])', text)]
    assert len(named) > 50
    assert not [f'{page}: {folder}{name}' for page, folder, name in named if not is_there(folder, name)]


def test_only_the_installation_writes_a_line_of_provider_options():
    """The server uses the last such line, so a reader who copied a second one would lose the first, and with it TLS."""
    lines = [page.name for page, text in pages().items() if page.parent == DOCS
             for _ in re.findall(r'wsrep[_-]provider[_-]options *=', re.sub(r'(?s)<!--.*?-->|`[^`\n]+`', '', text))]
    assert lines == ['by-hand.md']


def test_pages_name_versions_by_their_numbers():
    vague = re.compile(r'(?i)\b(?:this|earlier|older|present)\s+releases?\b|\bthis\s+version\s+of\s+Carillon')
    assert not [f'{page}: {words}' for page, text in pages().items() if DOCS in page.parents for words in vague.findall(text)]


def test_package_has_every_page_and_picture():
    listed = set(machines.run('dpkg-deb', '--contents', machines.package()).split())
    files = set(DOCS.rglob('*.*')) - {DOCS / 'site.css'}
    assert not [path for path in files if f'./usr/share/doc/carillon/{path.relative_to(DOCS)}' not in listed]
