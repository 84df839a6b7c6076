#!/bin/bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# MariaDB's and MySQL's images have a script of this name. As a command it is `carillon run`. First-start scripts source it for these
# functions, or have them already if they are sourced themselves.
[ "${BASH_SOURCE[0]}" != "$0" ] || exec carillon run "$@"
set -eo pipefail

mysql_log() {
    [ $# -gt 1 ] || set -- "$1" "$(cat)"
    printf '%(%Y-%m-%d %H:%M:%S)T [carillon run] %s%s\n' -1 "${1:+$1: }" "${*:2}" >&2
}

mysql_note() { mysql_log '' "$@"; }
mysql_warn() { mysql_log WARNING "$@"; }

mysql_error() {
    mysql_log ERROR "$@"
    exit 1
}

# file_env NAME [DEFAULT]: exports NAME with its own value, or else with the text of the file that NAME_FILE names.
file_env() {
    local -n carillon_value=$1 carillon_file=$1_FILE
    if [ -n "${carillon_file:-}" ]; then
        [ -z "${carillon_value:-}" ] || mysql_error "both $1 and $1_FILE are set: remove one of them"
        carillon_value=$(<"$carillon_file") || mysql_error "$1_FILE names $carillon_file, which cannot be read"
    fi
    export "$1=${carillon_value:-${2:-}}"
    unset "$1_FILE"
}

docker_sql_escape_string_literal() { sed -z "s/[\\\\']/\\\\&/g" <<<"$1"; }

docker_exec_client() {
    local client=(mysql)
    ! type -P mariadb >/dev/null || client=(mariadb --abort-source-on-error)
    command "${client[@]}" --user=root --protocol=socket --host=localhost --socket=/run/mysqld/mysqld.sock --comments \
        ${MYSQL_DATABASE:+"--database=$MYSQL_DATABASE"} "$@"
}

# shellcheck disable=SC2120 # the operator's scripts give it options
docker_process_sql() {
    case ${1:-} in
        --dont-use-mysql-root-password) MYSQL_PWD='' docker_exec_client "${@:2}" ;;
        *) MYSQL_PWD=${MARIADB_ROOT_PASSWORD-${MYSQL_ROOT_PASSWORD:-}} docker_exec_client "$@" ;;
    esac
}

# shellcheck disable=SC2034 # the operator's scripts use it
mysql=(docker_process_sql)

carillon_run_shell_script() {
    ! grep -q $'\r$' < <(head -1 "$1") || mysql_error "$1 has the line ends of Windows, which a shell misreads. Save it with LF"
    if [ -x "$1" ]; then
        "$1"
    else
        # shellcheck disable=SC1090 # it is the operator's
        . "$1"
    fi
}

# A sourced script can end the shell. The record then tells `carillon run` which script that was.
carillon_record_script() { echo "$carillon_script" >|"${RUNNING_SCRIPT:-/dev/null}"; }

docker_process_init_files() {
    local carillon_script
    for carillon_script; do
        carillon_record_script
        if [[ ! $carillon_script =~ \.(sh|sql(\.(bz2|gz|xz|zst))?)$ ]]; then
            mysql_warn "$carillon_script is ignored: scripts end in .sh, .sql, .sql.bz2, .sql.gz, .sql.xz or .sql.zst"
            continue
        fi
        [ ! -d "$carillon_script" ] || mysql_error "$carillon_script is a directory. Docker makes one if the file to mount does not exist"
        [ -r "$carillon_script" ] || mysql_error "user $(id -u) cannot read $carillon_script"
        mysql_note "Running $carillon_script"
        set -eo pipefail # an earlier script may have turned them off
        case $carillon_script in
            *.sh) carillon_run_shell_script "$carillon_script" ;;
            *.sql) docker_process_sql <"$carillon_script" ;;
            *.bz2) bzip2 -dc "$carillon_script" | docker_process_sql ;;
            *.gz) gzip -dc "$carillon_script" | docker_process_sql ;;
            *.xz) xz -dc "$carillon_script" | docker_process_sql ;;
            *.zst) zstd -dc "$carillon_script" | docker_process_sql ;;
        esac
        # A test of the command itself would make bash ignore the failures within a sourced script.
        local carillon_status=$?
        [ $carillon_status = 0 ] || exit $carillon_status
        carillon_record_script # it may have run further files
    done
}

docker_setup_env() { [ -e /run/mysqld/makes-first-data ] || carillon_refuse_own_server; }
docker_temp_server_start() { carillon_refuse_own_server; }
docker_temp_server_stop() { carillon_refuse_own_server; }

carillon_refuse_own_server() {
    mysql_error "${FUNCNAME[1]} is refused, since a server beside the cluster would change only this node. Use a script in" \
        "/docker-entrypoint-initdb.d, or a client of the running cluster"
}
