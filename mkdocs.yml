# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# build/site makes the manual's site with this file. docs/index.md lists the pages in the same order, for readers without the site.
site_name: Carillon
site_dir: target/site
strict: true
use_directory_urls: false
theme:
  name: material
  font: false  # The theme would load its fonts from another host.
  features: [navigation.tabs, search.highlight]
extra_css: [site.css]
plugins:
  - search: {separator: '[\s\-,;=()]+'}  # An option's name is also found in NAME=VALUE.
hooks: [build/site_hooks.py]
markdown_extensions:
  - toc: {permalink: true}
  - pymdownx.superfences
nav:
  - Contents: index.md
  - Guide:
      - Tutorial: tutorial.md
      - Guarantees: guarantees.md
      - Installing: install.md
      - Connecting clients: clients.md
      - Daily tasks: operate.md
      - Monitoring: monitoring.md
      - Backup and restore: backup.md
      - After failures: recover.md
      - Upgrading: upgrade.md
      - Troubleshooting: troubleshooting.md
  - Topics:
      - Comparison: comparison.md
      - Stock MySQL: mysql.md
      - Endpoints: endpoint.md
      - Security: security.md
      - Schema changes: schema-changes.md
      - Check, scrub and repair: check.md
      - The guard for MariaDB: guard.md
      - By hand: by-hand.md
      - Systems and packages: platforms.md
      - Containers: containers.md
      - Kubernetes: kubernetes.md
      - Pacemaker: pacemaker.md
      - OpenStack: openstack.md
      - From Galera: migrate.md
      - From a running MySQL: mysql-replica.md
      - Between MySQL and MariaDB: migrate-mysql.md
  - Reference:
      - Commands: commands.md
      - Options: options.md
      - Files: files.md
      - Endpoint reference: endpoint-reference.md
      - MySQL reference: mysql-reference.md
      - Protections: protections.md
      - Log messages: messages.md
      - Performance: performance.md
      - Embedded store: store.md
      - Glossary: glossary.md
  - Internals:
      - Architecture: internals/architecture.md
      - Hacking: internals/hacking.md
      - Testing: internals/testing.md
      - Simulations: internals/simulator.md
      - Generators: internals/generators.md
      - Ring: internals/ring.md
      - Proof: internals/proof.md
      - Transport: internals/transport.md
      - Roster: internals/roster.md
      - Replication: internals/replication.md
      - Certification: internals/certification.md
      - Log: internals/log.md
      - Speed under load: internals/speed.md
      - MariaDB's binary log: internals/binary-log.md
      - Digests of DDL: internals/digests.md
      - Long DDL: internals/long-ddl.md
      - Sequences: internals/sequences.md
      - Fresh reads and locks: internals/locks.md
      - Generated keys: internals/generated-keys.md
      - Events: internals/events.md
      - Stalls: internals/stalls.md
      - Rolling schema changes: internals/alter.md
      - Check: internals/check.md
      - Scrub: internals/scrub.md
      - Backups: internals/backup.md
      - Compared copies: internals/copies.md
      - Repairing: internals/repair.md
      - Guard: internals/guard.md
      - Endpoint: internals/endpoint.md
      - Plugin for MySQL: internals/mysql.md
      - MySQL as a replica: internals/mysql-replica.md
      - Status and metrics: internals/monitoring.md
      - Formats: internals/formats.md
      - Processors: internals/processors.md
