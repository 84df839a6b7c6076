# shellcheck shell=bash disable=SC2034,SC2153,SC2154 # the other files use and set these variables
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# What the operator tells the server, in option files and in the container's arguments.

# Sets `server_arguments`, in which each value is joined to its option, and `choices_of_files`.
read_server_arguments() {
    local argument
    server_arguments=() choices_of_files=()
    for argument; do
        case $argument in
            -V | --version | --print-defaults) exec "$SERVER" "$@" ;;
            -\? | --help) exec "$SERVER" "$@" "${WITHOUT_REPLICATION[@]}" ;;
            --no-defaults | --defaults-file*)
                fail "${argument%%=*} would hide the settings that make the server a node. Mount your file in /etc/mysql/conf.d"
                ;;
            --defaults-*) choices_of_files+=("$argument") ;;
        esac
        if [[ $argument != -* && ${#server_arguments[@]} -gt 0 && ${server_arguments[-1]} =~ ^--[^=]+$ ]]; then
            server_arguments[-1]+="=$argument"
        else
            server_arguments+=("$argument")
        fi
    done
}

# server_option NAME: its last value in the operator's option files and arguments.
server_option() {
    { print_server_options && printf '%s\n' "${server_arguments[@]}"; } | sed -n "s/^--\(loose[-_]\)\?${1//_/[-_]}=//p" | tail -1
}

check_server_options() {
    local library
    [ "${CARILLON_SERVER:-${PREFIX,,}}" = "${PREFIX,,}" ] ||
        fail "CARILLON_SERVER is $CARILLON_SERVER, but this is the image with ${PREFIX,,}. Name the other image"
    print_server_options >/dev/null || fail "the option files cannot be read, for the reason above"
    library=$(server_option "$LIBRARY_OPTION")
    [ -n "$library" ] || fail "no option file sets $LIBRARY_OPTION, so a mount hides the image's /etc/mysql/my.cnf. Mount your file in" \
        "/etc/mysql/conf.d"
    [[ $library == none || $library == *libcarillon* ]] || fail "$LIBRARY_OPTION is $library, and not Carillon. Remove that setting"
}

# The server skips such a file without a word. A node that has its data has run without the file, and keeps running.
check_option_files() {
    local file mistake
    for file in /etc/mysql/*conf.d/*.cnf; do
        [[ ! -r $file && (-e $file || -L $file) || -d $file ]] || continue
        mistake="$file is no file that user $EUID can read, so its settings have no effect"
        has_data || fail "$mistake. Correct its mount or its mode"
        say "WARNING: $mistake"
    done
}

# An operator may start the server so for a repair.
is_replication_off() { [[ $(server_option wsrep_on) =~ ^(0|[oO][fF][fF])$ || $(server_option wsrep_provider) == none ]]; }

where_is_the_log() {
    local file
    file=$(server_option log_error)
    echo "its log is ${file:-above}"
}
