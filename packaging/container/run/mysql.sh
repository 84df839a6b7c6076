# shellcheck shell=bash disable=SC2034,SC2154 # the other files use and set these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# What `carillon run` does differently for stock MySQL. mariadb.sh has the same variables and functions.

SERVER=mysqld
PREFIX=MYSQL
CLIENT=(mysql --no-defaults --protocol=socket --host=localhost --socket="$SOCKET" --user=mysql)
RELOAD_TLS='SET wsrep_on = OFF; ALTER INSTANCE RELOAD TLS;'
WITHOUT_REPLICATION=(--wsrep-cluster-address=)
ROOT_PASSWORD_VARIABLES='MYSQL_ROOT_PASSWORD, MYSQL_RANDOM_ROOT_PASSWORD and MYSQL_ALLOW_EMPTY_PASSWORD'
PASSWORD_VARIABLES=MYSQL_PASSWORD
ASIDE=carillon.first-start # InnoDB would overlook its files in a hidden directory
UNSUPPORTED_VARIABLES=(MYSQL_ROOT_PASSWORD_HASH MYSQL_PASSWORD_HASH MYSQL_ONETIME_PASSWORD)
UPGRADE_VARIABLES=()
OTHER_ENGINES_REMEDY='Give them ENGINE=InnoDB' # a clone would give the other nodes such a table without its rows
LIBRARY_OPTION=early_plugin_load

# MySQL starts its sidecar only when it has system tables, so an empty node gets some that stand for no data. This database tells the
# sidecar so (DataDirectoryContents). Unlike a file, a database is removed by the clone that replaces these tables.
PLACEHOLDER=carillon_placeholder

print_server_options() { my_print_defaults "${choices_of_files[@]}" mysqld server; }

# ---- the first start

prepare_volume() {
    if [ -e "$datadir/mysql/user.frm" ]; then
        fail "$datadir has the data of MariaDB or of MySQL 5, and this image has a later MySQL. Use the image with MariaDB, or another" \
            "volume"
    elif [ ! -d "$datadir/mysql" ] && [[ -e $datadir/mysql.ibd || -e $datadir/ibdata1 ]]; then
        fail "$datadir has files of InnoDB, but no directory mysql. Restore that directory; or empty the volume, and the node takes a" \
            "snapshot"
    elif has_unfinished_restore || { ! has_data && [ ! -e "$datadir/carillon.state" ] && is_told_to_begin; }; then
        # The placeholder's server cannot start beside a restore, since InnoDB would take the restored tablespaces for its own.
        touch "$datadir/carillon.initialise"
        first_start
    elif [ ! -d "$datadir/mysql" ]; then
        make_placeholder
    fi
}

# Such a server does not wait for the sidecar's decision.
is_told_to_begin() {
    { print_server_options && printf '%s\n' "${server_arguments[@]}"; } | grep -iE '^--wsrep[-_]new[-_]cluster(=(1|on|true))?$' >/dev/null
}

make_placeholder() {
    local new=$datadir/$ASIDE
    [ ${#nodes[@]} -gt 0 ] || is_told_to_restore || check_first_start_variables # a single node is sure to need them
    say "The volume is empty: installing system tables, with which the server can look for its cluster"
    echo "The container starts, and installs system tables in its empty volume." >"$WHY_NO_SIDECAR"
    install_aside "$new" print_placeholder
    complete_first_start "$new"
    finish_first_start
}

print_placeholder() {
    echo "CREATE DATABASE $PLACEHOLDER;"
    if [[ $(server_option default_time_zone) == [[:alpha:]]* ]]; then # the server does not start unless its tables have that name
        echo 'USE mysql;'
        print_time_zones 2>/dev/null
    fi
}

has_data() { [ -d "$datadir/mysql" ] && [ ! -d "$datadir/$PLACEHOLDER" ]; }

# The placeholder's server has the files and the socket that the first data needs.
release_volume() {
    say "Stopping the server, to replace its empty system tables. It will log that it has not joined the cluster, which is expected"
    kill -TERM "$server"
    await "$server" || fail "the server has not stopped cleanly; $(where_is_the_log)"
    server=
}

has_chosen_local_tables() { false; }

# remove_replaced_data DIRECTORY: the placeholder makes room for what is still in that directory. Its files are simply overwritten.
remove_replaced_data() {
    local new
    # Only the founder's data has a request beside it; a placeholder on its way into an empty volume replaces nothing.
    if [ -d "$1/mysql" ] && [ -e "$datadir/carillon.initialise" ]; then
        for new in "$1"/{mysql,sys,performance_schema,\#*}; do
            [ ! -e "$new" ] || rm -rf "${datadir:?}/${new##*/}"
        done
        rm -rf "${datadir:?}/$PLACEHOLDER"
    fi
}

# install_system_tables [COMMAND]: the command prints further statements. Root cannot log in until the first start gives it a password.
install_system_tables() {
    cat >"$RUNTIME/install.sql" <<END
ALTER USER root@localhost ACCOUNT LOCK;
INSTALL PLUGIN auth_socket SONAME 'auth_socket.so';
CREATE USER mysql@localhost IDENTIFIED WITH auth_socket;
GRANT ALL ON *.* TO mysql@localhost WITH GRANT OPTION;
$("$@")
END
    mysqld "${options_aside[@]}" --initialize-insecure --init-file="$RUNTIME/install.sql" && rm "$RUNTIME/install.sql"
}

print_time_zones() { mysql_tzinfo_to_sql /usr/share/zoneinfo; }

print_local_accounts() { echo 'ALTER USER root@localhost ACCOUNT UNLOCK;'; }

# ---- a server that runs

SOCKET_ACCOUNT_REMEDY="SET wsrep_on = OFF; INSTALL PLUGIN auth_socket SONAME 'auth_socket.so'; DROP USER IF EXISTS mysql@localhost;"
SOCKET_ACCOUNT_REMEDY+=' CREATE USER mysql@localhost IDENTIFIED WITH auth_socket; GRANT ALL ON *.* TO mysql@localhost WITH GRANT OPTION;'

# print_if CONDITION STATEMENT: MySQL has no IF outside of stored programs.
print_if() { printf '%s\n' "SET @statement = IF($1, $(sql_text "$2"), 'DO 0');" 'PREPARE step FROM @statement;' 'EXECUTE step;'; }

# An account of that name that exists is the operator's, and stays.
print_socket_account() {
    echo 'SET sql_log_bin = 0;'
    echo "SET @is_missing = NOT EXISTS (SELECT 1 FROM mysql.user WHERE User = 'mysql' AND Host = 'localhost');"
    print_if "@is_missing AND NOT EXISTS (SELECT 1 FROM information_schema.plugins WHERE plugin_name = 'auth_socket')" \
        "INSTALL PLUGIN auth_socket SONAME 'auth_socket.so'"
    print_if @is_missing 'CREATE USER mysql@localhost IDENTIFIED WITH auth_socket'
    print_if @is_missing 'GRANT ALL ON *.* TO mysql@localhost WITH GRANT OPTION'
}

# The server takes connections before it is a node.
is_server_ready() { [[ $(timeout 5 "${CLIENT[@]}" --execute="SHOW STATUS LIKE 'wsrep_ready'") == *$'\t'ON ]]; }

upgrade_if_due() { :; } # the server upgrades its data by itself
