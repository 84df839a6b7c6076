# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The package, the manual, upgrades, and the programs that operators run beside Carillon."""
