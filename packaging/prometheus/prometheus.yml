# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Scrapes three nodes and their endpoints. Replace the addresses by yours. monitoring.md says how to open the ports,
# and where the token is.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: carillon
    authorization:
      credentials_file: carillon.token
    static_configs:
      - targets: ['10.0.0.1:9200', '10.0.0.2:9200', '10.0.0.3:9200']
        labels:
          carillon_cluster: shop

  - job_name: carillon-endpoint
    authorization:
      credentials_file: carillon.token
    static_configs:
      - targets: ['10.0.0.1:9308', '10.0.0.2:9308', '10.0.0.3:9308']
        labels:
          carillon_cluster: shop
