# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Calls one tier of ./verify, which installs what it needs: the default for each change, full each night, and either on request.
# The tiers long and release take longer than a hosted job may run.
name: verify

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      tier:
        description: The tier of ./verify
        type: choice
        options: [default, full]

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    container:
      image: debian:13
      # The full tier creates namespaces, mounts and packet filters. The servers' data stays off the overlay file system.
      options: --init --privileged --shm-size 1g
      volumes: [/var/tmp]
    env:
      TIER: ${{ inputs.tier || (github.event_name == 'schedule' && 'full') || 'default' }}
    steps:
      - name: Install git, so that the checkout has its history
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          fetch-depth: 0
          persist-credentials: false
      - if: env.TIER == 'default'
        run: ./verify
      - if: env.TIER != 'default'
        run: ./verify "$TIER"
