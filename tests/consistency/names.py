# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Gives the objects of a program names with odd characters. The templates keep their plain names, and each statement is rewritten."""
import re

from consistency.choices import Choices
from consistency.nodes import quoted

ODD_CHARACTERS = (' ', "'", '"', '`', '\\', 'é', 'ж漢', '%_', '.', '/', '*/', '/*!', '-- ', '#', ';', '@', '?', '\n', ',', '(', '$$',
                  ' FOR ')
# Words that the product looks for in the text of statements.
KEYWORDS = ('select', 'references', 'uuid', 'table', 'default', 'limit', 'definer', 'engine', 'temporary')
# The judge knows the ledger, its column `id`, the database `test` and the account `app` by their names.
PLAIN_NAMES = ('t1', 't2', 't3', 't4', 'copy', 'scratch', 'fresh', 'retired', 'spare', 'other', 'third', 'v', 'w', 'p', 'q', 'f', 'e', 's',
               'sets', 'keeps', 'spreads', 'by_n', 'by_text', 'p0', 'n', 'price', 'name', 'body', 'at', 'moment', 'doc', 'kind', 'parent',
               'day', 'folded', 'extra', 'since', 'made', 'mark', 'child', 'journal', 'up', 'ann', 'bob', 'readers')
SHARE_OF_PROGRAMS = 0.6
SHARE_OF_NAMES = 0.4
# A statement in a string, another string or a quoted name, or a plain name that may begin that of a foreign key.
TOKEN = re.compile(r"""(PREPARE \w+ FROM )'([^']*)'|'[^']*'|"[^"]*"|`[^`]*`|(?<![\w@])(\w+?)(_ibfk_1|)\b""")


class OddNames:
    def __init__(self, choices: Choices) -> None:
        self.names: dict[str, str] = {}
        if choices.chance(SHARE_OF_PROGRAMS):
            chosen = [name for name in PLAIN_NAMES if choices.chance(SHARE_OF_NAMES)]
            self.names = {name: f'{name}{choices.choice(ODD_CHARACTERS)}x' for name in chosen}
            self.names.update(zip(choices.sample(PLAIN_NAMES, 3), choices.sample(KEYWORDS, 3)))

    def rewrite_token(self, token: re.Match[str]) -> str:
        if token[1]:
            return token[1] + "'" + self.rewrite(token[2]).replace('\\', '\\\\').replace("'", "''") + "'"
        return quoted(self.names[token[3]] + token[4]) if token[3] in self.names else token[0]

    def rewrite(self, sql: str) -> str:
        return TOKEN.sub(self.rewrite_token, sql)
