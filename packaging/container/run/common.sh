# shellcheck shell=bash disable=SC2034 # the other files use these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# What all parts of `carillon run` share.

CARILLON=${BASH_SOURCE[0]%/*}/../../bin/carillon
# Beside /tmp and the volume, the only directory that is written. Nothing in it has to outlive the container.
RUNTIME=/run/mysqld
# The server's socket, or a link to it.
SOCKET=$RUNTIME/mysqld.sock
SCRIPTS=/docker-entrypoint-initdb.d
# These files tell the probes where to ask, and why nobody answers there.
MAKES_FIRST_DATA=$RUNTIME/makes-first-data
LOGIN_ERROR=$RUNTIME/login-error
WHY_NO_SIDECAR=$RUNTIME/why-no-sidecar
WHY_NO_ENDPOINT=$RUNTIME/why-no-endpoint
NODE_HTTP=$RUNTIME/node-http
ENDPOINT_HTTP=$RUNTIME/endpoint-http
NODE_HTTP_PORT=9200
ENDPOINT_HTTP_PORT=9308

say() { printf '%(%Y-%m-%d %H:%M:%S)T [carillon run] %s\n' -1 "$*" >&2; }

fail() {
    say "ERROR: $*"
    exit 1
}

# variable NAME: sets the shell variable NAME from the environment, or from the file that NAME_FILE names. As in MariaDB's image, MYSQL_X
# stands for MARIADB_X. The server and its scripts inherit none of these variables, since they may hold passwords.
variable() {
    local name=$1 spelling file value=
    for spelling in "${name/#MARIADB_/MYSQL_}" "$name"; do
        file=${spelling}_FILE
        if [ -n "${!file:-}" ]; then
            [ -z "${!spelling:-}" ] || fail "both $spelling and $file are set: remove one of them"
            [ -f "${!file}" ] && [ -r "${!file}" ] || fail "$file names ${!file}, which is no file that user $(id -un) can read"
            value=$(<"${!file}")
            value=${value%$'\r'}
        elif [ -n "${!spelling:-}" ]; then
            value=${!spelling}
        fi
    done
    unset "${name/#MARIADB_/MYSQL_}" "${name/#MARIADB_/MYSQL_}_FILE" "$name" "${name}_FILE"
    printf -v "$name" %s "$value"
}

# Options for the sidecar's JVM could make this one print among the settings.
recipe() { env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS CARILLON_JAVA_OPTS=-Xlog:disable "$CARILLON" recipe "$@"; }

# Unlike sleep, this ends when a signal arrives.
pause() {
    sleep "$1" &
    wait $! || true
}

is_running() { [ -n "$1" ] && kill -0 "$1" 2>/dev/null; }

# await PID: the exit status of a child, however many signals arrive meanwhile.
await() {
    while is_running "$1"; do
        wait "$1" || true
    done
    wait "$1"
}
