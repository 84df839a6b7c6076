# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the whole comparison."""
import os
import re
import subprocess
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from parts.comparison import failures, loads, plan
from parts.comparison.results import Medians, Results, describe
from parts.comparison.sides import Side, started
from rig import ROOT, require

# Variables of the rig that would change the figures, without the page saying so.
SETTINGS = ('EXTRA', 'FLUSH', 'NODES', 'OPTS', 'POOL', 'PRELOAD', 'SSL')


def commit() -> str:
    described = subprocess.run(['git', '-C', ROOT, 'describe', '--always', '--dirty', '--exclude=*'], capture_output=True, text=True,
                               check=False)
    return described.stdout.strip() or 'unknown'


def conditions(galera: Side, rounds: int, seconds: int, appliers: int) -> dict[str, str]:
    with galera.turn():
        server = galera.cluster.sql(1, 'select version()')[0][0].split('-')[0]
        provider = galera.cluster.status(1, 'wsrep_provider_version').split('(')[0]
    model = re.search(r'model name\s*: (.*)', Path('/proc/cpuinfo').read_text())
    memory = os.sysconf('SC_PHYS_PAGES') * os.sysconf('SC_PAGE_SIZE') / 2 ** 30
    return {'Carillon': f'commit `{commit()}`', 'Galera': provider, 'MariaDB': f'{server}, with {appliers} appliers',
            'machine': f'{os.cpu_count()} cores{f" of {model[1]}" if model else ""}, {memory:.0f} GB',
            'each throughput': f'the median of {rounds} rounds of {seconds} s'}


def rates(medians: Medians) -> str:
    return ', '.join(f'{name} {figures["tps"]:.0f} tps' for name, figures in medians.items())


def measure_paced(results: Results, sides: Sequence[Side], rounds: int, seconds: int) -> None:
    for cell in plan.PACED_CELLS:
        rate = round(results.of(plan.PLAIN, cell)['galera']['tps'] * plan.PACE)
        paced = partial(loads.sysbench, cell=cell, seconds=seconds, options=[f'--rate={rate}', '--percentile=99'])
        medians = loads.medians(loads.in_turns(sides, rounds, paced))
        results.paced[cell] = {name: {**figures, 'rate': rate} for name, figures in medians.items()}
        shown = ', '.join(f'{name} {figures["p99"]:.2f} ms' for name, figures in results.paced[cell].items())
        print(f'{describe(plan.PLAIN, cell)}, 99th percentile at {rate} tps: {shown}', flush=True)


def measure_cold(results: Results, appliers: int) -> None:
    """Each cluster is new, and has only loaded its tables. Galera has the tuning that was best for a warm cluster."""
    cell = plan.COLD.cells[0]
    with started(plan.COLD, plan.COLD.sides, appliers) as (galera, carillon):
        sides = [galera.tuned(plan.TUNED, int(results.of(plan.FORCED_LOG, cell)[plan.TUNED]['appliers'])), carillon]
        medians = loads.medians(loads.in_turns(sides, 1, partial(loads.sysbench, cell=cell, seconds=plan.COLD_SECONDS)))
    results.cells[plan.COLD.name, cell] = medians
    print(f'{describe(plan.COLD, cell)}: {rates(medians)}', flush=True)


def measure(results: Results, setups: Sequence[plan.Setup], rounds: int, seconds: int, appliers: int) -> None:
    """Fills `results` as it goes, so that a run that fails leaves what it has measured."""
    for name in SETTINGS:
        require(not os.environ.get(name), f'{name} is set, but the pages describe a run without it: unset it, or choose cells (see --help)')
    for setup in setups:
        with started(setup, setup.sides, appliers) as sides:
            for cell in setup.cells:
                medians = loads.throughputs(sides, cell, rounds, seconds)
                results.cells[setup.name, cell] = medians
                print(f'{describe(setup, cell)}: {rates(medians)}', flush=True)
            if not results.conditions:
                results.conditions = conditions(sides[0], rounds, seconds, appliers)
            if setup is plan.PLAIN:
                measure_paced(results, sides, rounds, seconds)
                results.backlog = loads.medians(loads.in_turns(sides, rounds, loads.backlog))
                print(f'a backlog: {rates(results.backlog)}', flush=True)
                results.idle_percent = max(loads.idle_percents(sides[1]))
                print(f'an idle sidecar: {results.idle_percent:.1f} % of a core', flush=True)
            for side in sides:
                print(f'ok      {setup.name}, {side.name}: {side.require_equal()} tables equal on all nodes', flush=True)
    measure_cold(results, appliers)


def measure_failures(results: Results) -> None:
    results.pauses = failures.pauses(results.missed_by_commands)
    results.comebacks = failures.comebacks(results.missed_by_commands)
