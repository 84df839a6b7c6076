# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The random choices of one program, and the notation in which the grammar's statements are written.

In a template `<a|b|c>` stands for one of its alternatives, which may be empty or nested. A template that begins with `mysql:` or `mariadb:`
is only for that server, and one with `mysql9:` only for groups that have MySQL 9.7. So a template cannot have the operators < and >; it
uses BETWEEN and != instead.
"""
import random
import re
from collections.abc import Iterable

ALTERNATIVES = re.compile(r'<([^<>]*)>')
SERVER = re.compile(r'(mysql9?|mariadb): ')


class Choices(random.Random):
    def __init__(self, seed: int, server: str) -> None:
        super().__init__(seed)
        self.server, self.prefixes = server.removesuffix('9'), {server, server.removesuffix('9')}

    def chance(self, share: float) -> bool:
        return self.random() < share

    def fitting(self, templates: Iterable[str]) -> list[str]:
        return [each for each in templates if not (server := SERVER.match(each)) or server[1] in self.prefixes]

    def one(self, *templates: str) -> str:
        template = SERVER.sub('', self.choice(self.fitting(templates)), 1)
        while ALTERNATIVES.search(template):
            template = ALTERNATIVES.sub(lambda found: self.choice(found[1].split('|')), template)
        return template
