# shellcheck shell=bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Health checks without an HTTP client. They print the reason, which `kubectl describe` and `docker inspect` then show.

REFUSED=2

# ask FILE PATH: asks at the address in that file, and prints the answer; 0 if its status is 200, REFUSED if nobody listens.
ask() {
    local answer address host port=$NODE_HTTP_PORT
    [[ -s $1 && $(<"$1") != none ]] || return $REFUSED
    address=$(<"$1") host=$address
    [[ ! $address =~ ^((.*):)?([0-9]+)$ ]] || host=${BASH_REMATCH[2]} port=${BASH_REMATCH[3]}
    [[ ! $host =~ ^(\*|0\.0\.0\.0|\[::\])?$ ]] || host=127.0.0.1
    { exec 3<>"/dev/tcp/${host//[][]/}/$port"; } 2>/dev/null || return $REFUSED
    printf 'GET %s HTTP/1.0\r\n\r\n' "$2" >&3
    read -r -d '' -t 8 answer <&3 || true
    exec 3<&-
    answer=${answer:-$'\r\n\r\n'"Port $port does not answer."}
    echo "${answer#*$'\r\n\r\n'}"
    [[ $answer == HTTP/1.?' 200 '* ]]
}

# `kubectl get events` shows only the first line of a failure, so the node's answer is printed only if it decides.
probe() {
    local asked=$NODE_HTTP status=0 answer
    if cat "$MAKES_FIRST_DATA" 2>/dev/null; then # a restore may take hours
        [ "$1" = live ]
        return
    fi
    [ -e "$RUNTIME/my.cnf" ] || asked=$ENDPOINT_HTTP
    answer=$(ask "$asked" "/$1") || status=$?
    if [ $status = $REFUSED ]; then
        # A server may recover from a crash for long before it starts its sidecar, and a restart would not help it.
        cat "$WHY_NO_SIDECAR" 2>/dev/null || echo "The container starts."
        [ "$1" = live ]
    elif [ "$1" = ready ] && [ -e "$LOGIN_ERROR" ]; then
        cat "$LOGIN_ERROR"
        return 1
    elif [ $status = 0 ] && [ "$1" = ready ] && [ "$asked" = "$NODE_HTTP" ] && ! ask "$ENDPOINT_HTTP" /live >/dev/null; then
        # Other endpoints reach the server only through the endpoint beside it.
        cat "$WHY_NO_ENDPOINT" 2>/dev/null || echo "The node's endpoint starts."
        return 1
    else
        echo "$answer"
        return $status
    fi
}
