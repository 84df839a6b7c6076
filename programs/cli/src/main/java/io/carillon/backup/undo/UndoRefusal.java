// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

/** The undo could be wrong, so nothing is changed. */
final class UndoRefusal extends Exception {
    /** Scripts read these names, in lower case. */
    enum Reason {
        NO_TRANSACTION, DDL, LATER_DDL, CHANGED_ROWS, CASCADE, CONSTRAINT, TABLE, EVENTS, GAP, SETTING, TOO_LARGE
    }

    private final Reason reason;

    UndoRefusal(final Reason reason, final String message) {
        super(message);
        this.reason = reason;
    }

    Reason reason() {
        return reason;
    }
}
