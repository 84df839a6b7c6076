// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import io.carillon.group.MemberId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Judges a process that comes from another address with the id of a linked member. Either the member has moved and its old link is dead,
 * or the process runs on a copy of the member's disk. The old link tells which: it answers pings only in the second case.
 *
 * <p><b>Threading:</b> one thread. It does no I/O.
 */
public final class CloneDetector {
    /** A member that only stalls keeps its link for as long as the ring waits for it by default. */
    private static final long SILENT_NS = 5_000_000_000L;
    /** The old link gets two pings after the process has come, since this node itself may have been paused. */
    private static final long ASKED_NS = 2_000_000_000L;
    private static final int PROCESSES_MAX = 256;

    private record MemberProcess(MemberId member, long life) {
    }

    private final Map<MemberProcess, Long> firstSeenNs = new LinkedHashMap<>();

    /**
     * What speaks against the process {@code life} of {@code member}; null if it is to replace the linked process. {@code answeredNs} is
     * when the latest ping was sent that the linked process has answered.
     */
    public @Nullable LinkRefusal judge(final long nowNs, final MemberId member, final long life, final long answeredNs) {
        final MemberProcess process = new MemberProcess(member, life);
        final long sinceNs = firstSeenNs.computeIfAbsent(process, any -> nowNs);
        if (firstSeenNs.size() > PROCESSES_MAX) {
            firstSeenNs.remove(firstSeenNs.keySet().iterator().next());
        }
        if (nowNs - answeredNs > SILENT_NS && nowNs - sinceNs > ASKED_NS) {
            firstSeenNs.remove(process);
            return null;
        }
        return answeredNs - sinceNs > 0 ? LinkRefusal.CLONE : LinkRefusal.UNDECIDED;
    }
}
