// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.AddressLease;
import io.carillon.replicator.members.AddressPlan;
import io.carillon.replicator.members.AddressRule;
import io.carillon.wsrep.NodePhase;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sidecar's part in moving addresses: it proves assignments to {@code carillon address}, and holds its server's commits back while
 * that process is late to remove the writer address (docs/internals/replication.md, "Moving addresses").
 */
final class MovingAddresses {
    /** The kernel removes an address that nobody refreshes within this time. */
    private static final long LINGERS_NS = 5_000_000_000L;
    /** After that the group assigns the addresses to other members. */
    private static final long SILENCE_NS = 2_000_000_000L;
    private static final long HOLD_AFTER_NS = (AddressLease.LEASE_NS + AddressLease.TAKEOVER_NS) / 2;
    private static final long UNKNOWN = Long.MAX_VALUE;
    private static final String NOT_PRIMARY = "this node has no majority, or has not joined yet";

    private static final class Open {
        final AddressQuestion question;
        final AddressQuestion.Answer answer;
        final long arrivedNs;
        final long barrier;
        long index = UNKNOWN;

        Open(final AddressQuestion question, final AddressQuestion.Answer answer, final long arrivedNs, final long barrier) {
            this.question = question;
            this.answer = answer;
            this.arrivedNs = arrivedNs;
            this.barrier = barrier;
        }
    }

    private final ReplicatorContext node;
    private final ArrayDeque<Open> open = new ArrayDeque<>();
    /** Since when this node knows each of its assignments. */
    private final Map<AddressRule.Assignment, Long> sinceNs = new HashMap<>();
    private List<AddressRule.Assignment> seen = List.of();
    private AddressPlan plan = AddressPlan.NONE;
    private long heardNs;
    /** What the server must commit before it gets the writer address. */
    private long awaitedSeqno = UNKNOWN;
    /** The last question whose answer may have put the writer address on this machine; null if the address is not there. */
    private @Nullable Open granted;
    private long grantedNs;

    MovingAddresses(final ReplicatorContext node) {
        this.node = node;
    }

    AddressPlan plan() {
        return plan;
    }

    void ask(final AddressQuestion question, final AddressQuestion.Answer answer) {
        heardNs = node.now();
        plan(question.plan());
        step();
        if (granted != null && question.releasedAfter() >= granted.question.number()) {
            granted = null;
        }
        if (plan.isNone()) {
            refuseOpen(); // the asker has ended, and a late answer must not count as one that it acts on
            answer.assigned(List.of());
        } else if (!node.isActive()) {
            answer.refused(NOT_PRIMARY);
        } else if (!seen.isEmpty() && !seen.getFirst().plan().equals(plan)) {
            answer.refused("the writer is configured with other addresses than this node: make them the same on all nodes");
        } else if (sinceNs.isEmpty()) {
            answer.assigned(Collections.nCopies(plan.slots(), AddressLease.NOT_ASSIGNED));
        } else {
            prove(question, answer);
        }
    }

    private void refuseOpen() {
        while (!open.isEmpty()) {
            open.remove().answer.refused(NOT_PRIMARY);
        }
    }

    private void prove(final AddressQuestion question, final AddressQuestion.Answer answer) {
        final long barrier = node.group.barrier();
        if (barrier < 0) {
            answer.refused(NOT_PRIMARY);
        } else {
            open.add(new Open(question, answer, node.now(), barrier));
        }
    }

    /** {@code carillon address} has closed its connection. */
    void gone() {
        plan(AddressPlan.NONE);
    }

    private void plan(final AddressPlan next) {
        if (!next.equals(plan)) {
            plan = next;
            if (!node.lifecycle.is(NodePhase.CLOSED)) {
                node.group.info(node.local.info());
            }
        }
    }

    void onBarrier(final long barrier, final long index) {
        if (!open.isEmpty()) {
            open.stream().filter(each -> each.barrier == barrier).forEach(each -> each.index = index);
        }
    }

    /** A pass of the engine ends. */
    void step() {
        if (plan.isNone() && open.isEmpty() && seen.isEmpty()) {
            return;
        }
        if (open.isEmpty() && node.now() - heardNs > SILENCE_NS) {
            gone();
        }
        follow(node.isActive() ? node.state.addresses() : List.of());
        while (!open.isEmpty() && (!node.isActive() || open.peek().index <= node.progress.stateCursor)) {
            heardNs = node.now(); // the asker stops asking when many questions are open
            answer(open.remove());
        }
    }

    private void follow(final List<AddressRule.Assignment> assignments) {
        if (assignments.equals(seen)) {
            return;
        }
        if (assignments.isEmpty() || !sinceNs.containsKey(assignments.getFirst())) {
            awaitedSeqno = UNKNOWN;
        }
        seen = assignments;
        // A writer that is idle holds no token, and the ring would miss it only after evs.suspect_timeout.
        node.group.watch(assignments.isEmpty() ? MemberId.NONE : assignments.getFirst().holder());
        sinceNs.keySet().retainAll(assignments);
        assignments.stream().filter(each -> each.holder().equals(node.self())).forEach(each -> sinceNs.putIfAbsent(each, node.now()));
    }

    private void answer(final Open asked) {
        if (asked.index < 0 || seen.isEmpty() || !seen.getFirst().plan().equals(asked.question.plan())) {
            asked.answer.refused(NOT_PRIMARY);
            return;
        }
        final List<Long> assignedNs = new ArrayList<>();
        for (final AddressRule.Assignment assignment : seen) {
            final Long since = sinceNs.get(assignment);
            assignedNs.add(since == null ? AddressLease.NOT_ASSIGNED : Math.max(asked.arrivedNs - since, 0));
        }
        if (assignedNs.getFirst() >= AddressLease.TAKEOVER_NS) {
            // Clients must find what they committed through the address at its former holder.
            awaitedSeqno = Math.min(awaitedSeqno, node.progress.stableSeqno);
            if (node.ddl.releasedForEndpoints() < awaitedSeqno) {
                assignedNs.set(0, 0L);
            }
        }
        if (assignedNs.getFirst() >= 0) {
            granted = asked;
            grantedNs = node.now();
        }
        asked.answer.assigned(assignedNs);
    }

    /** Tells whether the writer address may still be on this machine, although another member may have taken it. */
    boolean holdsWrites(final long nowNs) {
        return granted != null && nowNs - granted.arrivedNs > HOLD_AFTER_NS && nowNs - grantedNs < LINGERS_NS;
    }
}
