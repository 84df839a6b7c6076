// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.LogEntry;
import io.carillon.group.ring.RingEffects;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.SharedPositions;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;

/**
 * Fresh reads: one barrier of the group for all calls of a batch, answered once the prefix that it names is stable here; and the lease that
 * spares the application these calls.
 */
final class SyncPoints {
    /** A slow server's clients wait for its backlog, which helps it to catch up. From here on certification would refuse their writes. */
    static final long BACKLOG_MAX = 16_384;

    private record Known(long index, LongArrayList calls) {
    }

    private final ReplicatorContext node;
    private final LogEntry entry = new LogEntry();
    private final Long2ObjectHashMap<LongArrayList> barriers = new Long2ObjectHashMap<>();
    private final List<Known> known = new ArrayList<>();
    private LongArrayList collecting = new LongArrayList();
    private long causalReads;
    private SharedPositions shared = SharedPositions.unshared();
    private boolean isBlocked;
    /** The holders of leases must hear of reads here, which no request for a lease has told them. */
    private boolean hasUntoldReads;
    private long leaseSeqno;
    private long leaseEnd = RingEffects.NO_LEASE;

    SyncPoints(final ReplicatorContext node) {
        this.node = node;
    }

    /** A lease that an earlier process has left there is not this one's. */
    void share(final SharedPositions positions) {
        shared = positions;
        onBlocked(0);
        onLease(leaseSeqno, RingEffects.NO_LEASE);
    }

    /** See {@link io.carillon.wsrep.ReplicationEngine#lease}. */
    void askForLease(final long reader, final long askedAt) {
        if (takesLeases()) {
            shared.reader(reader);
            if (isBlocked) {
                node.group.leaseAtAnyDistance(askedAt);
            } else {
                node.group.lease(askedAt);
            }
        }
    }

    private boolean takesLeases() {
        return !node.local.isSlow && node.isActive();
    }

    void onLease(final long seqno, final long end) {
        leaseSeqno = leaseEnd == RingEffects.NO_LEASE ? seqno : Math.max(leaseSeqno, seqno);
        leaseEnd = end;
        shared.lease(leaseSeqno, leaseEnd);
    }

    /** See {@link SharedPositions#blocked}. */
    void onBlocked(final long seqno) {
        isBlocked = seqno > 0;
        shared.blocked(seqno);
    }

    /** A client may hear from somebody else than this node's server that a write set of that server has committed. */
    void includeOwnWriteSets() {
        onLease(node.log().endSeqno(), leaseEnd);
    }

    /** A call, to be answered. */
    void add(final long call) {
        final boolean isHopeless = node.local.isSlow && node.behind() > BACKLOG_MAX;
        if (!isHopeless && (node.isActive() || node.takeover.holds())) {
            collecting.addLong(call);
            causalReads++;
            hasUntoldReads |= !takesLeases();
        } else {
            node.application.onSyncPoint(call, node.isActive() ? ReplicatedApplication.TOO_FAR_BEHIND : -1);
        }
    }

    /** End of a batch: one barrier for all calls since the last one. */
    void start() {
        if (collecting.isEmpty()) {
            return;
        }
        final LongArrayList calls = collecting;
        collecting = new LongArrayList();
        if (hasUntoldReads) {
            hasUntoldReads = false;
            node.group.lease(RingEffects.NO_LEASE);
        }
        final long barrier = node.group.barrier();
        if (barrier < 0) {
            answer(calls, -1);
            return;
        }
        final LongArrayList others = barriers.get(barrier);
        if (others == null) {
            barriers.put(barrier, calls);
        } else {
            others.addAll(calls);
        }
    }

    /** The group's answer. */
    void onBarrier(final long barrier, final long index) {
        final LongArrayList calls = barriers.remove(barrier);
        if (calls == null) {
            return;
        }
        if (index < 0) {
            answer(calls, -1);
        } else {
            known.add(new Known(index, calls));
            answerStable();
        }
    }

    /**
     * Answers whoever asked for entries that are stable by now, with the seqno of the last stable one: it may be a later
     * entry than the call asked for; waiting a little longer is correct, too.
     */
    void answerStable() {
        if (known.isEmpty() || !node.log().read(node.progress.stateCursor, entry)) {
            return;
        }
        final long seqno = entry.seqno;
        node.tellWhoRunsEvents();
        for (int i = 0; i < known.size();) {
            if (known.get(i).index <= node.progress.stateCursor) {
                answer(known.remove(i).calls, seqno);
            } else {
                i++;
            }
        }
    }

    /** Nobody can say any more: the primary view is lost. */
    void fail() {
        for (final Known k : known) {
            answer(k.calls, -1);
        }
        known.clear();
        for (final LongArrayList calls : barriers.values()) {
            answer(calls, -1);
        }
        barriers.clear();
        answer(collecting, -1);
        collecting = new LongArrayList();
    }

    /** Forgets everybody: the application is gone. */
    void clear() {
        known.clear();
        barriers.clear();
        collecting = new LongArrayList();
    }

    long causalReads() {
        return causalReads;
    }

    private void answer(final LongArrayList calls, final long seqno) {
        for (int i = 0; i < calls.size(); i++) {
            node.application.onSyncPoint(calls.getLong(i), seqno);
        }
    }
}
