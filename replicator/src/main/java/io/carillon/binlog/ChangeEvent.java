// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

/** What an event of a write set says. */
public sealed interface ChangeEvent permits RowsEvent, ChangeEvent.Statement, ChangeEvent.Remark, ChangeEvent.Unknown {
    /** A statement that the servers run, such as DDL or SAVEPOINT. */
    record Statement(String text) implements ChangeEvent {
    }

    /** The text of the statement whose rows follow. */
    record Remark(String text) implements ChangeEvent {
    }

    /** An event that may change any row. */
    record Unknown(int type) implements ChangeEvent {
    }
}
