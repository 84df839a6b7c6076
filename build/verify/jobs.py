# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Reads jobs.toml, the table of what each tier of ./verify runs."""
import random
import re
import time
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

TABLE = tomllib.loads(Path(__file__).with_name('jobs.toml').read_text(encoding='utf-8'))
# The seed of each search in the long tier. The other tiers have used those before it.
LONG_SEED = 21


@dataclass(frozen=True)
class Job:
    name: str
    seconds: int
    command: str

    @property
    def limit(self) -> int:
        """The limit only ends a job that hangs. It leaves room for a slow machine and for the first downloads."""
        return 3 * self.seconds + 900

    def is_named_by(self, argument: str) -> bool:
        """A part may also be named as its script is, such as build/verify/20-junit, or by the end of its name."""
        wanted = re.sub(r'^(.*/)?\d+-', '', argument)
        return f'{self.name}/'.startswith(f'{wanted}/') or self.name.endswith(f'-{wanted}') and '/' not in self.name

    @property
    def is_search(self) -> bool:
        return '$SEED' in self.command

    def with_seed(self, seed: int) -> 'Job':
        return replace(self, name=f'{self.name}/{seed}', command=self.command.replace('$SEED', str(seed)))


@dataclass(frozen=True)
class Stage:
    workers: int
    jobs: list[Job]
    # The names of the jobs that run beside the workers, on processors that these leave idle.
    fillers: tuple[str, ...] = ()


def stages_of(tier: str, names: list[str]) -> list[Stage]:
    """Several workers take the longest jobs first, so that they finish together."""
    stages = []
    for entries in [*TABLE[tier].values(), *([TABLE['soak']['searches']] if tier == 'long' else [])]:
        jobs = [Job(name, *entry) for name, entry in entries.items() if name not in ('workers', 'fillers')]
        jobs = [job.with_seed(LONG_SEED) if job.is_search and tier == 'long' else job for job in jobs]
        jobs = [job for job in jobs if not names or any(map(job.is_named_by, names))]
        workers = entries.get('workers', 1)
        jobs = jobs if workers == 1 else sorted(jobs, key=lambda job: -job.seconds)
        stages.append(Stage(workers, jobs, tuple(entries.get('fillers', ()))))
    return stages


def rounds_of(searches: list[Job], minutes: float) -> Iterator[Job]:
    """The searches in turn, each time with a fresh seed, until the time is over. Their order is random, so that short runs try all."""
    end = time.monotonic() + 60 * minutes
    while True:
        for search in random.sample(searches, len(searches)):
            yield search.with_seed(random.randrange(1_000_000_000))
            if time.monotonic() >= end:
                return
