# shellcheck shell=bash disable=SC2034,SC2153,SC2154 # the other files use and set these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Runs the operator's first-start scripts, and notices each way in which they can leave their work unfinished.

RUNNING_SCRIPT=$RUNTIME/running-script
SCRIPTS_LOCK=$RUNTIME/scripts.lock

# Sets `scripts` to the files of the directory, in the order of their names.
list_scripts() {
    local file
    [[ ! -e $SCRIPTS || -d $SCRIPTS && -r $SCRIPTS && -x $SCRIPTS ]] || fail "$SCRIPTS is no directory that user $(id -u) can read"
    scripts=()
    for file in "$SCRIPTS"/*; do
        [[ ! -e $file && ! -L $file ]] || scripts+=("$file")
    done
}

# A node that ignored a backup would be ready and empty. Any other archive may be what a shell script unpacks.
refuse_backups_among_scripts() {
    local file
    for file in "${scripts[@]}"; do
        [[ $file =~ \.(tar|tgz|xbstream|mbstream)(\.(bz2|gz|xz|zst))?$ ]] || continue
        if [[ $file == *bstream* || "${scripts[*]} " != *'.sh '* ]] || grep -q ibdata1 < <(tar --list --file="$file"); then
            fail "$file is an archive, and this image restores no physical backup from $SCRIPTS. Unpack a prepared backup into one" \
                "node's volume, and begin from that volume as containers.md shows; or put a dump there"
        fi
    done
}

# Sourced scripts share one shell, which has none of our variables and traps. All processes that they start inherit the lock.
start_shell_of_scripts() (
    for name in "${FIRST_START_VARIABLES[@]}"; do
        export "${name?}" "${name/#MARIADB_/MYSQL_}=${!name}"
    done
    export DATADIR=$datadir/$ASIDE/ SOCKET RUNNING_SCRIPT
    # shellcheck disable=SC2016 # the inner shell expands it
    flock "$SCRIPTS_LOCK" bash -O nullglob -c '. "$1"; docker_process_init_files "${@:2}"' first-start "$here/docker-entrypoint.sh" \
        "${scripts[@]}"
)

run_scripts() {
    local status=0
    rm -f "$SCRIPTS_LOCK"
    start_shell_of_scripts || status=$?
    [ $status = 0 ] || fail "$(<"$RUNNING_SCRIPT") has failed with status $status"
    [ "$(<"$RUNNING_SCRIPT")" = "${scripts[-1]}" ] || fail "$(<"$RUNNING_SCRIPT") is sourced, so its 'exit' or 'exec' has skipped the" \
        "files after it. Make the script executable, or let it end with 'return'"
    flock --timeout 10 "$SCRIPTS_LOCK" true || fail "a script has left a process in the background, whose work would be cut off. Let the" \
        "script wait for that process"
}
