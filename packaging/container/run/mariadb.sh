# shellcheck shell=bash disable=SC2034,SC2154 # the other files use and set these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# What `carillon run` does differently for MariaDB. mysql.sh has the same variables and functions.

SERVER=mariadbd
PREFIX=MARIADB
# The account that needs no password. The socket needs no TLS, and the operator's certificate may be one that the client cannot verify.
AS_MYSQL=(--no-defaults --protocol=socket --host=localhost --socket="$SOCKET" --user=mysql --skip-ssl)
CLIENT=(mariadb "${AS_MYSQL[@]}" --skip-print-query-on-error)
RELOAD_TLS='FLUSH LOCAL SSL;'
WITHOUT_REPLICATION=(--wsrep-on=OFF --wsrep-provider=none --enforce-storage-engine=) # the system tables are not InnoDB's
ROOT_PASSWORD_VARIABLES='MARIADB_ROOT_PASSWORD, MARIADB_ROOT_PASSWORD_HASH, MARIADB_RANDOM_ROOT_PASSWORD and'
ROOT_PASSWORD_VARIABLES+=' MARIADB_ALLOW_EMPTY_ROOT_PASSWORD'
PASSWORD_VARIABLES='MARIADB_PASSWORD or MARIADB_PASSWORD_HASH'
ASIDE=.first-start
UNSUPPORTED_VARIABLES=()
UPGRADE_VARIABLES=(MARIADB_AUTO_UPGRADE MARIADB_DISABLE_UPGRADE_BACKUP)
OTHER_ENGINES_REMEDY='Give them ENGINE=InnoDB, or name them in carillon.local_tables within CARILLON_OPTIONS, as guard.md explains'
LIBRARY_OPTION=wsrep_provider

print_server_options() { my_print_defaults "${choices_of_files[@]}" --mysqld; }

# ---- the first start

# The server of an empty node needs no data: it waits for the sidecar before it opens any.
prepare_volume() {
    [ ! -e "$datadir/mysql.ibd" ] ||
        fail "$datadir has the data of MySQL, and this image has MariaDB. Use the image with MySQL, or another volume"
    [[ ${#nodes[@]} = 0 || $(server_option wsrep_sst_method) != rsync* ]] || has_data || command -v rsync >/dev/null ||
        fail "wsrep_sst_method is rsync, which this image lacks. Remove that setting, and snapshots use mariadb-backup"
}

has_data() { [ -d "$datadir/mysql" ]; }
release_volume() { :; }
remove_replaced_data() { :; }

# mariadb-install-db splits its arguments at blanks, and for --user it needs root.
install_system_tables() {
    local option options=()
    for option in "${options_aside[@]}"; do
        [[ $option == *[[:space:]]* && $option != --datadir=* || $option == --user=* ]] || options+=("$option")
    done
    mariadb-install-db "${options[@]}" --auth-root-socket-user=mysql --skip-test-db --skip-name-resolve --old-mode=UTF8_IS_UTF8MB3
}

print_time_zones() { mariadb-tzinfo-to-sql /usr/share/zoneinfo; }

print_local_accounts() {
    echo "DELETE FROM mysql.proxies_priv WHERE Host <> 'localhost';" # it names the founder's host, and each start would warn of it
    echo "INSERT IGNORE INTO mysql.proxies_priv (Host, User, With_grant) VALUES ($(sql_text "$MARIADB_ROOT_HOST"), 'root', 1);"
}

# ---- tables that stay local

has_chosen_local_tables() { [[ "$(server_option wsrep_provider_options);${CARILLON_OPTIONS:-}" == *carillon.local_tables* ]]; }

# ---- a server that runs

SOCKET_ACCOUNT_REMEDY='SET wsrep_on = OFF, sql_log_bin = 0; CREATE OR REPLACE USER mysql@localhost IDENTIFIED VIA unix_socket;'
SOCKET_ACCOUNT_REMEDY+=' GRANT ALL ON *.* TO mysql@localhost WITH GRANT OPTION;'

# MariaDB's image makes no such account, or one without privileges. An account of that name with a password is the operator's, and stays.
print_socket_account() {
    cat <<'END'
SET wsrep_on = OFF, sql_log_bin = 0, sql_mode = '';
SET @is_missing = NOT EXISTS (SELECT 1 FROM mysql.global_priv WHERE User = 'mysql' AND Host = 'localhost'
    AND NOT (JSON_VALUE(Priv, '$.plugin') <=> 'unix_socket' AND JSON_VALUE(Priv, '$.access') <=> '0'));
EXECUTE IMMEDIATE IF(@is_missing, 'GRANT ALL ON *.* TO mysql@localhost IDENTIFIED VIA unix_socket WITH GRANT OPTION', 'DO 0');
END
}

is_server_ready() { timeout 5 "${CLIENT[@]}" --execute='DO 1'; }

# The series of the server that has written the system tables, such as 10.11. A snapshot may lack the file that says it.
data_series() {
    local file version
    for file in "$datadir"/{mariadb,mysql}_upgrade_info; do
        if [ -s "$file" ]; then
            cut -d. -f1,2 "$file"
            return
        fi
    done
    version=$(od --address-radix=n --format=u4 --skip-bytes=51 --read-bytes=4 "$datadir/mysql/global_priv.frm")
    echo "$((version / 10000)).$((version / 100 % 100))"
}

# A dump that is there is from before an upgrade that was interrupted, and stays.
dump_system_tables() (
    dump=$datadir/system_mysql_backup_$(data_series).sql.zst
    umask 077
    [ -e "$dump" ] ||
        { mariadb-dump "${AS_MYSQL[@]}" --skip-lock-tables --replace --databases mysql | zstd >"$dump.new" && mv "$dump.new" "$dump"; }
)

upgrade_if_due() {
    local series
    series=$(mariadbd --version | sed 's/.* Ver \([0-9]*\.[0-9]*\).*/\1/')
    if [ "$(data_series)" = "$series" ]; then
        return
    elif [ "$MARIADB_AUTO_UPGRADE" = 0 ]; then
        say "WARNING: the system tables are of MariaDB $(data_series), but MARIADB_AUTO_UPGRADE is 0. Run mariadb-upgrade in this container"
    elif [ "$MARIADB_DISABLE_UPGRADE_BACKUP" != 1 ] && ! dump_system_tables; then
        say "ERROR: the system tables cannot be dumped, so mariadb-upgrade has not run. MARIADB_DISABLE_UPGRADE_BACKUP=1 skips the dump"
    else
        say "The system tables are of MariaDB $(data_series): running mariadb-upgrade"
        mariadb-upgrade "${AS_MYSQL[@]}" --skip-write-binlog --silent ||
            say "ERROR: mariadb-upgrade has failed. Run it in this container when the cause above is gone"
    fi
}
