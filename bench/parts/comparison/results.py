# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The figures of one whole comparison."""
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from parts.comparison import plan
from parts.comparison.loads import Figures
from parts.comparison.plan import Cell, Setup

Medians = dict[str, Figures]  # by side


def multiple(medians: Medians, key: str = 'tps', of: str = 'galera') -> float:
    return medians['carillon'][key] / medians[of][key]


@dataclass
class Results:
    conditions: dict[str, str] = field(default_factory=dict)
    cells: dict[tuple[str, Cell], Medians] = field(default_factory=dict)  # by the name of the setup, and the cell
    paced: dict[Cell, Medians] = field(default_factory=dict)
    backlog: Medians = field(default_factory=dict)
    pauses: dict[str, dict[str, float]] = field(default_factory=dict)
    comebacks: dict[str, float] = field(default_factory=dict)
    idle_percent: float = 0
    missed_by_commands: list[str] = field(default_factory=list)

    def of(self, setup: Setup, cell: Cell) -> Medians:
        return self.cells[setup.name, cell]

    def most_memory(self) -> float:
        return max(side['memory'] for medians in self.cells.values() for side in medians.values())

    def missed_throughputs(self, setups: Sequence[Setup]) -> Iterator[str]:
        for setup in setups:
            for cell in setup.cells:
                for side, least in plan.least_multiples(setup, cell).items():
                    if (reached := multiple(self.of(setup, cell), of=side)) < least:
                        rival = 'tuned Galera' if side == plan.TUNED else 'Galera'
                        yield f"{describe(setup, cell)}: {reached:.2f} times {rival}'s throughput, limit {least}"

    def misses(self) -> Iterator[str]:
        yield from self.missed_throughputs(plan.SETUPS)
        for cell, medians in self.paced.items():
            if multiple(medians, 'p99') > 1:
                yield f"{describe(plan.PLAIN, cell)}: the 99th percentile is {multiple(medians, 'p99'):.2f} times Galera's"
        if multiple(self.backlog) < plan.LEAST_BACKLOG_MULTIPLE:
            yield f'a backlog is applied {multiple(self.backlog):.2f} times as fast as with Galera, limit {plan.LEAST_BACKLOG_MULTIPLE}'
        if self.most_memory() > plan.MOST_MEMORY:
            yield f'a sidecar has {self.most_memory():.0f} MB of anonymous memory, limit {plan.MOST_MEMORY}'
        if self.idle_percent >= plan.MOST_IDLE:
            yield f'an idle sidecar uses {self.idle_percent:.1f} % of a core, limit {plan.MOST_IDLE}'
        yield from self.missed_by_commands

    def as_json(self) -> list[dict[str, object]]:
        paced = {('at a fixed rate', cell): medians for cell, medians in self.paced.items()}
        return [{'setup': name, 'cell': cell, 'medians': medians} for (name, cell), medians in (self.cells | paced).items()]


def describe(setup: Setup, cell: Cell) -> str:
    return f'{setup.name}, {cell.workload}, {cell.clients} threads on {cell.placement}'
