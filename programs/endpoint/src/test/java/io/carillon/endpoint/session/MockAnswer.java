// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What a {@link MockServer} does about a command. */
@FunctionalInterface
interface MockAnswer {
    void give(MockConnection to) throws IOException;

    static MockAnswer ok() {
        return ok(0, 0);
    }

    static MockAnswer ok(final long affectedRows, final long insertId) {
        return to -> to.ok(affectedRows, insertId);
    }

    /** An OK that says that a system variable has changed. */
    static MockAnswer sets(final String variable, final String value) {
        return to -> {
            to.tellsVariable(variable, value);
            to.ok(0, 0);
        };
    }

    /** Rows of one column. */
    static MockAnswer rows(final String... values) {
        return to -> {
            to.beginRows(1);
            for (final String value : values) {
                to.row(value);
            }
            to.endRows();
        };
    }

    static MockAnswer row(final @Nullable String... values) {
        return to -> {
            to.beginRows(values.length);
            to.row(values);
            to.endRows();
        };
    }

    static MockAnswer error(final int code) {
        return to -> to.error(code);
    }

    /** The connection ends without a word. */
    static MockAnswer closes() {
        return MockConnection::close;
    }

    default MockAnswer then(final MockAnswer next) {
        return to -> {
            give(to);
            next.give(to);
        };
    }
}
