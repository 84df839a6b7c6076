# shellcheck shell=bash disable=SC2153,SC2154 # the other files set them
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# The place to which a cluster archives, and the restore with which a cluster may begin. The restore replaces the first start: only the
# founder runs it, aside, and the other nodes take a snapshot. Unlike a first start it survives the container, and continues.

# Within the data directory. It has the file `request`, which says what is restored, and the directory `data`.
RESTORING=carillon.restoring
# `carillon restore` keeps this file in its directory until the data is complete.
RESTORE_MARKER=carillon.restore

check_backup_variables() {
    local name
    for name in CARILLON_BACKUP CARILLON_BACKUP_{KEY,S3}_FILE; do
        [[ ${!name:-} != *[\;\\]* ]] || fail "$name has a semicolon or a backslash: choose a name without them"
    done
    for name in CARILLON_BACKUP CARILLON_RESTORE_FROM; do
        [[ ! ${!name:-} =~ ^s3://[^/]*[:@] ]] ||
            fail "$name must be s3://BUCKET/PATH. The store's address and keys belong in the file that ${name%_FROM}_S3_FILE names"
    done
    for name in CARILLON_RESTORE_{UNTIL,SEQNO,BRANCH,OPTIONS}; do
        [ -z "${!name:-}" ] || is_told_to_restore || fail "$name is set, so name the backup's place in CARILLON_RESTORE_FROM"
    done
    [ -z "${CARILLON_RESTORE_UNTIL:-}" ] || [ -z "${CARILLON_RESTORE_SEQNO:-}" ] ||
        fail "both CARILLON_RESTORE_UNTIL and CARILLON_RESTORE_SEQNO are set: remove one of them"
}

print_backup_options() {
    [ -n "${CARILLON_BACKUP:-}" ] || return 0
    printf %s "carillon.backup=$CARILLON_BACKUP" "${CARILLON_BACKUP_KEY_FILE:+;carillon.backup.key_file=$CARILLON_BACKUP_KEY_FILE}" \
        "${CARILLON_BACKUP_S3_FILE:+;carillon.backup.s3_file=$CARILLON_BACKUP_S3_FILE}"
}

is_told_to_restore() { [ -n "${CARILLON_RESTORE_FROM:-}" ]; }

has_unfinished_restore() { [ -d "$datadir/$RESTORING" ] && ! has_data; }

has_been_node() { [[ -e $datadir/grastate.dat || -e $datadir/carillon.state || -e $datadir/carillon.first-data ]]; }

# Whoever has asked for a restore must not get a cluster with other data.
check_volume_for_restore() {
    if ! is_told_to_restore; then
        ! has_unfinished_restore || fail "this volume has an unfinished restore, but CARILLON_RESTORE_FROM is not set. Set it again; or" \
            "delete the volumes of all nodes, to begin with empty data"
    elif has_data; then
        has_been_node || fail "CARILLON_RESTORE_FROM is set, but $datadir has the data of a server without replication. Use an empty" \
            "volume, or remove the variable"
        say "This node has data, so CARILLON_RESTORE_FROM has no effect"
    fi
}

# prepare_restore DIRECTORY REQUEST: keeps only data with which this request can continue. No cluster has ever run on that data.
prepare_restore() {
    mkdir -p "$1"
    if [ ! -e "$1/data/$RESTORE_MARKER" ] || [ ! -e "$1/request" ] || [ "$(<"$1/request")" != "$2" ]; then
        rm -rf "$1/request" "$1/data"
        mkdir "$1/data"
        echo "$2" >"$1/request"
        sync --file-system "$1"
    fi
}

# Runs in a subshell, which any failure ends.
restore_first_data() {
    local aside=$datadir/$RESTORING request more argument settings=()
    request=(--from="$CARILLON_RESTORE_FROM" ${CARILLON_RESTORE_BRANCH:+"--branch=$CARILLON_RESTORE_BRANCH"}
        ${CARILLON_RESTORE_UNTIL:+"--until=$CARILLON_RESTORE_UNTIL"} ${CARILLON_RESTORE_SEQNO:+"--to=$CARILLON_RESTORE_SEQNO"})
    read -r -d '' -a more <<<"${CARILLON_RESTORE_OPTIONS:-}" || true
    for argument in "${server_arguments[@]}"; do # the restore's server needs the node's keys and sizes, but is no node
        [[ $argument != --*=* || $argument == --wsrep* ]] || settings+=("$argument")
    done
    say "This node begins the cluster, and restores its data from $CARILLON_RESTORE_FROM"
    prepare_restore "$aside" "${request[*]}"
    "$CARILLON" restore "${request[@]}" --key-file="${CARILLON_RESTORE_KEY_FILE-${CARILLON_BACKUP_KEY_FILE:-}}" \
        --s3-file="${CARILLON_RESTORE_S3_FILE-${CARILLON_BACKUP_S3_FILE:-}}" --datadir="$aside/data" \
        --server-program="$(command -v "$SERVER")" "${more[@]}" -- "${settings[@]}" >&2 &
    restorer=$!
    trap 'kill -TERM $restorer; await $restorer; exit 1' TERM
    await $restorer
    trap - TERM
    # An option such as --dry-run succeeds without data.
    [ -d "$aside/data/mysql" ] && [ ! -e "$aside/data/$RESTORE_MARKER" ] ||
        fail "the restore has left no complete data: correct CARILLON_RESTORE_OPTIONS"
    rm -rf "$aside/data/lost+found" # the volume may have its own
    touch "$aside/data/carillon.first-data"
    complete_first_start "$aside/data"
    say "The cluster now begins by itself. Its accounts have the passwords of the backup; 'carillon run passwords' sets this container's"
}
