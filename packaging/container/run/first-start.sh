# shellcheck shell=bash disable=SC2034,SC2154 # the other files use and set these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Makes the first data of a cluster: system tables, accounts, and what the scripts in /docker-entrypoint-initdb.d do. Only the founder
# does this; the other nodes take a snapshot. The data is made aside and then moved into place, so a first start that fails or is killed
# leaves nothing behind.

# install_aside DIRECTORY [ARGUMENT OF install_system_tables]: also sets `options_aside` to those of a server for that directory.
install_aside() {
    # A named time zone needs tables that are filled later. Without autocommit, the rows of a script would be rolled back at its end.
    options_aside=("${server_arguments[@]}" --datadir="$1" "${WITHOUT_REPLICATION[@]}" --skip-log-bin --default-time-zone=SYSTEM
        --autocommit=1)
    mkdir "$1"
    install_system_tables "${@:2}" >"$RUNTIME/install.log" 2>&1 ||
        fail "the system tables cannot be installed: $(cat "$RUNTIME/install.log")"
}

# From here on, the data in this directory is moved into place, also after a crash.
complete_first_start() {
    sync --file-system "$1"
    mv "$1" "$datadir/$ASIDE-done"
}

# start_first_server [OPTION...]
start_first_server() {
    rm -f "$RUNTIME/first-start.pid" "$socket" "$socket.lock"
    "$SERVER" "${options_aside[@]}" --skip-networking --socket="$socket" --pid-file="$RUNTIME/first-start.pid" --event-scheduler=DISABLED \
        "$@" &
    first_server=$!
    trap 'kill -KILL $first_server 2>/dev/null' EXIT
    until [ -e "$RUNTIME/first-start.pid" ] && [ -S "$SOCKET" ]; do
        is_running $first_server || fail "the server for the first start has exited; $(where_is_the_log)"
        pause 0.1
    done
}

stop_first_server() {
    ! is_running "$first_server" || kill -TERM "$first_server"
    wait "$first_server" || fail "the server for the first start has not stopped cleanly; $(where_is_the_log)"
    trap - EXIT
}

# Otherwise the timestamps that scripts write would be shifted. Without the tables of zones, only a script can load a named zone.
set_time_zone() {
    local zone
    zone=$(server_option default_time_zone)
    [[ -z $zone || -n $MARIADB_INITDB_SKIP_TZINFO && $zone == [[:alpha:]]* ]] || run_sql <<<"SET GLOBAL time_zone = $(sql_text "$zone");"
}

# A dump may have replaced the tables of accounts. So only a server that starts anew shows whether a node can use the data.
check_work_of_scripts() {
    local prepared tables
    stop_first_server
    print_socket_account >"$RUNTIME/socket-account.sql"
    start_first_server --init-file="$RUNTIME/socket-account.sql"
    run_sql <<<'DO (SELECT COUNT(*) FROM mysql.db);' || fail "the scripts have changed the account mysql@localhost, which snapshots and" \
        "endpoints need with all privileges and without a password. Leave that account out of them"
    prepared=$(run_sql <<<'XA RECOVER;')
    [ -z "$prepared" ] || fail "the scripts have left a prepared XA transaction. Let them commit it"
    tables=$(run_sql --skip-column-names <<<"SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') FROM information_schema.tables
        WHERE engine <> 'InnoDB' AND table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys') LIMIT 10;")
    [ -z "$tables" ] || has_chosen_local_tables ||
        fail "the scripts have created tables that cannot be replicated: ${tables//$'\n'/, }. $OTHER_ENGINES_REMEDY"
}

# Runs in a subshell, which any failure ends.
make_first_data() {
    local new=$datadir/$ASIDE
    say "This node begins the cluster, and makes its first data"
    list_scripts
    refuse_backups_among_scripts
    check_first_start_variables
    # The scripts need a password that is known.
    [ -z "$MARIADB_RANDOM_ROOT_PASSWORD$MARIADB_ROOT_PASSWORD_HASH" ] || MARIADB_ROOT_PASSWORD=$(recipe password)
    [ -z "$MARIADB_RANDOM_ROOT_PASSWORD" ] ||
        say "Root gets a random password, which no log shows. In this container, '${CLIENT[0]}' has all privileges without a password"
    install_aside "$new"
    start_first_server
    [ -n "$MARIADB_INITDB_SKIP_TZINFO" ] || print_time_zones 2>/dev/null | run_sql mysql
    print_accounts | run_sql
    if [ ${#scripts[@]} -gt 0 ]; then
        set_time_zone
        run_scripts
        check_work_of_scripts
    fi
    [ -z "$MARIADB_ROOT_PASSWORD_HASH" ] || run_sql <<<"ALTER USER root@localhost $(identified '' "$MARIADB_ROOT_PASSWORD_HASH");"
    stop_first_server
    # The sidecar must not take what the scripts have made for existing data, which may replace the data of other nodes.
    touch "$new/carillon.first-data"
    complete_first_start "$new"
}

# Moves complete first data into place, also after a crash, and removes incomplete data. The sidecar waits for the directory mysql.
finish_first_start() {
    local done=$datadir/$ASIDE-done
    if [ -d "$done" ]; then
        rm -rf "${datadir:?}/$RESTORING"
        remove_replaced_data "$done"
        find "$done" -mindepth 1 -maxdepth 1 ! -name mysql -exec mv -t "$datadir" {} +
        sync --file-system "$datadir"
        [ ! -d "$done/mysql" ] || mv "$done/mysql" "$datadir"
        sync --file-system "$datadir"
    fi
    rm -rf "$done" "${datadir:?}/$ASIDE" "$datadir/carillon.initialise" "$MAKES_FIRST_DATA"
}
