// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.Control.Term.Step;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in the change of the writer: when its term begins, closes and ends (docs/internals/endpoint.md, "One writer"). It
 * compares the group's record with its own state and sends one message at a time, so a lost message needs no case of its own. It has no
 * clock and does no I/O.
 */
public final class OwnTerm {
    /** A drained writer works on for so long, while endpoints log their sessions in at the next one. */
    public static final long PREPARE_NS = 1_000_000_000L;
    /** Open transactions get so long to finish. All other transactions wait meanwhile. */
    public static final long CLOSE_NS = 2_000_000_000L;

    /** Lets the connections of endpoints write on this member's server. */
    public interface Gate {
        void admit(long term);

        /** Tells whether a connection may have a transaction or a lock. */
        boolean isInUse();

        /** Admits no more connections, and fences those that are left: nothing of them is sent to the group any more. */
        void shut();
    }

    /** Why another member is to write, which decides how long this one may take. */
    public enum Server {
        /** The server works, and an operator has drained it. */
        DRAINED,
        /** The server finishes its transactions, but may refuse new ones. */
        ANSWERS,
        /** The server or its endpoint has exited or hangs, or the server rejects queries: nothing is gained by waiting. */
        UNUSABLE
    }

    private enum State { NONE, BEGINNING, OPEN, PREPARING, CLOSING }

    private final Gate gate;
    private State state = State.NONE;
    private long stateSinceNs;
    private long number;
    private boolean claims;
    private boolean isUnderWay;
    /** The vacancy that {@link #awaited} is for. */
    private long vacancy = -1;
    private long awaited = -1;

    public OwnTerm(final Gate gate) {
        this.gate = gate;
    }

    /** What this member says in the next view. The group must have been told of a change before the message of {@link #next} is sent. */
    public boolean claims() {
        return claims;
    }

    /** Seqno that the server must commit before this member's term can begin; -1: it waits for none. */
    public long awaited() {
        return awaited;
    }

    /** Tells whether {@link #next} is to be called often, since it waits for connections to leave. */
    public boolean isClosing() {
        return state == State.CLOSING;
    }

    /**
     * The message to send now; null: none. {@code writer} is whom {@link WriterRule} names. The order is at {@code stableSeqno}, and the
     * server has committed everything up to {@code released}.
     */
    public Control.@Nullable Term next(final Terms terms, final MemberId self, final MemberId writer, final Server server,
        final long stableSeqno, final long released, final long nowNs) {
        handOver(!writer.equals(self) && !writer.equals(MemberId.NONE), server, nowNs);
        if (state != State.NONE || !writer.equals(self) || !terms.isUnclaimed()) {
            vacancy = -1;
            awaited = -1;
        } else if (vacancy != terms.since()) {
            vacancy = terms.since();
            awaited = stableSeqno;
        }
        if (isUnderWay) {
            return null;
        }
        final Step step = step(terms, self, released, nowNs);
        isUnderWay = step != null;
        return step == null ? null : new Control.Term(step, number, terms.since());
    }

    private void handOver(final boolean hasSuccessor, final Server server, final long nowNs) {
        if (state == State.OPEN && hasSuccessor) {
            enter(State.PREPARING, nowNs);
        } else if (state == State.PREPARING && !hasSuccessor) {
            enter(State.OPEN, nowNs);
        }
        if (state == State.PREPARING && (server != Server.DRAINED || nowNs - stateSinceNs >= PREPARE_NS)) {
            enter(State.CLOSING, nowNs);
        }
        if (state == State.CLOSING && (server == Server.UNUSABLE || nowNs - stateSinceNs >= CLOSE_NS || !gate.isInUse())) {
            end();
        }
    }

    private @Nullable Step step(final Terms terms, final MemberId self, final long released, final long nowNs) {
        if (state != State.NONE) {
            return terms.isHeld(self, isClosing()) ? null : isClosing() ? Step.CLOSE : Step.CONTINUE;
        }
        claims = terms.isClaimedBy(self); // until the end is ordered, write sets of the term may still be on their way
        if (claims) {
            return Step.END;
        }
        if (vacancy < 0 || released < awaited) {
            return null;
        }
        claims = true;
        number = vacancy;
        enter(State.BEGINNING, nowNs);
        gate.admit(number); // an endpoint may hear of the term before this member does
        return Step.BEGIN;
    }

    private void enter(final State next, final long nowNs) {
        state = next;
        stateSinceNs = nowNs;
    }

    /** A message of this member is stable; {@code counts} is what {@link Terms#ordered} said. */
    public void ownOrdered(final Control.Term term, final boolean counts) {
        if (state != State.BEGINNING) {
            isUnderWay = false;
        } else if (term.step() == Step.BEGIN && term.number() == number) {
            isUnderWay = false;
            if (counts) {
                state = State.OPEN;
            } else {
                end();
            }
        }
    }

    /** A message of another member is in the log. If that member begins a term, it has seen no claim of this one. */
    public void otherOrdered(final Control.Term term) {
        if (term.step() == Step.BEGIN) {
            end();
        }
    }

    /** A view is stable: a message that is not ordered yet will not count. */
    public void view() {
        isUnderWay = false;
        if (state == State.BEGINNING) {
            end();
        }
    }

    /** Ends the term at once, if there is one. */
    public void end() {
        if (state != State.NONE) {
            state = State.NONE;
            gate.shut();
        }
    }
}
