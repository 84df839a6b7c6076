# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Hooks that MkDocs calls while build/site runs. Debian 12's MkDocs checks neither anchors nor the navigation, so these hooks do."""
import logging
import re
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

# In strict mode, MkDocs fails after any warning of a logger below its own.
LOG = logging.getLogger('mkdocs.plugins.carillon')
COMMENT = re.compile(r'(?ms)^<!--.*?-->$')
NUMBERED_ITEM = re.compile(r'(?m)^\d\. .*(?:\n+   .*)+')


class BuiltPage(HTMLParser):
    """The anchors of an HTML file, and the addresses that it names."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.addresses: set[tuple[str, str]] = set()
        self.feed(path.read_text(encoding='utf-8'))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value and name == 'id':
                self.anchors.add(value)
            elif value and name in ('href', 'src'):
                self.addresses.add((tag, value))


def faults_of(site: Path) -> Iterator[str]:
    pages = {path: BuiltPage(path) for path in sorted(site.rglob('*.html'))}
    for path, page in pages.items():
        name = path.relative_to(site)
        for tag, address in sorted(page.addresses):
            url = urlsplit(address)
            if url.scheme or url.netloc:
                if tag != 'a':
                    yield f'{name} loads {address} from another host. Put the file into docs/.'
                continue
            base = site if url.path.startswith('/') else path.parent
            target = (base / unquote(url.path).lstrip('/')).resolve() if url.path else path
            if not target.exists() or not target.is_relative_to(site):
                yield f'{name} links to {address}, which is no file of the site.'
            elif url.fragment and target in pages and unquote(url.fragment) not in pages[target].anchors:
                yield f'{name} links to {address}, but that page has no such heading.'


def on_nav(nav: Any, files: Any, **_: object) -> None:
    listed = {page.file.src_uri for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed:
            LOG.warning('%s is missing from the navigation. Add it to mkdocs.yml.', file.src_uri)


def on_page_markdown(markdown: str, **_: object) -> str:
    # The comments are for the tests. A blank line takes their place, since MkDocs needs one around each table and block.
    markdown = COMMENT.sub('', markdown)
    # The pages indent the blocks of a numbered item by three columns, as CommonMark does. MkDocs needs four.
    return NUMBERED_ITEM.sub(lambda item: item[0].replace('\n   ', '\n    '), markdown)


def on_post_build(config: Any) -> None:
    for fault in faults_of(Path(config['site_dir']).resolve()):
        LOG.warning('%s', fault)
