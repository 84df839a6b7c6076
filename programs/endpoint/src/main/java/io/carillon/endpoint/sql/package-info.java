// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Reads the text of SQL statements, and tells what they do to a session. It has no I/O. */
package io.carillon.endpoint.sql;
