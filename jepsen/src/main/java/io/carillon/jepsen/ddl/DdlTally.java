// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Counts the answers to DDL statements, so that a run is noticed in which few ran, or none was long.
 *
 * <p><b>Threading:</b> one thread at a time.
 */
final class DdlTally {
    private static final long LONG_NS = TimeUnit.SECONDS.toNanos(1);

    private final Map<Integer, Integer> errors = new TreeMap<>();
    private int acknowledged;
    private int longOnes;
    private long longestNs;

    void acknowledged(final long tookNs) {
        acknowledged++;
        longOnes += tookNs >= LONG_NS ? 1 : 0;
        longestNs = Math.max(longestNs, tookNs);
    }

    /** The driver's own errors, such as a lost connection, have no positive {@code number}. */
    void failed(final int number) {
        errors.merge(Math.max(number, 0), 1, Integer::sum);
    }

    boolean hasAcknowledged() {
        return acknowledged > 0;
    }

    @Override
    public String toString() {
        final int sent = acknowledged + errors.values().stream().mapToInt(Integer::intValue).sum();
        return sent + " statements were sent, and " + acknowledged + " acknowledged, " + longOnes + " of them after a second or more"
            + " (at most " + TimeUnit.NANOSECONDS.toMillis(longestNs) + " ms)" + errors.entrySet().stream()
            .map(error -> "; " + error.getValue() + (error.getKey() == 0 ? " lost their connection" : " got error " + error.getKey()))
            .collect(Collectors.joining());
    }
}
