<?xml version="1.0" encoding="utf-8"?>
<!-- Copyright 2026 The Carillon authors. SPDX-License-Identifier: Apache-2.0 -->
<service>
  <short>Carillon endpoint</short>
  <description>SQL through an endpoint, for applications that write and for those that only read.</description>
  <port protocol="tcp" port="3307"/>
  <port protocol="tcp" port="3308"/>
</service>
