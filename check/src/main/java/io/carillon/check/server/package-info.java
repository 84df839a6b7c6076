// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Connections to the servers that are compared, and how to run a query on all of them at once. */
package io.carillon.check.server;
