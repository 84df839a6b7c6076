# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Nodes, links and disks that fail, overload, and bad input."""
