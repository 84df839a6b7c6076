# shellcheck shell=bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Counts and reports the checks of a part of ./verify.
passed=0 failed=0 skipped=0

in_default_tier() { [ "${VERIFY_TIER:-full}" = default ]; }

check() { # check WHAT COMMAND...
    if "${@:2}"; then
        passed=$((passed + 1))
        echo "ok      $1"
    else
        failed=$((failed + 1))
        echo "FAILED  $1"
    fi
}

check_as_root() { # check_as_root WHAT COMMAND...
    if [ "$(id -u)" = 0 ]; then
        check "$@"
    else
        skipped=$((skipped + 1))
        echo "SKIPPED $1: it needs root"
    fi
}

# Runs the checks side by side, and reports them in their order. Each line of the input is PROGRAM WHAT.
check_programs() { # check_programs AT_ONCE SECONDS
    local programs program what
    programs=$(cat)
    # shellcheck disable=SC2016 # the inner shell expands its arguments
    cut -d' ' -f1 <<<"$programs" | xargs -P "$1" -n 1 bash -c 'timeout "$0" "$1" >"$1.log" 2>&1; echo $? >"$1.status"' "$2"
    while read -r program what; do
        check "$what" ended_well "$program"
    done <<<"$programs"
}

ended_well() { # ended_well PROGRAM
    local status
    status=$(cat "$1.status") && rm "$1.status" && [ "$status" = 0 ] && return 0
    cat "$1.log"
    echo "$1 ended with status $status"
    return 1
}

finish() {
    echo "$passed passed, $failed failed$([ $skipped -eq 0 ] || echo ", $skipped skipped")"
    [ $failed -eq 0 ]
}
