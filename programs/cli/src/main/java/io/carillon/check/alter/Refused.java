// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

/** The command does not begin the change. The message says why, and what to do instead. */
public final class Refused extends Exception {
    public Refused(final String message) {
        super(message);
    }

    /** The statement is not safe while some nodes have run it and others have not. */
    static Refused incompatible(final String reason) {
        return new Refused(reason + ".\nRun it as an ordinary statement instead. That stops the writers of this table while it runs; with "
            + "MariaDB, writers of other tables usually go on after 200 ms. See docs/schema-changes.md");
    }
}
