# shellcheck shell=bash disable=SC2153,SC2154 # the other files set them
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Runs a server and the endpoint beside it, until the server exits or the container is told to stop.

DRAIN_S=15
server='' endpoint='' is_stopping='' is_up='' certificate=''

start_server() {
    local init=()
    # The volume of a plain server lacks the account for snapshots and endpoints. A server takes only one such file.
    if [ -z "$(server_option init_file)" ]; then
        print_socket_account >"$RUNTIME/socket-account.sql"
        init=(--init-file="$RUNTIME/socket-account.sql")
    fi
    rm -f "$socket" "$socket.lock"
    echo "The container starts. The server recovers or upgrades its data, or starts its sidecar; $(where_is_the_log)." >"$WHY_NO_SIDECAR"
    "$SERVER" "${server_arguments[@]}" "${init[@]}" &
    server=$!
}

# Exits if the first data cannot be made. Nothing may test its status, or bash would ignore the failures within.
first_start() {
    if is_told_to_restore; then
        echo "This node restores the cluster's data, and the other nodes wait for it. Its log shows the progress." >"$MAKES_FIRST_DATA"
        restore_first_data &
    else
        echo "This node makes the first data of the cluster, and the other nodes wait for it." >"$MAKES_FIRST_DATA"
        make_first_data &
    fi
    local making=$!
    while is_running $making && [ -z "$is_stopping" ]; do
        pause 0.1
    done
    if [ -n "$is_stopping" ]; then
        kill -TERM $making 2>/dev/null || true
        await $making || say "The first start is interrupted"
    elif await $making; then
        finish_first_start
    else
        say "ERROR: the first start has failed, and the cluster has no data yet. Correct the cause above, and start this container again"
        if [ -n "$server" ]; then
            kill -TERM "$server"
            await "$server" || true
        fi
        exit 1
    fi
}

answer_founder() {
    [ -e "$datadir/carillon.initialise" ] && ! has_data || return 0
    release_volume
    first_start
    [ -n "$server$is_stopping" ] || start_server
}

# The endpoint needs the sidecar's directory, whose name the provider chooses.
keep_endpoint_running() {
    local state
    if is_running "$endpoint"; then
        return
    elif [ -n "$endpoint" ]; then
        wait "$endpoint" || [ $? != 2 ] || fail "the endpoint refuses its options: correct CARILLON_ENDPOINT_OPTIONS"
        say "The endpoint has exited, and is started again"
        echo "The node's endpoint has exited, and is started again. The container's log has the reason." >"$WHY_NO_ENDPOINT"
    fi
    for state in "$datadir.carillon/endpoint.sock" /var/lib/carillon/*/endpoint.sock; do
        if [ -S "$state" ]; then
            "$CARILLON" endpoint --state="${state%/*}" "${endpoint_options[@]}" &
            endpoint=$!
            return
        fi
    done
}

# Sidecar and endpoint notice new certificates by themselves, but the server does not.
follow_certificate() {
    local now
    [ -n "$tls" ] && now=$(cksum <"$tls/tls.crt") || return 0
    if [ -z "$certificate" ] || [ "$now" = "$certificate" ] || run_sql <<<"$RELOAD_TLS"; then
        certificate=$now
    fi
}

# A login that the server refuses does not mend itself, so the log and the probe say what to do.
can_log_in() {
    local error
    if error=$(is_server_ready 2>&1); then
        rm -f "$LOGIN_ERROR" "$WHY_NO_ENDPOINT"
        return 0
    elif [[ $error =~ ERROR\ (1045|1130|1524|1698|3118|4151) ]] && [ ! -e "$LOGIN_ERROR" ]; then
        echo "Snapshots and the endpoint need the account mysql@localhost, but the server refuses it: $error. Log in as root in this" \
            "container, and run: $SOCKET_ACCOUNT_REMEDY" >"$LOGIN_ERROR"
        say "ERROR: $(<"$LOGIN_ERROR")"
    fi
    echo "The node's endpoint waits until the server takes statements. $error" >"$WHY_NO_ENDPOINT"
    return 1
}

server_is_up() {
    is_up=yes
    if is_replication_off; then
        echo "The server is no node, since wsrep_on or wsrep_provider turns replication off."
    else
        echo "The server runs, but no sidecar listens at carillon.http=$(<"$NODE_HTTP"). The server's log has the reason."
    fi >"$WHY_NO_SIDECAR"
    upgrade_if_due &
}

read_stop_wait() {
    stop_wait_s=${CARILLON_STOP_WAIT:-60}
    [[ $stop_wait_s =~ ^(0|[1-9][0-9]{0,5})$ ]] || fail "CARILLON_STOP_WAIT is '$stop_wait_s': expected a number of seconds"
}

# A second signal ends the wait.
drain_node() {
    say "Draining $node_name"
    timeout $((DRAIN_S + stop_wait_s + 10)) "$CARILLON" drain --timeout $DRAIN_S --wait-until-spare "$stop_wait_s" -- "$node_name" >&2 &
    local drain=$!
    trap '! is_running $drain || kill -TERM $drain' TERM INT
    await $drain || say "The server stops although it is not drained, or the cluster still needs it"
    trap : TERM INT
}

# The endpoint goes last, since sessions of other endpoints reach the server through it.
stop_node() {
    if [ -n "$is_up" ] && [ ${#nodes[@]} -gt 0 ]; then
        drain_node
    fi
    kill -TERM "$server" 2>/dev/null || true
}

run_node() {
    local status=0
    read_server_arguments "$@"
    [ $EUID != 0 ] || become_mysql
    prepare_runtime
    name_own_user
    read_first_start_variables
    name_other_variables
    read_stop_wait
    check_backup_variables
    check_server_options
    prepare_directories
    check_option_files
    configure_node
    check_node_memory
    finish_first_start
    check_mount
    check_volume_for_restore
    follow_certificate
    trap 'is_stopping=yes' TERM INT
    prepare_volume
    [ -n "$is_stopping" ] || start_server
    while is_running "$server" && [ -z "$is_stopping" ]; do
        if [ -n "$is_up" ]; then
            keep_endpoint_running # not earlier, or it would probe the server of the first start
            follow_certificate
            pause 2
        elif [ -S "$SOCKET" ] && can_log_in; then
            server_is_up
        else
            answer_founder
            pause 0.2
        fi
    done
    [ -n "$server" ] || return 0 # told to stop within the first start
    [ -z "$is_stopping" ] || stop_node
    await "$server" || status=$?
    if is_running "$endpoint"; then
        kill -TERM "$endpoint"
        await "$endpoint" || true
    fi
    return $status
}
