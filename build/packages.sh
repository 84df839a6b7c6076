# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Reads packages.txt for install-packages and unpack-packages.
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

declare -A fedora_name_of kind_of signs_of
while read -r package fedora_name kind signs; do
    # shellcheck disable=SC2034 # install-packages reads it
    fedora_name_of[$package]=$fedora_name kind_of[$package]=$kind signs_of[$package]=$signs
done < <(grep -v '^#' "$(dirname "${BASH_SOURCE[0]}")/packages.txt")

has_sign() {
    case $1 in
        /*) compgen -G "$1" || compgen -G "${CARILLON_PACKAGES:-}$1" ;;
        *.h) gcc -E -x c - <<<"#include <$1>" ;;
        python:*) /usr/bin/python3 -c "import ${1#*:}" ;;
        php:*) php --ri "${1#*:}" ;;
        *) type -P "$1" ;;
    esac >/dev/null 2>&1
}

is_unpacked() { [ -n "${CARILLON_PACKAGES:-}" ] && grep -qsxF "$1" "$CARILLON_PACKAGES/unpacked"; }
needs_installation() { [ "${kind_of[$1]:-}" = system ] && ! is_present "$1"; }

is_present() {
    local sign signs
    read -ra signs <<<"${signs_of[$1]:-}"
    if [ ${#signs[@]} -eq 0 ]; then # the longer tests, which need Debian anyway, also ask for packages that the table lacks
        is_unpacked "$1" || dpkg-query -W -f='${Status}' "$1" 2>/dev/null | grep -q 'ok installed'
        return
    fi
    for sign in "${signs[@]}"; do
        has_sign "$sign" || return 1
    done
}
