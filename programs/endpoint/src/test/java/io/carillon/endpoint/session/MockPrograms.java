// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.programs.CatalogQueries;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The stored programs of a {@link MockServer}, as it lists them to the endpoint's own account. */
final class MockPrograms {
    /** How often the counters of DDL were read, and how often the programs were. */
    final AtomicInteger checks = new AtomicInteger();
    final AtomicInteger scans = new AtomicInteger();
    private final List<String[]> rows = new CopyOnWriteArrayList<>();

    /** {@code type} is PROCEDURE, FUNCTION, VIEW, or a trigger's time and event; {@code name} is then its table. */
    void add(final String type, final String name, final String body) {
        rows.add(new String[] {type, "", name, body, "", "", name});
    }

    /** Null: the command is no query of the catalog. */
    @Nullable MockAnswer answerTo(final String command) {
        if (command.equals(CatalogQueries.COUNTERS)) {
            checks.incrementAndGet();
            return MockAnswer.row("Com_alter_table", Integer.toString(rows.size()));
        }
        if (command.equals(CatalogQueries.ROUTINES)) {
            scans.incrementAndGet();
            return to -> {
                to.beginRows(7);
                rows.forEach(to::row);
                to.endRows();
            };
        }
        return command.equals(CatalogQueries.RUNNING_DDL) ? MockAnswer.rows("0")
            : CatalogQueries.SCAN.contains(command) ? MockAnswer.rows() : null;
    }
}
