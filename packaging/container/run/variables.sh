# shellcheck shell=bash disable=SC2034,SC2153,SC2154 # the other files use and set these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# The variables of MariaDB's and MySQL's images. Each of them is taken, refused, or named in the log as having no effect.

FIRST_START_VARIABLES=(MARIADB_ROOT_PASSWORD MARIADB_ROOT_PASSWORD_HASH MARIADB_ROOT_HOST MARIADB_RANDOM_ROOT_PASSWORD
    MARIADB_ALLOW_EMPTY_ROOT_PASSWORD MARIADB_ALLOW_EMPTY_PASSWORD MARIADB_DATABASE MARIADB_USER MARIADB_USER_HOST MARIADB_PASSWORD
    MARIADB_PASSWORD_HASH MARIADB_INITDB_SKIP_TZINFO)

# is_given NAME: whether the variable has a value under any of its four spellings.
is_given() {
    local spelling
    for spelling in {MYSQL,MARIADB}_"${1#*_}"{,_FILE}; do
        [ -z "${!spelling:-}" ] || return 0
    done
    return 1
}

read_first_start_variables() {
    local name
    for name in "${UNSUPPORTED_VARIABLES[@]}"; do
        ! is_given "$name" || fail "$name is set, but this image does not support it: remove the variable, and use a script in $SCRIPTS"
    done
    for name in MARIADB_MASTER_HOST MARIADB_REPLICATION_USER; do
        ! is_given $name || fail "$name is set, but this image sets up no asynchronous replication: remove the variable, and use a" \
            "script in $SCRIPTS"
    done
    for name in "${FIRST_START_VARIABLES[@]}" "${UPGRADE_VARIABLES[@]}"; do
        variable "$name"
    done
    # In the servers' own images any value means yes, so that "no" leaves root without a password.
    for name in MARIADB_{ALLOW_EMPTY_ROOT_PASSWORD,ALLOW_EMPTY_PASSWORD,RANDOM_ROOT_PASSWORD,INITDB_SKIP_TZINFO}; do
        [[ ! ${!name,,} =~ ^[\"\']?(no|false|off|0)[\"\']?$ ]] || printf -v "$name" ''
    done
    MARIADB_ALLOW_EMPTY_ROOT_PASSWORD+=$MARIADB_ALLOW_EMPTY_PASSWORD
    : "${MARIADB_ROOT_HOST:=%}" "${MARIADB_USER_HOST:=%}"
}

# The variables that were read have left the environment by now. Values may be passwords, so only names are logged.
name_other_variables() {
    local name
    for name in $(compgen -e MARIADB_; compgen -e MYSQL_); do
        case ${name#*_} in
            HOME | PWD | TCP_PORT | UNIX_PORT | GROUP_SUFFIX) ;; # the server's own programs read them
            HOST)
                say "WARNING: $name is ignored, since it would send this container's own clients to another server"
                unset "$name"
                ;;
            MYSQL_LOCALHOST_USER | MYSQL_LOCALHOST_GRANTS)
                say "WARNING: $name has no effect: mysql@localhost always exists, with the full privileges that snapshots need"
                ;;
            HEALTHCHECK_GRANTS) say "WARNING: $name has no effect: health checks need no account" ;;
            *) say "WARNING: $name has no effect, unless a script of yours reads it. containers.md lists the variables" ;;
        esac
    done
}

check_first_start_variables() {
    local without_hash=$MARIADB_ROOT_PASSWORD$MARIADB_RANDOM_ROOT_PASSWORD$MARIADB_ALLOW_EMPTY_ROOT_PASSWORD
    [ -n "$without_hash$MARIADB_ROOT_PASSWORD_HASH" ] || fail "a new cluster needs one of $ROOT_PASSWORD_VARIABLES"
    [[ -z $MARIADB_ROOT_PASSWORD_HASH || -z $without_hash ]] ||
        fail "MARIADB_ROOT_PASSWORD_HASH and another variable both give root its password: remove one of them"
    [[ -z $MARIADB_PASSWORD_HASH || -z $MARIADB_PASSWORD ]] ||
        fail "both MARIADB_PASSWORD and MARIADB_PASSWORD_HASH are set: remove one of them"
    if [ -n "$MARIADB_USER" ] && [ -z "$MARIADB_PASSWORD$MARIADB_PASSWORD_HASH" ]; then
        fail "${PREFIX}_USER is set, so set $PASSWORD_VARIABLES, too"
    elif [ -z "$MARIADB_USER" ] && [ -n "$MARIADB_PASSWORD$MARIADB_PASSWORD_HASH" ]; then
        say "WARNING: ${PREFIX}_PASSWORD has no effect without ${PREFIX}_USER"
    fi
    case $MARIADB_USER in
        root | mysql) fail "${PREFIX}_USER is $MARIADB_USER, which the installation creates itself: choose another name" ;;
    esac
    [ "$MARIADB_DATABASE" != carillon ] ||
        fail "${PREFIX}_DATABASE is carillon, but the node keeps its state under that name: choose another name"
}
