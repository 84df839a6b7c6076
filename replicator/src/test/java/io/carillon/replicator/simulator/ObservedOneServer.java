// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** What the clients of all nodes together have seen and have committed under named locks, held against what one server allows. */
final class ObservedOneServer {
    /** What must happen sometimes in a batch of runs. */
    enum Mark {
        READ_UNDER_LEASE,
        /** A commit was acknowledged while another node had a lease, and had not applied it. */
        LEASE_MAKES_READ_WAIT,
        LEASE_OUTLIVED_SIDECAR,
        LOCK_BUSY,
        LOCK_FOUND_FREE,
        LOCK_AWAITED,
        LOCK_GIVEN_UP,
        LOCK_LOST,
        /** A holder has committed after a holder on another node. */
        LOCK_CHANGED_NODE,
        /** Certification has refused a write set of a holder whose node was absent. */
        HOLDER_FENCED,
        FAILED_BY_PROBE
    }

    /** One client has had the lock {@code name} since its server was at the seqno {@code seen}. */
    record Tenure(long name, long holder, int node, long seen) {
    }

    private record Commit(Tenure tenure, long seqno) {
    }

    private final Collection<ServerHost> hosts;
    private final Set<Mark> marks = EnumSet.noneOf(Mark.class);
    private final Map<Long, Tenure> byCall = new HashMap<>();
    private final Map<Long, Commit> latestByName = new HashMap<>();
    private long shown;

    ObservedOneServer(final Collection<ServerHost> hosts) {
        this.hosts = hosts;
    }

    Set<Mark> marks() {
        return marks;
    }

    /** Clients know of a further commit. A read could begin on any node at once, also beside a sidecar that is paused. */
    void judgeLeases() {
        hosts.forEach(ServerHost::judgeLease);
    }

    /** A read has shown the commit {@code seqno}. */
    void shown(final long seqno) {
        if (seqno > shown) {
            shown = seqno;
            judgeLeases();
        }
    }

    /** The latest commit that any read has shown. */
    long shown() {
        return shown;
    }

    void writes(final long call, final Tenure tenure) {
        byCall.put(call, tenure);
    }

    /** The write set of {@code call} commits at {@code seqno}. */
    void commits(final long call, final long seqno) {
        final Tenure tenure = byCall.remove(call);
        final Commit former = tenure == null ? null : latestByName.put(tenure.name, new Commit(tenure, seqno));
        if (former == null || former.tenure.equals(tenure)) {
            return;
        }
        Check.that(former.seqno <= tenure.seen, "a holder that commits has seen all commits of other holders (theirs, its own)",
            former.seqno, seqno);
        if (former.tenure.node != tenure.node) {
            marks.add(Mark.LOCK_CHANGED_NODE);
        }
    }
}
