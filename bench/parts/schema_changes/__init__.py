# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The parts of bench/schema-change."""
