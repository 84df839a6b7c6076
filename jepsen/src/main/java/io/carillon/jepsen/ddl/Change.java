// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

/**
 * One DDL statement.
 *
 * @param table whose definition it changes.
 * @param effect what it does to the column or index {@code name}.
 * @param name unique in the whole run; empty for a rebuild.
 * @param sql its text.
 */
record Change(String table, Effect effect, String name, String sql) {
    /** What a statement does to a definition. */
    enum Effect { ADDS, DROPS, REBUILDS }
}
