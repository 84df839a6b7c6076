# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Long checks of the guarantees: histories of clients, the simulator and the model."""
