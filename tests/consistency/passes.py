# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Counts from the servers' logs how often DDL was open, and was passed. A run without either says nothing of passing."""
import re
from collections import Counter
from collections.abc import Iterable

OPENED = 'write sets of other tables pass it'
ENDED = re.compile(r'DDL (\d+) has ended on this node .* with InnoDB at seqno (\d+)')
CLOSED = 'stops all writers of this node'
PATTERN = f'{OPENED}|{ENDED.pattern}|{CLOSED}'


def count(lines: Iterable[str]) -> Counter[str]:
    """Each node decides by itself, so one statement counts up to once for each node."""
    counts: Counter[str] = Counter()
    for line in lines:
        if OPENED in line:
            counts['opened'] += 1
        elif CLOSED in line:
            counts['closed'] += 1
        elif (ended := ENDED.search(line)) and int(ended[2]) > int(ended[1]):
            counts['passed'] += 1
    return counts


def describe(counts: Counter[str]) -> str:
    return (f'DDL opened on a node {counts["opened"]} times, and write sets passed it {counts["passed"]} times; '
            f'{counts["closed"]} times an ALTER TABLE could not open')
