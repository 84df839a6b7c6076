// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Who has changed what, and when: the reading side of {@code carillon log} and {@code carillon undo}. */
package io.carillon.backup.changes;
