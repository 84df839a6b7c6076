# shellcheck shell=bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Health checks without an HTTP client. They print the reason, which `kubectl describe` and `docker inspect` then show.

REFUSED=2

# ask PORT PATH: prints the answer; 0 if its status is 200, REFUSED if nobody listens.
ask() {
    local answer
    { exec 3<>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null || return $REFUSED
    printf 'GET %s HTTP/1.0\r\n\r\n' "$2" >&3
    read -r -d '' -t 8 answer <&3 || true
    exec 3<&-
    answer=${answer:-$'\r\n\r\n'"Port $1 does not answer."}
    echo "${answer#*$'\r\n\r\n'}"
    [[ $answer == HTTP/1.?' 200 '* ]]
}

probe() {
    local port=$NODE_HTTP_PORT status=0
    if cat "$MAKES_FIRST_DATA" 2>/dev/null; then # a restore may take hours
        [ "$1" = live ]
        return
    fi
    [ -e "$RUNTIME/my.cnf" ] || port=$ENDPOINT_HTTP_PORT
    ask "$port" "/$1" || status=$?
    if [ $status = $REFUSED ]; then
        # A server may recover from a crash for long before it starts its sidecar, and a restart would not help it.
        echo "The container starts."
        [ "$1" = live ]
    elif [ "$1" = ready ] && [ -e "$LOGIN_ERROR" ]; then
        cat "$LOGIN_ERROR"
        return 1
    elif [ $status = 0 ] && [ "$1" = ready ] && [ "$port" = "$NODE_HTTP_PORT" ]; then
        # Other endpoints reach the server only through the endpoint beside it.
        ask "$ENDPOINT_HTTP_PORT" /live >/dev/null || { echo "The node's endpoint starts." && return 1; }
    else
        return $status
    fi
}
