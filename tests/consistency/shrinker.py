# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Makes a failing program small by leaving out steps. A try that loses a node costs new nodes, so the search has a limit in time."""
import time
from collections.abc import Callable

from consistency.campaign import Verdict
from consistency.player import OK
from consistency.program import Program, Step

# Whether a program of several sessions fails can depend on a race, so each of its candidates gets so many tries.
TRIES_OF_RACES = 2


class Shrinker:
    """`smallest` is the verdict of the shortest program so far with a finding of the first one's kind."""

    def __init__(self, run: Callable[[Program], Verdict], verdict: Verdict, seconds: float) -> None:
        assert verdict.finding
        self.run, self.smallest, self.kind = run, verdict, verdict.finding.kind
        self.end = time.monotonic() + seconds

    @property
    def steps(self) -> tuple[Step, ...]:
        return self.smallest.program.steps

    def fails_with(self, steps: tuple[Step, ...]) -> bool:
        candidate = self.smallest.program._replace(steps=steps)
        if not 0 < len(steps) < len(self.steps):
            return False
        for _ in range(TRIES_OF_RACES if len(candidate.sessions) > 1 and not candidate.is_serial else 1):
            if time.monotonic() > self.end:
                return False
            verdict = self.run(candidate)
            if verdict.finding and verdict.finding.kind == self.kind:
                self.smallest = verdict
                return True
        return False

    def keep_the_end(self) -> None:
        """A file of the corpus is a row of independent cases, and it was cut off in the case that fails."""
        length = 4
        while length < len(self.steps) and not self.fails_with(self.steps[-length:]):
            length *= 2

    def drop_refused_steps(self) -> None:
        answers = self.smallest.answers
        self.fails_with(tuple(step for index, step in enumerate(self.steps) if answers.get(index, (OK, ''))[0] == OK))

    def drop_runs_of_steps(self) -> None:
        length = len(self.steps)
        while length > 1:
            length = (length + 1) // 2
            end = len(self.steps)
            while end > 0:  # from the end, since later steps depend on earlier ones
                start = max(end - length, 0)
                self.fails_with(self.steps[:start] + self.steps[end:])
                end = min(start, len(self.steps))


def shrink(run: Callable[[Program], Verdict], verdict: Verdict, seconds: float) -> Verdict:
    shrinker = Shrinker(run, verdict, seconds)
    if len(verdict.program.sessions) == 1:
        shrinker.keep_the_end()
    shrinker.drop_refused_steps()
    shrinker.drop_runs_of_steps()
    return shrinker.smallest
