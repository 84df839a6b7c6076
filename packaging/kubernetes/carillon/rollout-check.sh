# shellcheck shell=bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# rollout-check.sh NAME REPLICAS DOMAIN: fails if a rollout of the StatefulSet would stop a node that the cluster cannot spare. It belongs
# to the chart and not to the image, so that it also checks the way back to an earlier image.
#
# A rollout goes from the highest pod down, and waits for each pod that it has replaced. So unready pods above the highest ready pod are
# repaired before any ready pod stops, and only those below it are missing then.
set -euo pipefail
name=$1 replicas=$2 domain=$3
min_voters=$((replicas >= 3 ? 2 : 1))

is_ready() {
    # shellcheck disable=SC2016 # the inner shell expands it
    [[ $(timeout 10 bash -c 'exec 3<>"/dev/tcp/$0/9200" && printf "GET /ready HTTP/1.0\r\n\r\n" >&3 && head -1 <&3' "$1.$domain" 2>&1) \
        == HTTP/1.?' 200 '* ]]
}

first_to_stop='' missing=()
for ((ordinal = replicas - 1; ordinal >= 0; ordinal--)); do
    if is_ready "$name-$ordinal"; then
        first_to_stop=${first_to_stop:-$name-$ordinal}
    elif [ -n "$first_to_stop" ]; then
        missing+=("$name-$ordinal")
    fi
done

if [ -z "$first_to_stop" ]; then
    echo "No node answers that it is ready, so the upgrade may be a repair."
elif [ $((replicas - ${#missing[@]} - 1)) -ge $min_voters ]; then
    echo "The cluster can spare each node in its turn."
else
    echo "The upgrade would restart $first_to_stop, which the cluster cannot spare while these pods are not ready: ${missing[*]}."
    echo "Bring them back first. If this upgrade repairs them, add --set updateStrategy=OnDelete, and then delete them."
    exit 1
fi
