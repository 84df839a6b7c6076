// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/**
 * Something in which the nodes may have come to differ, and which the scrub compares before all else.
 *
 * @param database {@value #SYSTEM_DATABASE} stands for the accounts, the tablespaces, and the stored programs of all databases. Any other
 *     name stands for that database with its views, triggers, routines and events. It is empty if only a table's name is known.
 * @param table whose definition is compared, too; empty for all tables of the database.
 * @param withRows whether the table's rows are compared.
 */
public record Suspect(String database, String table, boolean withRows) {
    public static final String SYSTEM_DATABASE = "mysql";
    /** All definitions but those of tables. */
    public static final Suspect SYSTEM = new Suspect(SYSTEM_DATABASE, "", false);

    /** Of the tables of the system's database, only what they define is compared. */
    public static Suspect of(final String database, final String table, final boolean withRows) {
        final boolean hasRows = withRows && !table.isEmpty();
        return (database.isEmpty() && !hasRows) || database.equals(SYSTEM_DATABASE) ? SYSTEM : new Suspect(database, table, hasRows);
    }

    public boolean covers(final String itsDatabase) {
        return database.isEmpty() || database.equals(itsDatabase);
    }

    public boolean covers(final String itsDatabase, final String itsTable) {
        return covers(itsDatabase) && (table.isEmpty() || table.equals(itsTable));
    }
}
