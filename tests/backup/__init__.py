# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Archiving, restores, the standby, and `carillon log` and `undo`."""
