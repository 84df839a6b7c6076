// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

/** Takes what a server says of changes to its session. */
public interface SessionChanges {
    /** A system variable got another value. */
    default void variable(final String name, final String value) {
    }

    /** The default schema changed; empty: there is none. */
    default void schema(final String name) {
    }

    /** Something changed for which the server has no name, such as a user variable, a temporary table or a role. */
    default void unnamed() {
    }

    /** What the open transaction did so far: eight letters, {@code _} for what it did not. */
    default void transaction(final String letters) {
    }

    /** Statements that would begin the open transaction again, or give the next one its options; each ends with a semicolon. */
    default void characteristics(final String statements) {
    }
}
