# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Three nodes and an endpoint on one machine: docker compose up --wait
# Applications connect to 127.0.0.1:3306 as user app, with the password that this command prints:
# docker compose exec endpoint cat /etc/carillon/secrets/password
# CARILLON_IMAGE=carillon-mysql chooses MySQL, whose image takes the same variables.
name: carillon

x-container: &container
  image: ${CARILLON_IMAGE:-carillon}
  read_only: true
  tmpfs: [/run/mysqld, /tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

x-service: &service
  <<: *container
  restart: unless-stopped
  stop_grace_period: 2m
  depends_on:
    secrets: {condition: service_completed_successfully}
  environment:
    CARILLON_NODES: n1,n2,n3
    CARILLON_TLS_DIR: /etc/carillon/secrets
    CARILLON_HTTP_TOKEN_FILE: /etc/carillon/secrets/http-token
    CARILLON_BACKUP_KEY_FILE: /etc/carillon/secrets/backup-key
    # These come from your shell or from the file .env. The volume backups is the place /var/backups/carillon.
    CARILLON_BACKUP:
    CARILLON_RESTORE_FROM:
    CARILLON_RESTORE_UNTIL:
    CARILLON_RESTORE_SEQNO:
    CARILLON_RESTORE_BRANCH:
    MARIADB_ROOT_PASSWORD_FILE: /etc/carillon/secrets/root-password
    MARIADB_DATABASE: app
    MARIADB_USER: app
    MARIADB_PASSWORD_FILE: /etc/carillon/secrets/password

services:
  secrets:
    <<: *container
    command: [secrets, /etc/carillon/secrets]
    healthcheck: {disable: true}
    volumes: ['secrets:/etc/carillon/secrets']
  n1:
    <<: *service
    hostname: n1
    volumes: ['n1:/var/lib/mysql', 'n1-scratch:/var/tmp', 'backups:/var/backups/carillon', 'secrets:/etc/carillon/secrets:ro']
  n2:
    <<: *service
    hostname: n2
    volumes: ['n2:/var/lib/mysql', 'n2-scratch:/var/tmp', 'backups:/var/backups/carillon', 'secrets:/etc/carillon/secrets:ro']
  n3:
    <<: *service
    hostname: n3
    volumes: ['n3:/var/lib/mysql', 'n3-scratch:/var/tmp', 'backups:/var/backups/carillon', 'secrets:/etc/carillon/secrets:ro']
  endpoint:
    <<: *service
    command: [endpoint]
    ports: ['127.0.0.1:3306:3307']
    volumes: ['secrets:/etc/carillon/secrets:ro']

volumes:
  n1:
  n2:
  n3:
  secrets:
  backups:
  # For the clone from which MySQL's base is made, and for scratch servers. Both are too large for a tmpfs.
  n1-scratch:
  n2-scratch:
  n3-scratch:
