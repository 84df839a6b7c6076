# shellcheck shell=bash disable=SC2034,SC2153,SC2154 # the other files use and set these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# The container's user, and the directories that the server writes to.

# Sets `datadir` and `socket`.
read_paths() {
    datadir=$(server_option datadir)
    datadir=${datadir:-/var/lib/mysql}
    datadir=${datadir%/}
    socket=$(server_option socket)
    socket=${socket:-$SOCKET}
    [[ $socket != @* ]] || fail "socket is $socket, but the endpoint cannot use an abstract socket. Name a file"
    [[ $socket == /* ]] || socket=$datadir/$socket
}

print_directories() {
    local name file
    printf '%s\n' "$datadir" "${socket%/*}"
    for name in log_error general_log_file slow_query_log_file pid_file; do
        file=$(server_option $name)
        [[ $file != /?*/* || $file == /dev/* || $file == /proc/* ]] || echo "${file%/*}"
    done
    server_option secure_file_priv | sed -n '/^\/./p'
}

# A volume that Docker has made for root is given to user mysql, as in MariaDB's image. Root obeys no file that this user has left.
become_mysql() {
    local directory as_mysql=(setpriv --reuid=mysql --regid=mysql --init-groups)
    rm -f "$RUNTIME"/{passwd,my.cnf}
    read_paths
    while read -r directory; do
        mkdir -p "$directory"
        [ ! -w "$directory" ] || "${as_mysql[@]}" test -w "$directory" || chown mysql: "$directory"
    done < <(print_directories)
    find /var/lib/mysql/ "$datadir/" "$RUNTIME" ! -user mysql -exec chown -h mysql: {} +
    exec "${as_mysql[@]}" "$CARILLON" run mariadbd "${server_arguments[@]}"
}

# Snapshots and endpoints log in as the system user mysql, so any other user id gets that name. The image reads this file before
# /etc/passwd, to which Podman and OpenShift add names of their own.
name_own_user() {
    rm -f "$RUNTIME/passwd"
    if [ $EUID != 0 ] && [ "$(id -un 2>/dev/null)" != mysql ]; then
        echo "mysql:x:$EUID:$(id -g)::/nonexistent:/bin/false" >"$RUNTIME/passwd"
    fi
}

prepare_directories() {
    local directory remedy="give the volume to user $EUID, or start the container as root, which gives it to user 999"
    [ "$(id -un 2>/dev/null)" = mysql ] || fail "this image cannot give user $EUID the name mysql: run it as user $(id -u mysql)"
    read_paths
    while read -r directory; do
        mkdir -p "$directory" || fail "the server's options need the directory $directory: mount a volume there, and $remedy"
    done < <(print_directories)
    [[ -w $datadir && (! -e $datadir/ibdata1 || -w $datadir/ibdata1) ]] ||
        fail "user $EUID cannot write to the data directory $datadir: $remedy"
    rm -f "$SOCKET"
    [ "$(realpath -m "$socket")" = "$SOCKET" ] || ln -s "$socket" "$SOCKET"
    # In the image this name is a link to the runtime directory. Commands look for the node there, and beside the usual data directory.
    mkdir -p "$(readlink -m /var/lib/carillon)"
    [[ $datadir =~ ^/var/lib/(mysql|mariadb)$ ]] || ln -sfn "$datadir.carillon" /var/lib/carillon/beside-data
}

# A volume that is mounted one level too high or too low may look empty, and a snapshot would then delete its data.
check_mount() {
    local file advice="Mount the directory that has the file ibdata1; in the chart, storage.subPath names it"
    [ ! -e "$datadir/ibdata1" ] || return 0
    [[ $datadir != /var/lib/mysql/* || -d $datadir/mysql || ! -e /var/lib/mysql/ibdata1 ]] ||
        fail "datadir is $datadir, which is empty, but the volume has data in /var/lib/mysql. Remove that setting"
    [[ ! -e $datadir/user.frm && ! -e $datadir/general_log.CSM ]] ||
        fail "$datadir is no data directory, but the database mysql within one. $advice"
    for file in "$datadir"/*/ibdata1; do
        [[ ! -e $file || ! -d ${file%/*}/mysql ]] || fail "$datadir is no data directory, but has one in ${file%/*}. $advice"
    done
}
