// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The fault {@code long-ddl}: long DDL statements, the ballast table that makes them long, and the verdict on both. */
package io.carillon.jepsen.ddl;
