// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Copies one table from a restored scratch server into the live cluster. */
package io.carillon.backup.table;
