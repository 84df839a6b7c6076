# shellcheck shell=bash disable=SC2034,SC2153,SC2154 # the other files use and set these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# The statements that make the accounts and the database of the first start.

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
run_sql() {
    { echo "SET sql_mode = 'NO_BACKSLASH_ESCAPES';" && cat; } | "${CLIENT[@]}" --binary-mode --default-character-set=utf8mb4 "$@"
}

user_account() { echo "$(sql_text "$MARIADB_USER")@$(sql_text "$MARIADB_USER_HOST")"; }

print_accounts() {
    local pattern
    print_local_accounts
    echo "ALTER USER root@localhost $(identified "$MARIADB_ROOT_PASSWORD" '');"
    if [ "$MARIADB_ROOT_HOST" != localhost ]; then
        echo "CREATE USER root@$(sql_text "$MARIADB_ROOT_HOST") $(identified "$MARIADB_ROOT_PASSWORD" "$MARIADB_ROOT_PASSWORD_HASH");"
        echo "GRANT ALL ON *.* TO root@$(sql_text "$MARIADB_ROOT_HOST") WITH GRANT OPTION;"
    fi
    [ -z "$MARIADB_DATABASE" ] || echo "CREATE DATABASE IF NOT EXISTS $(sql_name "$MARIADB_DATABASE");"
    [ -z "$MARIADB_USER" ] || echo "CREATE USER $(user_account) $(identified "$MARIADB_PASSWORD" "$MARIADB_PASSWORD_HASH");"
    if [ -n "$MARIADB_USER" ] && [ -n "$MARIADB_DATABASE" ]; then
        pattern=$(sed 's/[\\_%]/\\&/g' <<<"$MARIADB_DATABASE") # in a grant, these characters are wildcards
        echo "GRANT ALL ON $(sql_name "$pattern").* TO $(user_account);"
    fi
}
