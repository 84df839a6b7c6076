# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Source this file to find what build/install-packages and build/install-java have put into an ordinary user's cache.
# CARILLON_CACHE names the cache. If packages were unpacked, CARILLON_PACKAGES is set to the directory that stands for / in their paths.

carillon_cache() { echo "${CARILLON_CACHE:-${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/carillon}"; }

# A home directory outlives upgrades of the system, and may be shared between machines.
carillon_package_tree() (
    [ ! -r /etc/os-release ] || . /etc/os-release
    echo "$(carillon_cache)/${ID:-linux}-${VERSION_ID:-unstable}-$(uname -m)"
)

carillon_prepend() { # carillon_prepend VARIABLE DIRECTORY...; it skips directories that do not exist, or that the variable has already
    local directory value
    for directory in "${@:2}"; do
        value=${!1:-}
        [ ! -d "$directory" ] || [[ :$value: == *:"$directory":* ]] || export "$1=$directory${value:+:$value}"
    done
}

carillon_use_cache() {
    local tree jdk libraries plugins
    tree=$(carillon_package_tree) jdk=$(carillon_cache)/openjdk-25/lib/jvm
    [ ! -x "$jdk/bin/javac" ] || export JAVA25_HOME=${JAVA25_HOME:-$jdk}
    [ -d "$tree/usr" ] || return 0
    export CARILLON_PACKAGES=$tree
    libraries=$tree/usr/lib/$(uname -m)-linux-gnu
    carillon_prepend PATH "$tree"/usr/{sbin,bin}
    carillon_prepend LD_LIBRARY_PATH "$libraries"
    carillon_prepend LIBRARY_PATH "$libraries"
    carillon_prepend C_INCLUDE_PATH "$tree/usr/include"
    carillon_prepend PYTHONPATH "$tree/usr/lib/python3/dist-packages" "$tree/usr/share/mkdocs/themes"
    carillon_prepend PERL5LIB "$tree/usr/share/perl5" "$libraries"/perl5/*
    carillon_prepend NODE_PATH /usr/share/nodejs "$tree/usr/share/nodejs"
    # An empty entry stands for the default in the next two variables.
    [ ! -d "$tree/etc/php/conf.d" ] || export PHP_INI_SCAN_DIR=:$tree/etc/php/conf.d
    [ ! -d "$tree/usr/share/sysbench" ] || export LUA_PATH="$tree/usr/share/sysbench/?.lua;;"
    plugins=$libraries/libmariadb3/plugin
    [ ! -d "$plugins" ] || export MARIADB_PLUGIN_DIR=$plugins
}

# Debian has the servers there, but leaves the directory out of an ordinary user's PATH.
[[ :$PATH: == *:/usr/sbin:* ]] || export PATH=$PATH:/usr/sbin
# Root runs no programs from a cache: under sudo, HOME may be another user's.
[ "$EUID" = 0 ] || carillon_use_cache
