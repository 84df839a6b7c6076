#!/bin/bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Deployments of MariaDB's image call this script. A node's readiness covers all of its tests but those of a replica.
for option; do
    if [[ $option == --replication* ]]; then
        echo "healthcheck.sh: $option is not supported. 'carillon status' and the metrics show the state of replication channels."
        exit 1
    fi
done
exec carillon run ready
