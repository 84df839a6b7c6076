# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Searches for SQL that makes nodes differ, or that makes a node leave its cluster.

A `program` comes from the `grammar` or from the `corpus`. The `player` sends it to scratch `nodes`, and keeps a `ledger` of what was
acknowledged. The `judge` then compares the nodes. `campaign` joins these parts, and `shrinker` makes a failing program small.

`serial` takes the races out of a program, and `lockstep` compares the answers of the nodes with those of one `plain` server.
"""
