# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# What the tests may use of this machine, for scripts that source this file. host.py explains the names.
# shellcheck shell=bash disable=SC2034 # the scripts use these variables
if [ $EUID = 0 ]; then
    shared_scratch=/var/tmp/carillon-bench
else
    shared_scratch=/var/tmp/carillon-bench-$EUID
fi
scratch=$shared_scratch
[ "${RIG_WORKER:-0}" = 0 ] || scratch+=/w$RIG_WORKER

# These would send the tests' clients to another server, in spite of --no-defaults and a socket.
unset MYSQL_HOST MARIADB_HOST MYSQL_TCP_PORT MYSQL_UNIX_PORT MYSQL_PWD

worker_port() { echo $(($1 - ${RIG_WORKER:-0} * 10000)); }
