# shellcheck shell=bash disable=SC2153,SC2154 # the other files set them
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Gives root and the application's account the passwords of this container's variables. Restored data and existing volumes bring their own
# passwords, which applications may still use, so only the operator asks for this.

print_password_changes() {
    local host
    if [[ -n $MARIADB_USER && -n $MARIADB_PASSWORD$MARIADB_PASSWORD_HASH ]]; then
        echo "ALTER USER $(user_account) $(identified "$MARIADB_PASSWORD" "$MARIADB_PASSWORD_HASH");"
    fi
    if [ -n "$MARIADB_ROOT_PASSWORD$MARIADB_ROOT_PASSWORD_HASH" ]; then
        for host in localhost "$MARIADB_ROOT_HOST"; do
            echo "ALTER USER IF EXISTS root@$(sql_text "$host") $(identified "$MARIADB_ROOT_PASSWORD" "$MARIADB_ROOT_PASSWORD_HASH");"
        done
    fi
}

set_passwords() {
    [ "$(id -u)" != 0 ] || exec setpriv --reuid=mysql --regid=mysql --init-groups "$CARILLON" run passwords
    read_first_start_variables
    [ -n "$(print_password_changes)" ] || fail "this container has neither ${PREFIX}_ROOT_PASSWORD nor ${PREFIX}_PASSWORD"
    print_password_changes | run_sql || fail "the passwords cannot be set, for the reason above. The accounts must exist"
    say "The accounts have the passwords of this container"
}
