# shellcheck shell=bash disable=SC2154 # the other files set them
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Turns the container's variables into the options of the server, the provider and the endpoint.

prepare_runtime() {
    [ -w "$RUNTIME" ] && [ -w /tmp ] ||
        fail "$RUNTIME and /tmp must be writable. With a read-only root, mount a tmpfs or an emptyDir on each of them"
    rm -rf "$RUNTIME"/{my.cnf,http-token,carillon,endpoint} "$LOGIN_ERROR" "$WHY_NO_SIDECAR" "$WHY_NO_ENDPOINT" "$NODE_HTTP"
    # The server and its tools read my.cnf in this directory after the files in /etc/mysql.
    export MARIADB_HOME=$RUNTIME MYSQL_HOME=$RUNTIME
    export CARILLON_CONTAINER=yes # `carillon status` then advises no systemctl
}

# Sets `nodes` to the hosts of CARILLON_NODES.
read_nodes() {
    local list=${CARILLON_NODES:-}
    list=${list#gcomm://}
    [[ $list != *[^][[:alnum:][:space:],.:_-]* ]] || fail "CARILLON_NODES is '$list': expected host names with commas between"
    read -r -d '' -a nodes <<<"${list//,/ }" || true
}

# Sets `tls` to the directory of the certificates, or to nothing.
read_tls() {
    local file
    tls=${CARILLON_TLS_DIR:-/etc/carillon/tls}
    if [ "${tls,,}" = none ] || { [ ${#nodes[@]} = 0 ] && [ -z "${CARILLON_TLS_DIR:-}" ] && [ ! -e "$tls/tls.crt" ]; }; then
        tls=
        return
    fi
    for file in tls.crt tls.key ca.crt; do
        [ -r "$tls/$file" ] || fail "user $(id -un) cannot read $tls/$file. Mount tls.crt, tls.key and ca.crt there, or name their" \
            "directory in CARILLON_TLS_DIR; 'carillon run secrets DIR' makes them. CARILLON_TLS_DIR=none runs a cluster without encryption"
    done
}

# Without a token of the operator's, only the health checks can be used from outside of the container.
http_token_file() {
    if [ -z "${CARILLON_HTTP_TOKEN_FILE:-}" ] && [ ! -e "$RUNTIME/http-token" ]; then
        (umask 077 && recipe key >"$RUNTIME/http-token")
    fi
    echo "${CARILLON_HTTP_TOKEN_FILE:-$RUNTIME/http-token}"
}

# Sets `endpoint_options` to what every endpoint of a container gets, and then to CARILLON_ENDPOINT_OPTIONS.
read_endpoint_options() {
    local given
    endpoint_options=()
    add_endpoint_options --http=":$ENDPOINT_HTTP_PORT" --http-token-file="$(http_token_file)" --server="$SOCKET"
    [ -z "$tls" ] || endpoint_options+=(--peer-cert="$tls/tls.crt" --peer-key="$tls/tls.key" --peer-ca="$tls/ca.crt"
        --ssl-cert="$tls/tls.crt" --ssl-key="$tls/tls.key")
    read -r -d '' -a given <<<"${CARILLON_ENDPOINT_OPTIONS:-}" || true
    add_endpoint_options "${given[@]}"
}

# A later option replaces an earlier one, which the endpoint would refuse as a repetition.
add_endpoint_options() {
    local option index
    for option in "$@"; do
        for index in "${!endpoint_options[@]}"; do
            [[ $option != --* || ${endpoint_options[index]} != "${option%%=*}="* ]] || unset 'endpoint_options[index]'
        done
        endpoint_options+=("$option")
        [[ $option != --http=* ]] || echo "${option#*=}" >"$ENDPOINT_HTTP"
    done
}

run_endpoint_alone() {
    case ${1:-} in status | sessions | drain | kill) exec "$CARILLON" endpoint "$@" ;; esac
    read_nodes
    [ ${#nodes[@]} -gt 0 ] || fail "set CARILLON_NODES to the host names of the nodes, or to one name for them all"
    prepare_runtime
    name_own_user
    check_endpoint_memory
    read_tls
    read_endpoint_options
    # A port in the list is that of replication.
    nodes=("${nodes[@]%:4567}")
    # There the commands look for the admin socket.
    add_endpoint_options --seeds="${nodes[*]}" --state="$RUNTIME/carillon" --drain-timeout=20s "$@"
    exec "$CARILLON" endpoint "${endpoint_options[@]}"
}

own_address() {
    local address=${CARILLON_NODE_ADDRESS:-$(server_option wsrep_node_address)}
    [ -n "$address" ] || read -r address _ <<<"$(hostname -I)"
    [ -n "$address" ] || fail "this container has no IP address: set CARILLON_NODE_ADDRESS"
    if [[ $address == *:*:* && $address != \[* ]]; then
        address="[$address]"
    fi
    echo "$address"
}

# Sets `expected` to the number of empty nodes that begin a cluster, and `replicas` to the number of nodes that are meant to run.
read_counts() {
    variable CARILLON_EXPECT
    # One name may stand for many nodes, and a count that is too low could begin two clusters.
    [ -n "$CARILLON_EXPECT" ] || [ ${#nodes[@]} != 1 ] ||
        fail "CARILLON_NODES has only one name, so set CARILLON_EXPECT to the number of nodes"
    expected=${CARILLON_EXPECT:-$((${#nodes[@]} > 0 ? ${#nodes[@]} : 1))}
    [[ $expected =~ ^(0|[1-9][0-9]{0,2})$ ]] || fail "CARILLON_EXPECT is '$expected': expected the number of nodes"
    variable CARILLON_REPLICAS
    replicas=${CARILLON_REPLICAS:-$expected}
    [[ $replicas =~ ^(0|[1-9][0-9]{0,2})$ ]] || fail "CARILLON_REPLICAS is '$replicas': expected the number of nodes"
}

# Each new container has another random host name, and under another name a copy of a volume would be a new member that waits for its
# cluster (StateOwner). So a single node keeps the name in its volume, if that volume's node was alone, too.
default_node_name() {
    local owner=$datadir/carillon-owner.galera.cache name=
    if [ ${#nodes[@]} = 0 ] && [ -e "$owner" ] && grep -qsx 'safe_to_bootstrap: 1' "$datadir/grastate.dat"; then
        name=$(sed 1d "$owner")
    fi
    echo "${name:-$HOSTNAME}"
}

# The operator's options come last, so they win. Durability is disk, since a container may restart on another machine.
provider_options() {
    local options=("carillon.expect=$expected" "carillon.min_voters=$((replicas >= 3 ? 2 : 1))" "carillon.dir=$datadir/carillon"
        carillon.log.durability=disk "carillon.http=0.0.0.0:$NODE_HTTP_PORT" "carillon.http.token_file=$(http_token_file)")
    [ ${#nodes[@]} -gt 0 ] || options+=(gmcast.listen_addr=tcp://127.0.0.1:4567)
    options+=("$(print_backup_options)" "$(server_option wsrep_provider_options)" "${CARILLON_OPTIONS:-}")
    local IFS=';'
    echo "${options[*]}"
}

# Writes the option file, and sets `node_name`.
configure_node() {
    local address cluster_name options members index choices=()
    : "${CARILLON_NODES:=$(server_option wsrep_cluster_address)}"
    read_nodes
    read_tls
    read_counts
    node_name=${CARILLON_NODE_NAME:-$(server_option wsrep_node_name)}
    node_name=${node_name:-$(default_node_name)}
    cluster_name=${CARILLON_CLUSTER_NAME:-$(server_option wsrep_cluster_name)}
    address=127.0.0.1
    [ ${#nodes[@]} = 0 ] || address=$(own_address)
    members=$(IFS=, && echo "${nodes[*]:-127.0.0.1}")
    options=$(provider_options)
    [[ ! $options =~ .*carillon\.http\ *=\ *([^\;\ ]*) ]] || echo "${BASH_REMATCH[1]}" >"$NODE_HTTP"
    [ -z "$tls" ] || choices+=(--shared-certificate="$tls")
    [ -z "$(server_option ssl_cert)" ] || choices+=(--has-own-certificate)
    recipe settings "$PREFIX" --node=cluster="${cluster_name:-carillon}" --node=members="$members" --node=name="$node_name" \
        --node=address="$address" --options="$options" "${choices[@]}" >"$RUNTIME/my.cnf.new"
    mv "$RUNTIME/my.cnf.new" "$RUNTIME/my.cnf"
    # The file has merged this argument with the certificates, which the argument alone would switch off.
    for index in "${!server_arguments[@]}"; do
        [[ ${server_arguments[index]} != --wsrep[-_]provider[-_]options=* ]] || unset 'server_arguments[index]'
    done
    read_endpoint_options
    [ ${#nodes[@]} -gt 0 ] || add_endpoint_options --peers=127.0.0.1:4569
}
