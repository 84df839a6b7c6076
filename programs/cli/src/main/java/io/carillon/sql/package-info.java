// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** SQL access for commands: how they log in, find a cluster's servers, and run a query on all of them at once. */
package io.carillon.sql;
