# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Counts programs and their errors by fault and cause, so that an endpoint that is safe only because it gives up is noticed."""
import re
from collections import Counter

from endpoint.generator.history import LOCK_WAIT_TIMEOUT

# An endpoint tells a client only of a deadlock, but its log has the cause. It logs at most ten of them a second.
LOST_TRANSACTION = re.compile(r'Session \d+ (?:loses|cannot repeat) [^(]*\((.*?)\): ')


def without_numbers(text):
    return re.sub(r'\b(?!1020|1205|1213)\d+|(?<=slot)\d+|(?<=\bn)\d+', 'N', text)


class Tally:
    def __init__(self):
        # Each of these counts programs by their fault.
        self.programs, self.interrupted, self.refused, self.findings = Counter(), Counter(), Counter(), Counter()
        self.statements = 0
        self.errors = Counter()

    def add(self, verdicts):
        for verdict in verdicts:
            history = verdict.history
            fault = history.program.fault
            refusals = [event.answer for event in history.events if event.is_refused] + history.refused_logins
            self.programs[fault] += 1
            self.interrupted[fault] += history.was_interrupted
            # The programs' own sessions cause lock wait timeouts, as they would on a lone server.
            self.refused[fault] += any(answer.error != LOCK_WAIT_TIMEOUT for answer in refusals)
            self.findings[fault] += bool(verdict.difference)
            self.statements += len(history.events)
            self.errors.update((fault, answer.error, without_numbers(answer.message)) for answer in refusals)

    def refused_share(self, fault):
        return self.refused[fault] / self.programs[fault]

    def __str__(self):
        lines = [f'{"fault":10}{"programs":>10}{"interrupted":>13}{"with errors":>13}{"findings":>10}']
        lines += [f'{fault:10}{count:10}{self.interrupted[fault]:13}{self.refused[fault]:13}{self.findings[fault]:10}'
                  for fault, count in sorted(self.programs.items())]
        lines.append(f'Errors among the answers to {self.statements} commands:')
        lines += [f'{count:8}  {fault:9}{error}  {message}' for (fault, error, message), count in
                  sorted(self.errors.items(), key=lambda each: (each[0][0], -each[1]))]
        return '\n'.join(lines)


def logged_causes(endpoints):
    """Why the endpoints have given up transactions, as far as their logs say."""
    causes = Counter(without_numbers(cause) for endpoint in endpoints for cause in LOST_TRANSACTION.findall(endpoint.said()))
    return '\n'.join(['Causes of lost transactions in the logs of the endpoints:',
                      *(f'{count:8}  {cause}' for cause, count in causes.most_common())])
