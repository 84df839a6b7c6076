// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.wsrep.DdlInGroup;
import io.carillon.wsrep.LongDdl;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Which open DDL statements the group has released, and whose client is known to have no answer yet. It follows every entry from the view
 * with which this process entered, so it outlives later views. A process that knows less is only more careful.
 */
public final class DdlReleases {
    /** The origin of {@code seqno} answers the client {@code connection} of its server {@code session} only after the release. */
    private record Promise(long seqno, UUID session, long connection) {
    }

    private final TreeSet<Long> unreleased = new TreeSet<>();
    private long released = -1;
    private @Nullable Promise promise;
    /** A promise that comes for a statement up to this seqno does not count, because its client may have an answer already. */
    private long doubtedUpTo = -1;

    /** The process enters a group at {@code seqno}. It does not read the releases and fences that were ordered before. */
    public void entered(final long seqno) {
        unreleased.clear();
        released = -1;
        promise = null;
        doubtedUpTo = seqno;
    }

    /** The server with {@code session} has said {@code ddl} in the order. */
    public void reported(final UUID session, final LongDdl ddl) {
        if (ddl.phase() == LongDdl.Phase.OPEN && ddl.seqno() > released) {
            unreleased.add(ddl.seqno());
        }
        if (ddl.promised() > released) {
            unreleased.add(ddl.promised());
        }
        if (ddl.promised() > Math.max(released, doubtedUpTo)) {
            promise = new Promise(ddl.promised(), session, ddl.connection());
        }
    }

    /** The statements up to {@code seqno} are released. */
    public void release(final long seqno) {
        released = Math.max(released, seqno);
        unreleased.headSet(released, true).clear();
    }

    /**
     * At {@code seqno} an endpoint has given up these {@code connections} of the server with {@code session}. It answers their clients
     * itself, also one whose statement is ordered and has not opened yet.
     */
    public void fenced(final long seqno, final UUID session, final List<Long> connections) {
        doubtedUpTo = seqno;
        if (promise != null && promise.session.equals(session) && connections.contains(promise.connection)) {
            promise = null;
        }
    }

    /** The earliest statement that awaits its release; -1: none. */
    public long next() {
        return unreleased.isEmpty() ? -1 : unreleased.first();
    }

    public DdlInGroup shown() {
        final long unanswered = promise != null && promise.seqno > released ? promise.seqno : -1;
        return new DdlInGroup(unreleased.isEmpty() ? -1 : unreleased.last(), released, unanswered);
    }
}
