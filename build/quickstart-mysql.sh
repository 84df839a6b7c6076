# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # ./quickstart has the variables, and uses these
#
# What ./quickstart --mysql does otherwise than with MariaDB.
dir=${QUICKSTART_DIR:-/var/tmp/carillon-quickstart-mysql$suffix}
base=${QUICKSTART_PORT:-23400}
packages=(gcc libc6-dev make libxxhash-dev maven iproute2)
product=mysql
[ -z "${PROVIDER:-}" ] || die "stock MySQL loads no other provider: leave out PROVIDER or --mysql"

sql() { "$dir/mysql/bin/mysql" --no-defaults -uroot -S "$dir/n$1/mysqld.sock" -N -B -e "$2"; }
demo_client() { "$dir/mysql/bin/mysql" --defaults-file="$dir/demo.cnf" "$@"; }
shown() { sql "$1" "show status like '$2'" 2>/dev/null | cut -f2; }
state_of() { [ "$(shown "$1" wsrep_ready)" != ON ] || shown "$1" wsrep_local_state_comment; }

print_server() {
    local d=$dir/n$1
    cat <<END
# Node $1 of ./quickstart --mysql, which writes this file anew at each start.
[mysqld]
user                      = $server_user
datadir                   = $d/data
# A server that starts deletes the temporary tables in its tmpdir, so servers on one machine need one each.
tmpdir                    = $d/tmp
plugin_dir                = $dir/mysql/lib/plugin
socket                    = $d/mysqld.sock
pid_file                  = $d/mysqld.pid
log_error                 = $d/error.log
bind_address              = 127.0.0.1
port                      = $(sql_port "$1")
skip_name_resolve         = ON
mysqlx                    = OFF
character_set_server      = utf8mb4
collation_server          = utf8mb4_0900_ai_ci
END
}

prepare_node() {
    local d=$dir/n$1
    build/install-mysql "$dir/mysql" || exit 1
    ln -sf "$dir/dist/lib/libcarillon_mysql.so" "$dir/mysql/lib/plugin/"
    # The account root has no password, so nobody else may reach the socket.
    install -d -o "$server_user" -g "$(id -g "$server_user")" -m 700 "$d" "$d/tmp" || die "cannot make $d"
    write_config "$1"
    [ -d "$d/data/mysql" ] && return
    "$dir/mysql/bin/mysqld" --no-defaults --initialize-insecure --user="$server_user" --datadir="$d/data" --tmpdir="$d/tmp" \
        >"$d/install.log" 2>&1 || die "mysqld --initialize failed, see $d/install.log"
}

start_node() { # start_node N [--wsrep-new-cluster]
    touch "$dir/n$1/started"
    install -o "$server_user" -m 640 /dev/null "$dir/n$1/out.log"
    setsid "$dir/mysql/bin/mysqld" --defaults-file="$dir/n$1/my.cnf" "${@:2}" </dev/null >>"$dir/n$1/out.log" 2>&1 &
    echo $! >"$dir/n$1/starting.pid"
}

admit_endpoints() {
    local statements="create user if not exists mysql@localhost identified by random password password expire never;
        grant connection_admin on *.* to mysql@localhost"
    # An ordinary user shares the account with the endpoints. Like root's it has no password, and works only through the private socket.
    [ "$EUID" = 0 ] || statements="create user if not exists '$caller'@localhost; grant all on *.* to '$caller'@localhost with grant option"
    sql 1 "$statements" >/dev/null || die "node 1 refused the account of the endpoints"
    for i in "${nodes[@]}"; do
        sql "$i" "select count(*) from quickstart.visits" >/dev/null || die "node $i refused a read"
    done
}

summary_of() {
    sql "$1" "show status where variable_name in
        ('wsrep_cluster_size', 'wsrep_cluster_status', 'wsrep_local_state_comment', 'wsrep_last_committed')" 2>&1 | tr '\t\n' '= '
}

explain() {
    cat <<END

    Connect    $dir/mysql/bin/mysql -h 127.0.0.1 -P $(endpoint_port 1) -u demo -p quickstart
               jdbc:mysql://127.0.0.1:$(endpoint_port 1),127.0.0.1:$(endpoint_port 2),127.0.0.1:$(endpoint_port 3)/quickstart?user=demo
               (password: $dir/demo.password)
               These are the nodes' endpoints, ports $(endpoint_port 1) to $(endpoint_port 3): kill a server, and clients go on
    Servers    $dir/mysql/bin/mysql -S $dir/n1/mysqld.sock    (as $caller; n2, n3 likewise; ports $(sql_port 1) to $(sql_port 3))
    Watch      http://127.0.0.1:$(health_port 1)/ui                  (the live page; n2: port $(health_port 2), n3: port $(health_port 3))
    Look       $dir/dist/bin/carillon status
               ./quickstart --mysql status, and each node's $dir/n1/error.log, endpoint.log and my.cnf
    Go back    $dir/dist/bin/carillon backup list (every commit is archived in $dir/backup; see also log and undo)
    Stop       ./quickstart --mysql stop       (./quickstart --mysql starts them again; ./quickstart --mysql wipe removes all of it)
END
}

if [ "${1:-up}" = up ] && [ "$(id -u)" = 0 ] && ! id mysql >/dev/null 2>&1; then
    say "Adding the system user mysql, as whom the servers run"
    useradd --system --user-group --no-create-home --shell /bin/false mysql || die "cannot add the user mysql"
fi
