// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.sql.SqlProgram;
import java.util.UUID;

/**
 * A routine, a trigger, a view, a sequence, or a column's default that uses the session.
 *
 * @param name for a trigger or a default, the name of its table.
 * @param digest differs for each CREATE that made a program, as far as the server tells them apart.
 */
record StoredProgram(Form type, String schema, String name, UUID digest, SqlProgram code) {
    enum Form {
        PROCEDURE(Family.ROUTINES), FUNCTION(Family.ROUTINES), PACKAGE(Family.ROUTINES), VIEW(Family.VIEWS),
        BEFORE_INSERT_TRIGGER(Family.TRIGGERS), OTHER_TRIGGER(Family.TRIGGERS), DEFAULT(Family.TABLES), SEQUENCE(Family.TABLES);

        final Family family;

        Form(final Family family) {
            this.family = family;
        }
    }

    /** Programs that one query lists, and that statements reach in the same way. */
    enum Family {
        TRIGGERS, VIEWS, ROUTINES, TABLES
    }
}
