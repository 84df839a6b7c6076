# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Reads the SQL statements out of a file in the language of mariadb-test.

All connections of the file become one. The body of a loop or of a condition is read once. Variables are known where `let` gives them a
constant. No command of the language is carried out but `source`, `let` and `delimiter`.
"""
import re
from collections.abc import Iterator
from pathlib import Path

from consistency.program import ENCODING

COMMAND = re.compile(
    r'(append_file|cat_file|change_user|character_set|chmod|connect|connection|copy_file|dec|delimiter|die|diff_files|dirty_close|'
    r'(?:dis|en)able_\w+|disconnect|echo|end_timer|error|eval|evalp|exec|exit|file_exists|horizontal_results|inc|let|list_files\w*|'
    r'lowercase_result|mkdir|move_file|optimizer_trace|perl|ping|query|query_horizontal|query_vertical|real_sleep|reap|remove_file\w*|'
    r'replace_column|replace_regex|replace_result|require|reset_connection|result_format|rmdir|save_master_pos|send|send_eval|'
    r'send_quit|send_shutdown|shutdown_server|skip|sleep|sorted_result|source|start_timer|sync_\w+|system|vertical_results|'
    r'wait_for_slave_to_stop|write_file|write_line)\b\s*(.*)', re.IGNORECASE | re.DOTALL)
# Blanks, comments, and the lines that open and close a block.
FILLING = re.compile(r'(?:\s+|#.*|[{}]|(?:if|while)\s*\((?:`[^`]*`|[^`\n])*\)(?=\s*(?:#.*\s*)*\{))*', re.IGNORECASE)
QUOTED = r"""'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`[^`]*`"""
# The commands that send their argument, and those that are followed by lines of other text.
SENDS, EVALUATES = ('query', 'query_horizontal', 'query_vertical', 'send'), ('eval', 'evalp', 'send_eval')
HAS_BODY = ('perl', 'write_file', 'append_file')
# Included files that only look at the server, wait for it, or restart it.
SCAFFOLDING = re.compile(r'(^|/)(have_|not?_|wait_|count_sessions|rpl_|master-slave|search_pattern|\w*_mysqld|check[-_])')
INCLUDES_MAX = 3


class Reader:
    def __init__(self, suites: Path) -> None:
        self.suites, self.delimiter = suites, ';'
        self.variables: dict[str, str] = {}

    def expanded(self, text: str) -> str:
        return re.sub(r'(?<!\\)\$(\w+)', lambda found: self.variables.get(found[1], found[0]), text)

    def entry_at(self, text: str, position: int) -> tuple[str, int]:
        """A command or a statement, and the position after it."""
        if text.startswith('--', position):
            end = text.index('\n', position)
            line = text[position + 2:end].strip()
            return line if COMMAND.fullmatch(line) else '', end
        delimiter = re.escape(self.delimiter)
        for found in re.compile(rf'({delimiter})|{QUOTED}|\n[ \t]*#[^\n]*', re.DOTALL).finditer(text, position):
            if found[1]:
                return text[position:found.start()].strip(), found.end()
        return '', len(text)

    def statements(self, file: Path, depth: int = 0) -> Iterator[str]:
        text, position = file.read_bytes().decode(**ENCODING) + '\n', 0
        while (filling := FILLING.match(text, position)) and filling.end() < len(text):
            entry, position = self.entry_at(text, filling.end())
            command = COMMAND.fullmatch(entry)
            name, argument = (command[1].lower(), command[2]) if command else ('query', entry)
            if name in HAS_BODY:
                end = re.compile(r'^\s*(EOF|END_OF_\w+)\s*$', re.MULTILINE).search(text, position)
                position = end.end() if end else position
            elif name == 'delimiter' and argument:
                self.delimiter = argument
            elif name == 'let' and (assignment := re.fullmatch(r'\$?(\w+)\s*=\s*([^`].*)?', argument, re.DOTALL)):
                self.variables[assignment[1]] = self.expanded(assignment[2] or '')
            elif name == 'source' and depth < INCLUDES_MAX and (included := self.find(file, self.expanded(argument))):
                yield from self.statements(included, depth + 1)
            elif name in SENDS + EVALUATES and argument:
                yield self.expanded(argument) if name in EVALUATES else argument

    def find(self, including: Path, name: str) -> Path | None:
        if SCAFFOLDING.search(name):
            return None
        candidates = ((directory / name.rstrip(';')).resolve() for directory in (including.parent, self.suites))
        return next((path for path in candidates if path.is_relative_to(self.suites.resolve()) and path.is_file()), None)
