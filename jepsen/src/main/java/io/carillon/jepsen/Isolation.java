// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen;

import io.carillon.jepsen.checker.InnoDbLevel;
import io.carillon.jepsen.workload.Load;
import java.util.List;
import java.util.Locale;

/** The isolation levels of clients, and what one server gives at each. */
enum Isolation {
    READ_COMMITTED, REPEATABLE_READ, SERIALIZABLE;

    static final String SNAPSHOTS = "strong-snapshot-isolation";

    /** Begins a session at this level. */
    String statement() {
        return "SET SESSION TRANSACTION ISOLATION LEVEL " + name().replace('_', ' ');
    }

    /** What a run promises unless it is told otherwise. */
    List<String> promises(final Load load) {
        if (this == SERIALIZABLE || load.takesLocks()) {
            return List.of("strict-serializable");
        }
        if (this == REPEATABLE_READ && load.overwritesWhatItRead()) {
            return List.of(SNAPSHOTS);
        }
        // The level judges the parts of a transaction apart. The model adds that the whole sees nothing that depends on its own writes.
        final String level = InnoDbLevel.valueOf(name()).toString();
        return load.hasStyle() ? List.of("strong-read-committed", level) : List.of(level);
    }

    /** As users write it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
