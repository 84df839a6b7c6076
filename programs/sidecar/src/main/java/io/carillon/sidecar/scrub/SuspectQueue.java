// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import io.carillon.wsrep.Suspect;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The suspects that no worker has yet. Each waits until its statement has probably ended, and a series of statements is over. */
final class SuspectQueue {
    static final long QUIET_NS = TimeUnit.SECONDS.toNanos(2);
    static final long LONGEST_WAIT_NS = TimeUnit.SECONDS.toNanos(60);
    /** The next round compares what finds no room. */
    static final int SUSPECTS_MAX = 4096;

    private record Waiting(long firstNs, long lastNs) {
        boolean isRipe(final long nowNs) {
            return nowNs - lastNs >= QUIET_NS || nowNs - firstNs >= LONGEST_WAIT_NS;
        }
    }

    private final Map<Suspect, Waiting> waiting = new LinkedHashMap<>();

    void add(final Suspect suspect, final long nowNs) {
        if (waiting.size() < SUSPECTS_MAX || waiting.containsKey(suspect)) {
            waiting.merge(suspect, new Waiting(nowNs, nowNs), (earlier, later) -> new Waiting(earlier.firstNs, later.lastNs));
        }
    }

    boolean hasRipe(final long nowNs) {
        return waiting.values().stream().anyMatch(each -> each.isRipe(nowNs));
    }

    List<Suspect> takeRipe(final long nowNs) {
        final List<Suspect> ripe = waiting.entrySet().stream().filter(each -> each.getValue().isRipe(nowNs)).map(Map.Entry::getKey)
            .toList();
        ripe.forEach(waiting::remove);
        return ripe;
    }

    /** Another member's worker gets the same suspects. */
    void dropOld(final long nowNs) {
        waiting.values().removeIf(each -> nowNs - each.lastNs >= LONGEST_WAIT_NS);
    }
}
