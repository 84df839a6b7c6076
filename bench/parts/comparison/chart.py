# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A bar chart of multiples of Galera's throughput, as SVG."""
from collections.abc import Sequence
from html import escape

LABELS, WIDTH, ROW, BAR, TOP = 250, 720, 30, 11, 40
COLOURS = {'clients on one node': '#1f5fa8', 'clients on all nodes': '#e08a1e'}


def bar_chart(rows: Sequence[tuple[str, Sequence[float]]]) -> str:
    """Each row has a label, and one multiple for each of the colours."""
    height = TOP + ROW * len(rows) + 24
    scale = (WIDTH - LABELS - 50) / max(1.0, *(value for _, values in rows for value in values))
    lines = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" font-family="sans-serif" '
             'font-size="13">', f'<rect width="{WIDTH}" height="{height}" fill="white"/>']
    for place, (name, colour) in enumerate(COLOURS.items()):
        lines += [f'<rect x="{LABELS + 180 * place}" y="12" width="{BAR}" height="{BAR}" fill="{colour}"/>',
                  f'<text x="{LABELS + 180 * place + 16}" y="22">{name}</text>']
    for number, (label, values) in enumerate(rows):
        top = TOP + ROW * number
        lines.append(f'<text x="{LABELS - 8}" y="{top + 16}" text-anchor="end">{escape(label)}</text>')
        for place, (value, colour) in enumerate(zip(values, COLOURS.values())):
            y = top + (BAR + 1) * place
            lines += [f'<rect x="{LABELS}" y="{y}" width="{value * scale:.0f}" height="{BAR}" fill="{colour}"/>',
                      f'<text x="{LABELS + max(value, 1) * scale + 4:.0f}" y="{y + 10}" font-size="11">{value:.2f}</text>']
    galera = f'{LABELS + scale:.0f}'
    lines += [f'<path d="M{galera} {TOP - 6}V{height - 24}" stroke="black" stroke-dasharray="4 3"/>',
              f'<text x="{galera}" y="{height - 8}" text-anchor="middle">tuned Galera = 1</text>', '</svg>', '']
    return '\n'.join(lines)
