// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import io.carillon.service.cli.Terminal;
import io.carillon.wsrep.Suspect;
import java.util.List;

/**
 * A table, an account or a definition in which the nodes were found to differ.
 *
 * @param suspect what must be compared to see it again.
 * @param kind as {@code carillon check} names it, such as {@code rows}.
 * @param name with its database, if it has one.
 * @param nodes those that differ from the majority; all nodes if there is none.
 * @param foundMs when it was first seen.
 * @param seenMs when it was last seen.
 */
public record KnownDifference(Suspect suspect, String kind, String name, List<String> nodes, boolean hasMajority, long foundMs,
    long seenMs) {
    boolean isSameAs(final KnownDifference other) {
        return kind.equals(other.kind) && name.equals(other.name);
    }

    KnownDifference foundAt(final long timeMs) {
        return new KnownDifference(suspect, kind, name, nodes, hasMajority, timeMs, seenMs);
    }

    /** A sentence without its full stop. */
    public String text() {
        return Terminal.printable("The " + (kind.equals("rows") ? "rows of " + name + " differ" : kind + " " + name + " differs")
            + (hasMajority ? " on " + String.join(", ", nodes) + " from the other nodes" : " among " + String.join(", ", nodes)));
    }
}
