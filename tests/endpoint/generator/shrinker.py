# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Makes failing programs small. A fault costs seconds, so each pass tries all simplifications of all programs in shared rounds."""
import re
from dataclasses import replace

PASSES_MAX = 4
# Whether a program fails can depend on the highest key of its slot and on a race, so each candidate runs several times.
COPIES = 3


def symptom(verdict):
    """What differs, without the values that vary from run to run. A smaller program must fail in the same way."""
    subject = re.sub(r'^\w+ \w+: ', '', verdict.difference.subject)
    return verdict.history.program.fault, re.sub(r"'[^']*'|\d+|[][]", '', subject)


def size(program):
    return len(program.steps), len(str(program))


class Shrinking:
    """The smallest verdict so far that has the symptom of the first."""

    def __init__(self, verdict):
        self.verdict, self.symptom = verdict, symptom(verdict)
        # Each candidate of this pass, with the indexes of the steps that it lacks.
        self.candidates = {}
        # The program that the indexes refer to, and the sets of its steps that it has failed without.
        self.origin, self.needless = verdict.history.program, []
        self.is_done = False

    def propose(self):
        """Passes take turns: one drops single steps and sessions, and the next drops together what the first has found needless."""
        if len(self.needless) > 1:
            unions = [frozenset().union(*part) for count in range(1, len(self.needless) + 1)
                      for part in (self.needless[:count], self.needless[-count:], self.needless[:count - 1] + self.needless[count:])]
            self.candidates = {self.origin.without(indexes): None for indexes in unions}
        else:
            program = self.origin = self.verdict.history.program
            drops = [{index} for index in range(len(program.steps))]
            drops += [{index for index, step in enumerate(program.steps) if step.session == each.name} for each in program.sessions]
            self.candidates = {program.without(indexes): frozenset(indexes) for indexes in drops}
            if program.within:
                self.candidates[replace(program, within=False)] = None
        self.needless = []
        return [candidate for candidate in self.candidates if candidate.steps]

    def learn(self, verdicts):
        failed = {each.history.program: each for each in verdicts
                  if each.history.program in self.candidates and each.difference and symptom(each) == self.symptom}
        self.needless = [indexes for candidate, indexes in self.candidates.items() if indexes and candidate in failed]
        self.is_done = not failed and any(self.candidates.values())
        self.verdict = min((self.verdict, *failed.values()), key=lambda each: size(each.history.program))


async def shrink(run, verdicts):
    """For each failed verdict, that of the smallest program found. `run` is `Campaign.run`."""
    shrinkings = [Shrinking(verdict) for verdict in verdicts]
    for _ in range(PASSES_MAX):
        active = [each for each in shrinkings if not each.is_done]
        found = await run([candidate for each in active for candidate in each.propose() for _ in range(COPIES)])
        for each in active:
            each.learn(found)
    return [each.verdict for each in shrinkings]
