# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The files of a release: packages, images and chart."""
