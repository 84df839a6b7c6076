# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: carillon
description: MariaDB or MySQL with synchronous multi-master replication, which comes back by itself after any outage
type: application
version: 1.0.0
appVersion: 1.0.0
kubeVersion: '>=1.27.0-0'
keywords: [mariadb, mysql, galera, database]
