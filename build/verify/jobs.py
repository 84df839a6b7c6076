# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Reads jobs.toml, the table of what each tier of ./verify runs."""
import re
import tomllib
from dataclasses import dataclass
from pathlib import Path

TABLE = tomllib.loads(Path(__file__).with_name('jobs.toml').read_text(encoding='utf-8'))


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


@dataclass(frozen=True)
class Stage:
    workers: int
    jobs: list[Job]


def stages_of(tier: str, names: list[str]) -> list[Stage]:
    """Several workers take the longest jobs first, so that they finish together."""
    stages = []
    for entries in TABLE[tier].values():
        jobs = [Job(name, *entry) for name, entry in entries.items() if name != 'workers']
        jobs = [job for job in jobs if not names or any(map(job.is_named_by, names))]
        workers = entries.get('workers', 1)
        stages.append(Stage(workers, jobs if workers == 1 else sorted(jobs, key=lambda job: -job.seconds)))
    return stages
