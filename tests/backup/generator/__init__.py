# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Generated histories of a cluster that archives, and their judge. docs/internals/generators.md explains the method."""
