# shellcheck shell=bash disable=SC2154 # settings.sh and `variable` set them
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Makes the first data of a cluster: system tables, accounts, and what the scripts in /docker-entrypoint-initdb.d do. Only the founder
# does this; the other nodes take a snapshot. The data is made aside and then moved into place, so a first start that fails or is killed
# leaves nothing behind.

SCRIPTS=/docker-entrypoint-initdb.d
FIRST_START_VARIABLES=(MARIADB_ROOT_PASSWORD MARIADB_ROOT_PASSWORD_HASH MARIADB_ROOT_HOST MARIADB_RANDOM_ROOT_PASSWORD
    MARIADB_ALLOW_EMPTY_ROOT_PASSWORD MARIADB_DATABASE MARIADB_USER MARIADB_PASSWORD MARIADB_PASSWORD_HASH MARIADB_INITDB_SKIP_TZINFO)

read_first_start_variables() {
    local name
    for name in "${UNSUPPORTED_VARIABLES[@]}"; do
        ! compgen -e | grep -xE "(MYSQL|MARIADB)_${name#*_}(_FILE)?" >/dev/null ||
            fail "$name is set, but this image does not support it: remove the variable, and use a script in $SCRIPTS"
    done
    for name in "${FIRST_START_VARIABLES[@]}"; do
        variable "$name"
    done
    MARIADB_ALLOW_EMPTY_ROOT_PASSWORD+=${MYSQL_ALLOW_EMPTY_PASSWORD:-}
    for name in MARIADB_MASTER_HOST MARIADB_REPLICATION_USER; do
        [ -z "${!name:-}" ] || fail "$name is set, but this image sets up no asynchronous replication: remove the variable, and use a" \
            "script in $SCRIPTS"
    done
}

check_first_start_variables() {
    [ -n "$MARIADB_ROOT_PASSWORD$MARIADB_ROOT_PASSWORD_HASH$MARIADB_RANDOM_ROOT_PASSWORD$MARIADB_ALLOW_EMPTY_ROOT_PASSWORD" ] ||
        fail "a new cluster needs one of $ROOT_PASSWORD_VARIABLES"
    if [ -n "$MARIADB_USER" ] && [ -z "$MARIADB_PASSWORD$MARIADB_PASSWORD_HASH" ]; then
        fail "${PREFIX}_USER is set, so set $PASSWORD_VARIABLES, too"
    elif [ -z "$MARIADB_USER" ] && [ -n "$MARIADB_PASSWORD$MARIADB_PASSWORD_HASH" ]; then
        fail "${PREFIX}_PASSWORD is set, so set ${PREFIX}_USER, too"
    fi
    case $MARIADB_USER in
        root | mysql) fail "${PREFIX}_USER is $MARIADB_USER, which the installation creates itself: choose another name" ;;
    esac
    [ "$MARIADB_DATABASE" != carillon ] ||
        fail "${PREFIX}_DATABASE is carillon, but the node keeps its state under that name: choose another name"
}

sql_text() { printf "'%s'" "${1//\'/\'\'}"; }
sql_name() { printf '%s' "\`${1//\`/\`\`}\`"; }

# identified PASSWORD HASH
identified() {
    if [ -n "$2" ]; then
        echo "IDENTIFIED BY PASSWORD $(sql_text "$2")"
    else
        echo "IDENTIFIED BY $(sql_text "$1")"
    fi
}

# Runs the statements on its input as the account that needs no password.
run_sql() { { echo "SET sql_mode = 'NO_BACKSLASH_ESCAPES';" && cat; } | "${CLIENT[@]}" --binary-mode --default-character-set=utf8mb4 "$@"; }

# Scripts that were written for MariaDB's or MySQL's image call this function.
# shellcheck disable=SC2120
docker_process_sql() {
    MYSQL_PWD=$MARIADB_ROOT_PASSWORD "${ROOT_CLIENT[@]}" --protocol=socket --socket="$SOCKET" --comments \
        ${MARIADB_DATABASE:+"--database=$MARIADB_DATABASE"} "$@"
}

accounts() {
    local root_host=${MARIADB_ROOT_HOST:-%} pattern
    print_local_accounts
    echo "ALTER USER root@localhost $(identified "$MARIADB_ROOT_PASSWORD" '');"
    if [ "$root_host" != localhost ]; then
        echo "CREATE USER root@$(sql_text "$root_host") $(identified "$MARIADB_ROOT_PASSWORD" "$MARIADB_ROOT_PASSWORD_HASH");"
        echo "GRANT ALL ON *.* TO root@$(sql_text "$root_host") WITH GRANT OPTION;"
    fi
    [ -z "$MARIADB_DATABASE" ] || echo "CREATE DATABASE IF NOT EXISTS $(sql_name "$MARIADB_DATABASE");"
    [ -z "$MARIADB_USER" ] || echo "CREATE USER $(sql_text "$MARIADB_USER")@'%' $(identified "$MARIADB_PASSWORD" "$MARIADB_PASSWORD_HASH");"
    if [ -n "$MARIADB_USER" ] && [ -n "$MARIADB_DATABASE" ]; then
        pattern=$(sed 's/[\\_%]/\\&/g' <<<"$MARIADB_DATABASE") # in a grant, these characters are wildcards
        echo "GRANT ALL ON $(sql_name "$pattern").* TO $(sql_text "$MARIADB_USER")@'%';"
    fi
}

run_script() {
    case $1 in
        *.sh) if [ -x "$1" ]; then "$1"; else
            set +u
            # shellcheck disable=SC1090 # it is the operator's
            . "$1"
            set -u
        fi ;;
        *.sql) docker_process_sql <"$1" ;;
        *.sql.bz2) bzip2 -dc "$1" | docker_process_sql ;;
        *.sql.gz) gzip -dc "$1" | docker_process_sql ;;
        *.sql.xz) xz -dc "$1" | docker_process_sql ;;
        *.sql.zst) zstd -dc "$1" | docker_process_sql ;;
        *) say "$1 is ignored: scripts end in .sh, .sql, .sql.bz2, .sql.gz, .sql.xz or .sql.zst" ;;
    esac
}

run_scripts() {
    local name script
    for name in "${FIRST_START_VARIABLES[@]}"; do
        export "${name?}" "${name/#MARIADB_/MYSQL_}=${!name}"
    done
    [ ! -e $SCRIPTS ] || [ -r $SCRIPTS ] || fail "user $(id -un) cannot read $SCRIPTS"
    for script in "$SCRIPTS"/*; do
        if [ -e "$script" ]; then
            say "Running $script"
            run_script "$script"
        fi
    done
}

# install_aside DIRECTORY [ARGUMENT OF install_system_tables]: also sets `options_aside` to those of a server for that directory.
install_aside() {
    # A named time zone needs tables that are filled later.
    options_aside=("${server_arguments[@]}" --datadir="$1" "${WITHOUT_REPLICATION[@]}" --skip-log-bin --default-time-zone=SYSTEM)
    mkdir "$1"
    install_system_tables "${@:2}" >"$RUNTIME/install.log" 2>&1 ||
        fail "the system tables cannot be installed: $(cat "$RUNTIME/install.log")"
}

# From here on, the data in this directory is moved into place, also after a crash.
complete_first_start() {
    sync --file-system "$1"
    mv "$1" "$datadir/$ASIDE-done"
}

# Runs in a subshell, which any failure ends.
make_first_data() {
    local new=$datadir/$ASIDE
    say "This node begins the cluster, and makes its first data"
    check_first_start_variables
    # The scripts need a password that is known.
    [ -z "$MARIADB_RANDOM_ROOT_PASSWORD$MARIADB_ROOT_PASSWORD_HASH" ] || MARIADB_ROOT_PASSWORD=$(random_word)
    rm -f "$RUNTIME/first-start.pid" "$SOCKET" "$SOCKET.lock"
    install_aside "$new"
    "$SERVER" "${options_aside[@]}" --skip-networking --socket="$SOCKET" --pid-file="$RUNTIME/first-start.pid" --event-scheduler=DISABLED &
    first_server=$!
    trap 'kill -KILL $first_server 2>/dev/null' EXIT
    until [ -e "$RUNTIME/first-start.pid" ] && [ -S "$SOCKET" ]; do
        is_running $first_server || fail "the server for the first start has exited; its log is above"
        pause 0.1
    done
    [ -n "$MARIADB_INITDB_SKIP_TZINFO" ] || print_time_zones 2>/dev/null | run_sql mysql
    accounts | run_sql
    run_scripts
    check_first_data
    [ -z "$MARIADB_ROOT_PASSWORD_HASH" ] || run_sql <<<"ALTER USER root@localhost $(identified '' "$MARIADB_ROOT_PASSWORD_HASH");"
    kill -TERM $first_server
    wait $first_server
    trap - EXIT
    # The sidecar must not take what the scripts have made for existing data, which may replace the data of other nodes.
    touch "$new/carillon.first-data"
    mark_first_data "$new"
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
