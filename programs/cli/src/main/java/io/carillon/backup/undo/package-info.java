// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** {@code carillon undo}: reverses committed transactions on a running cluster, if the log proves that this is exact. */
package io.carillon.backup.undo;
