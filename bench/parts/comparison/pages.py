# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Writes the figures of a comparison into docs/performance.md and the README. The text between the tables stays as it is."""
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

from parts.comparison import plan
from parts.comparison.chart import bar_chart
from parts.comparison.failures import EVENTS
from parts.comparison.plan import CLIENTS, PLACEMENTS, PLAIN, TUNED, UPDATE, WORKLOADS, Cell
from parts.comparison.results import Medians, Results, multiple
from rig import require

PAGES, CHART = ('docs/performance.md', 'README.md'), 'docs/performance.svg'
MARKED = re.compile(r'(<!-- made by bench/compare: ([a-z ]+) -->\n).*?(<!-- so far -->\n)', re.DOTALL)
NODES = {'one': 'one node', 'all': 'all nodes'}


def table(head: Sequence[str], rows: Iterable[Sequence[str]], labels: int = 1) -> str:
    """The first `labels` columns are text, and the others figures."""
    rule = '|' + '---|' * labels + '--:|' * (len(head) - labels)
    lines = [f'| {" | ".join(row)} |' for row in (head, *rows)]
    return '\n'.join([lines[0], rule, *lines[1:]]) + '\n'


def both(medians: Medians) -> list[str]:
    return [f'{medians["galera"]["tps"]:,.0f}', f'{medians["carillon"]["tps"]:,.0f}', f'{multiple(medians):.2f}']


def beside_tuned(medians: Medians) -> list[str]:
    galera, carillon, of_defaults = both(medians)
    return [galera, f'{medians[TUNED]["tps"]:,.0f} ({medians[TUNED]["appliers"]:.0f})', carillon, of_defaults,
            f'{multiple(medians, of=TUNED):.2f}']


def throughputs(subject: str, rows: Iterable[tuple[str, plan.Setup, Cell]], results: Results) -> str:
    return table([subject, 'clients on', 'Galera', 'tuned Galera (appliers)', 'Carillon', 'times Galera', 'times tuned'],
                 ([label, NODES[cell.placement], *beside_tuned(results.of(setup, cell))] for label, setup, cell in rows), 2)


def processor_time(results: Results) -> str:
    def row(cell: Cell) -> list[str]:
        medians = results.of(PLAIN, cell)
        times = medians['galera']['servers_us'], medians['carillon']['servers_us'], medians['carillon']['sidecars_us']
        return [f'`{cell.workload}`', NODES[cell.placement], *(f'{time:,.0f}' for time in times)]
    return table(['workload', 'clients on', 'servers with Galera', 'servers with Carillon', 'sidecars'], map(row, plan.cells(WORKLOADS)), 2)


def latency(results: Results) -> str:
    return table(['workload', 'clients on', 'transactions a second', 'Galera', 'Carillon'],
                 ([f'`{cell.workload}`', NODES[cell.placement], f'{medians["galera"]["rate"]:,.0f}', f'{medians["galera"]["p99"]:.1f}',
                   f'{medians["carillon"]["p99"]:.1f}'] for cell, medians in results.paced.items()), 2)


def durability(results: Results) -> str:
    setup = plan.DURABILITY
    return table(['`carillon.log.durability`', '1 client', f'{CLIENTS} clients'],
                 ([f'`{value}`', *(f'{results.of(setup, cell)[side]["tps"]:,.0f}' for cell in setup.cells)]
                  for value, side in zip(('memory', 'os', 'disk'), setup.sides)))


def production_tables(results: Results) -> dict[str, str]:
    def label(setup: plan.Setup, cell: Cell) -> str:
        return (f'`{cell.workload}`' if cell.workload in WORKLOADS else cell.workload) + (', forced' if setup is plan.FORCED_LOG else '')

    def rates(setup: plan.Setup, workload: str = UPDATE, sides: Sequence[str] = (TUNED, 'carillon')) -> list[str]:
        return [f'{results.of(setup, Cell(workload, CLIENTS, "one"))[side]["tps"]:,.0f}' for side in sides]
    return {
        'conditions with a binary log': table(['', 'in this run'], results.conditions.items(), 2),
        'binary log': throughputs('workload', ((label(setup, cell), setup, cell) for setup in (plan.LOGGED, plan.FORCED_LOG)
                                               for cell in setup.cells), results),
        'first minute and archive': table(['forced updates a second, on one node', 'the other side', '', 'Carillon'], [
            ['the first minute of a new cluster', 'tuned Galera', *rates(plan.COLD)],
            ['with `carillon.backup`', 'Carillon without it', *rates(plan.ARCHIVE, sides=plan.ARCHIVE.sides)]], 2),
        'headlines': table([f'transactions a second, with a binary log and {CLIENTS} clients on one node', 'tuned Galera', 'Carillon'], [
            ['updates', *rates(plan.LOGGED)],
            ['updates, each commit forced to a disk of 1 ms', *rates(plan.FORCED_LOG)],
            ['order entry like TPC-C, forced likewise', *rates(plan.FORCED_LOG, plan.ORDER_ENTRY)]])}


def headlines_of_failures(results: Results) -> str:
    def pause(label: str, event: str) -> list[str]:
        return [label, *(f'{results.pauses[side][event]:,.0f} ms' for side in PLAIN.sides)]
    return table(['three nodes and their clients on one machine', 'Galera', 'Carillon'], [
        pause("a server hangs: the other nodes' commits pause for", 'stop-server'),
        pause("a node that writes is cut off: the other nodes' commits pause for", 'holder-cut'),
        ['a killed node is synced again after', *(f'{results.comebacks[side]:.1f} s' for side in PLAIN.sides)]])


def tables(results: Results) -> dict[str, str]:
    return {
        'conditions': table(['', 'in this run'], results.conditions.items(), 2),
        'workloads': throughputs('workload', ((f'`{cell.workload}`', PLAIN, cell) for cell in plan.cells(WORKLOADS)), results),
        'clients': throughputs('clients', ((str(cell.clients), PLAIN, cell) for cell in plan.cells(clients=plan.CLIENT_COUNTS)), results),
        'setups': throughputs('setup', ((setup.name, setup, cell) for setup in plan.VARIANTS for cell in setup.cells), results),
        'processor time': processor_time(results),
        'sidecar': table(['one sidecar', ''], [['most anonymous memory in any of these cells', f'{results.most_memory():.0f} MB'],
                                               ['share of a core while nothing happens', f'{results.idle_percent:.1f} %']]),
        'latency': latency(results),
        'durability': durability(results),
        'pauses': table(['event', 'Galera', 'Carillon'],
                        ([label, *(f'{results.pauses[side][event]:,.0f}' for side in PLAIN.sides)] for event, label in EVENTS.items())),
        'recovery': table(['', 'Galera', 'Carillon'], [
            ['transactions a second that a node applies from a backlog', *both(results.backlog)[:2]],
            ['seconds from the start of a killed node until it is synced', *(f'{results.comebacks[side]:.1f}' for side in PLAIN.sides)]]),
        'headlines of failures': headlines_of_failures(results),
        **production_tables(results)}


def chart(results: Results) -> str:
    def multiples(setup: plan.Setup, workload: str) -> list[float]:
        return [multiple(results.of(setup, Cell(workload, CLIENTS, placement)), of=TUNED) for placement in PLACEMENTS]
    return bar_chart([*((workload, multiples(PLAIN, workload)) for workload in WORKLOADS),
                      *((f'updates, {setup.name}', multiples(setup, UPDATE)) for setup in plan.VARIANTS)])


def write_tables(made: dict[str, str], root: Path) -> None:
    texts = {page: (root / page).read_text() for page in PAGES}
    unmarked = sorted(made.keys() - {mark[2] for text in texts.values() for mark in MARKED.finditer(text)})
    require(not unmarked, f'{" and ".join(PAGES)} have no marks for the tables {unmarked}')
    for page, text in texts.items():
        (root / page).write_text(MARKED.sub(lambda mark: f'{mark[1]}\n{made[mark[2]]}\n{mark[3]}' if mark[2] in made else mark[0], text))


def write(results: Results, root: Path) -> None:
    write_tables(tables(results), root)
    (root / CHART).write_text(chart(results))
