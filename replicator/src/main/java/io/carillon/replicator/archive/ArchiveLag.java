// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.archive;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** How long stable seqnos have waited for the archive. Each node measures that by its own clock, and so notices an archiver that stops. */
final class ArchiveLag {
    private static final int SAMPLES_MAX = 1024;
    private static final long SAMPLE_NS = TimeUnit.SECONDS.toNanos(1);

    private record Stable(long seqno, long atNs) {
    }

    private final Deque<Stable> waiting = new ArrayDeque<>();

    void clear() {
        waiting.clear();
    }

    void sample(final long stable, final long stored, final long nowNs) {
        final Stable last = waiting.peekLast();
        if (last == null || stable > last.seqno) {
            // Seqnos that join the last sample count as older than they are, so the lag is never too small.
            final boolean joins = last != null && (nowNs - last.atNs < SAMPLE_NS || waiting.size() == SAMPLES_MAX);
            waiting.addLast(new Stable(stable, joins ? waiting.removeLast().atNs : nowNs));
        }
        while (!waiting.isEmpty() && waiting.getFirst().seqno <= stored) {
            waiting.removeFirst();
        }
    }

    long ns(final long nowNs) {
        return waiting.isEmpty() ? 0 : nowNs - waiting.getFirst().atNs;
    }
}
