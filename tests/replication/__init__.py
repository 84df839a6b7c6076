# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What is replicated, and how conflicts and locks are decided."""
