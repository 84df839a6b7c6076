// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import java.util.StringJoiner;

/**
 * The settings under which a server parses a statement, each as an assignment for SET. A prepared statement keeps the meaning that they
 * gave it, so another server must prepare it under the same ones. An empty assignment stands for the value at the login.
 */
public record ParserSettings(String sqlMode, String clientCharset, String connectionCollation) {
    /**
     * The statement that gives a session these settings where it has the {@code other} ones, which must differ. {@code loginCollation} is
     * the number that the client's login named.
     */
    public String inPlaceOf(final ParserSettings other, final int loginCollation) {
        final StringJoiner set = new StringJoiner(", ", "SET ", "");
        add(set, sqlMode, other.sqlMode, "@@session.sql_mode=DEFAULT");
        add(set, clientCharset, other.clientCharset, "@@session.character_set_client=" + loginCollation);
        add(set, connectionCollation, other.connectionCollation, "@@session.collation_connection=" + loginCollation);
        return set.toString();
    }

    private static void add(final StringJoiner set, final String assignment, final String other, final String ofLogin) {
        if (!assignment.equals(other)) {
            set.add(assignment.isEmpty() ? ofLogin : assignment);
        }
    }
}
