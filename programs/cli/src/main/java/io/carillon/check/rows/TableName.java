// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.Quoting;

/** A table and its database. */
public record TableName(String database, String name) {
    public String quoted() {
        return Quoting.identifier(database) + '.' + Quoting.identifier(name);
    }

    /** The condition that selects this table in the information schema. */
    public String condition() {
        return "table_schema = " + Quoting.literal(database) + " AND table_name = " + Quoting.literal(name);
    }

    @Override
    public String toString() {
        return database + '.' + name;
    }
}
