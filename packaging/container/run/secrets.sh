# shellcheck shell=bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Certificates and passwords for a cluster that has no other source of them, as in compose.yaml.

make_secrets() {
    [ -d "$1" ] && [ -w "$1" ] || fail "user $(id -un) cannot write to the directory $1"
    recipe secrets -- "$1"
    say "The certificates and passwords are in $1"
}
