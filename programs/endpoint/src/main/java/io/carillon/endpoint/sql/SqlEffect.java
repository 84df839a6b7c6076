// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

/**
 * Something that a statement does to its session, and that the server does not report by name. {@link SqlEffects} finds them.
 *
 * @param schema with which the text qualifies the name; empty: none.
 * @param name a character for each byte of the text; {@link #UNKNOWN} where the text does not tell.
 */
public record SqlEffect(Kind kind, String schema, String name) {
    public static final String UNKNOWN = "";

    /** What is done with the name. */
    public enum Kind {
        CREATE_TEMPORARY, DROP_TABLE,
        /** The name occurs in a statement that renames something. */
        RENAME,
        PREPARE, DEALLOCATE, OPEN_HANDLER, CLOSE_HANDLER, GET_LOCK, RELEASE_LOCK, RELEASE_ALL_LOCKS,
        /** The name tells which {@link #UNLOCK} ends it. */
        LOCK, UNLOCK,
        BEGIN_XA, END_XA, FLUSH_STATUS, SET_RESOURCE_GROUP,
        /** {@code SET SESSION AUTHORIZATION}. */
        AUTHORIZE,
        /** A system variable of the session gets a value, and gets one for this statement only. */
        ASSIGN, ASSIGN_FOR_STATEMENT,
        /** {@code SET NAMES}, with the name of its collation if it has one. */
        COLLATE,
        /** {@code SET timestamp} to a number, and back to the clock. */
        STOP_CLOCK, START_CLOCK
    }
}
