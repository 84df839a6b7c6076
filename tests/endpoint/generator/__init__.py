# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Seeded programs of several sessions run through endpoints while a fault happens, and a lone server judges what they were told.

`grammar` writes a `program` for the tables of `schema`. `rounds` lets hundreds of them share one fault of `faults`, and `clients` records
the `history` of each. `judge` looks among the `executions` of a history for one that a lone server answers alike. `campaign` joins these
parts, `shrinker` makes a failing program small, and `tally` counts.
"""
