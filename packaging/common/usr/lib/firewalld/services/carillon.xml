<?xml version="1.0" encoding="utf-8"?>
<!-- Copyright 2026 The Carillon authors. SPDX-License-Identifier: Apache-2.0 -->
<service>
  <short>Carillon members</short>
  <description>Replication, snapshots and links between endpoints. Admit only the members of the cluster.</description>
  <port protocol="tcp" port="4567"/>
  <port protocol="tcp" port="4444"/>
  <port protocol="tcp" port="4569"/>
</service>
