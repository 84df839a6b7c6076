// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.database;

import java.util.Map;

/**
 * A client's connection to one node. Tables map numbers to texts.
 *
 * <p>Every method throws {@link Refusal} when the database did not do what was asked; the session is then rolled back or
 * closed.
 *
 * <p><b>Threading:</b> one thread at a time.
 */
public interface Session extends AutoCloseable {
    /** Begins a transaction. */
    void begin();

    /** Begins a transaction, and says that it will not write, where a database can be told so. */
    default void beginReadOnly() {
        begin();
    }

    /** The text of {@code key}; null if there is none. */
    String read(String table, long key);

    /** Sets the text of {@code key}. */
    void write(String table, long key, String text);

    /** Puts {@code element} behind the text of {@code key}, with a comma between. */
    void append(String table, long key, String element);

    /** Puts {@code text} under a key that the database chooses, and returns that. */
    long insert(String table, String text);

    /** All texts of the keys from {@code first} to {@code last}, by key. */
    Map<Long, String> scan(String table, long first, long last);

    /** Locks the row of {@code key} against all others until the transaction ends. */
    default void lockRow(final String table, final long key) {
        throw new UnsupportedOperationException("this database has no row locks");
    }

    /** Takes the lock of that name, which outlasts transactions. */
    default void lockName(final String name) {
        throw new UnsupportedOperationException("this database has no named locks");
    }

    /** Gives up all named locks, if need be by closing the session. It is never refused, so it hides no outcome of a commit. */
    default void unlockNames() {
        throw new UnsupportedOperationException("this database has no named locks");
    }

    /** Changes a table's definition, outside of a transaction. */
    void define(String statement);

    /** Ends the transaction. */
    void commit();

    /** Gives the transaction up. */
    void rollback();

    /** Tells whether it can go on. */
    boolean isUsable();

    @Override
    void close();
}
