# shellcheck shell=bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Warns of a limit on memory that is too low. A large transaction makes all sidecars grow alike, so they could be killed together.

MB=$((1 << 20))
# bin/carillon lets heap and buffers grow to 896 MB in a sidecar, and to 832 MB in an endpoint. The rest is for Java itself and the server.
ENDPOINT_MB=1024
NODE_BESIDE_BUFFER_POOL_MB=2560
# Any node may have to run the archiver, the command that takes a base, and the server's backup tool.
BACKUP_MB=1024

# Prints the limits in bytes of this process's control group and of those above it, for both versions of control groups.
print_memory_limits() {
    local controllers group root file
    [ -r /proc/self/cgroup ] || return 0
    while IFS=: read -r _ controllers group; do
        case ,$controllers, in
            ,,) root=/sys/fs/cgroup file=memory.max ;;
            *,memory,*) root=/sys/fs/cgroup/memory file=memory.limit_in_bytes ;;
            *) continue ;;
        esac
        group+=/
        while [[ $group == */* ]]; do
            group=${group%/*}
            [ ! -r "$root$group/$file" ] || sed '/^max$/d' "$root$group/$file"
        done
    done </proc/self/cgroup
}

# warn_of_memory_limit MEGABYTES WHO
warn_of_memory_limit() {
    local limit
    limit=$(print_memory_limits | sort -n | sed -n 1p)
    [ -z "$limit" ] || [ $((limit / MB)) -ge "$1" ] ||
        say "WARNING: this container's memory is limited to $((limit / MB)) MB, but $2 may need $1 MB. Raise the limit, or large" \
            "transactions can make the kernel kill the container"
}

check_endpoint_memory() { warn_of_memory_limit $ENDPOINT_MB "an endpoint"; }

check_node_memory() {
    local size pool_mb=128 # the default of both servers
    size=$(server_option innodb_buffer_pool_size)
    [[ ! ${size^^} =~ ^[0-9]{1,15}[KMGT]? ]] || pool_mb=$(numfmt --from=iec --to-unit=$MB "${BASH_REMATCH[0]}")
    if [[ $(server_option wsrep_provider_options) =~ carillon\.backup\ *=\ *[/s] ]]; then
        warn_of_memory_limit $((pool_mb + NODE_BESIDE_BUFFER_POOL_MB + BACKUP_MB)) "a node with backups and a buffer pool of $pool_mb MB"
    else
        warn_of_memory_limit $((pool_mb + NODE_BESIDE_BUFFER_POOL_MB)) "a node with a buffer pool of $pool_mb MB"
    fi
}
