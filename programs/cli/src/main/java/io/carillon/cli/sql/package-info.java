// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The commands that log in at a cluster's servers. */
package io.carillon.cli.sql;
