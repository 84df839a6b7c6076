// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.UUID;
import org.agrona.DirectBuffer;

/**
 * What the engine tells a replicated application (a server behind its provider, or an embedded store).
 *
 * <p><b>Threading:</b> every method is called by the engine's thread and must neither block nor throw. Buffers are
 * valid only during the call.
 *
 * <p><b>Order:</b> {@link #onVerdict}, {@link #onWriteSet}, {@link #onSkip} and {@link #onView} with a primary view
 * carry every seqno after the
 * application's position exactly once, ascending.
 */
public interface ReplicatedApplication {
    /** A read would wait for the whole backlog of a server that does not keep up. */
    long TOO_FAR_BEHIND = -2;

    /**
     * A write set of this application has its place and its verdict.
     *
     * @param call number given to {@link ReplicationEngine#submit}.
     * @param seqno its seqno.
     * @param dependsOn highest earlier seqno that must be committed before it.
     * @param conflict seqno that it conflicts with, or {@link Seqno#UNDEFINED} if it commits.
     */
    void onVerdict(long call, long seqno, long dependsOn, boolean commit, long conflict);

    /** As {@link #onVerdict}, for a write set that has failed only by a probe, and may be sent again (docs/internals/locks.md). */
    default void onOutdated(final long call, final long seqno, final long dependsOn, final long conflict) {
        onVerdict(call, seqno, dependsOn, false, conflict);
    }

    /** Whether all members know probes and named locks. Only then may a write set have probes. */
    default void onLocksKnown(final boolean areKnown) {
        // Only an application that takes locks needs it.
    }

    /** The named locks that the application has got are no longer its own. */
    default void onLocksLost() {
        // Only an application that takes locks needs it.
    }

    /**
     * A write set of another member, or of an earlier session of this one. The data of a large one follows in {@link #onWriteSetPart}.
     *
     * @param origin session of the origin's provider.
     * @param flags {@link WriteSetFlags}.
     * @param certified false: it takes its place without effect.
     * @param dataLength whole length of the data, bytes.
     * @param data the data, or its first part.
     */
    void onWriteSet(long seqno, long dependsOn, int flags, boolean certified, UUID origin, long trxId, long connectionId,
        long dataLength, DirectBuffer data, int offset, int length);

    /**
     * The databases and tables that the keys of the next write set name, as in its section of names. It is not called for a write set that
     * neither commits nor has notes, or whose names are longer than {@link WriteSetLayout#NAMES_DELIVERED_MAX}.
     */
    default void onNames(final DirectBuffer names, final int offset, final int length) {
        // Only an application that lets write sets pass DDL needs them.
    }

    /** What the group says of long DDL has changed. This comes before every {@link #onSyncPoint} to which it matters. */
    default void onDdlInGroup(final DdlInGroup ddl) {
        // Only an application that lets write sets pass DDL needs it.
    }

    /** The next part of the data of the write set last given to {@link #onWriteSet}. */
    void onWriteSetPart(DirectBuffer data, int offset, int length);

    /**
     * Tells whether {@link #onDataAhead} has a use for what comes before its verdict. What was given ahead is the application's to keep
     * until {@link #onWriteSetAhead} or {@link #onDataDropped}.
     */
    default boolean takesDataAhead() {
        return false;
    }

    /** The next bytes of a large write set of another member, which may never be decided, under a number of its own. */
    default void onDataAhead(final long stream, final DirectBuffer bytes, final int offset, final int length) {
        throw new IllegalStateException("data of a write set before its verdict: nobody asked for it");
    }

    /** Nothing comes of what was given ahead as {@code stream}. */
    default void onDataDropped(final long stream) {
        throw new IllegalStateException("data was dropped that was never given");
    }

    /**
     * As {@link #onWriteSet}, for one that commits and whose data is in what was given ahead as {@code stream}, from
     * {@code dataPosition} on, bytes.
     */
    default void onWriteSetAhead(final long seqno, final long dependsOn, final int flags, final UUID origin, final long trxId,
        final long connectionId, final long dataLength, final long stream, final long dataPosition) {
        throw new IllegalStateException("write set " + seqno + " without its data");
    }

    /** A seqno that needs no work here. */
    void onSkip(long seqno);

    /**
     * The group has a new configuration, or this node is not in a primary one any more. A node that does not need its
     * own view yet hears of it in two steps:
     * {@link ViewUse#CONNECTED_ONLY} with the view that it joined in, so that it knows how far it has to come, then
     * either a snapshot, or {@link ViewUse#SYNTHETIC} with its own position,
     * after which it is fed everything up to that view and beyond.
     */
    void onView(View view, ViewUse use);

    /** Before the first view of a connection: the domain that all servers give to the GTIDs of write sets, as 32 bits without a sign. */
    default void onGtidDomain(final int domain) {
    }

    /** The application is to send no write set that is larger than {@code room}, because of the disks of {@code nodes}. */
    default void onRoom(final Room room, final String nodes) {
    }

    /** This member is about to become the writer after another one, whose open transactions endpoints will replay here. */
    default void onTakeover() {
        // Only an application that generates keys needs this.
    }

    /** Whether this member is the one that runs scheduled events. It is called after each pass of the engine, and before a barrier ends. */
    default void runsEvents(final boolean isNamed) {
        // Only an application with a scheduler needs this.
    }

    /** What the application makes of a view. */
    enum ViewUse {
        /** A change of the configuration, in order. */
        CHANGE,
        /** The same, and the first of this connection or of another group than before. */
        CONNECTED,
        /** The view in which this node joined, in order to know itself; its place in the order comes later. */
        CONNECTED_ONLY,
        /** The members, with {@code stateId} being the application's own position; takes no place in the order. */
        SYNTHETIC
    }

    /** What the log lacks can only come as a snapshot: answer with {@link ReplicationEngine#stateRequest}. */
    void onStateRequestNeeded();

    /** This node was chosen as donor: give a snapshot to whoever sent {@code request}, or only the position when {@code bypass}. */
    void onDonate(Gtid position, byte[] request, boolean bypass);

    /** This node has caught up with the group. */
    void onSynced();

    /** The node's state changed, for display. */
    void onState(NodeState state, String comment);

    /** A large write set's fragment is ordered; one more may be given. */
    void onFragmentOrdered(long call, int number);

    /** The write set of {@code call} has no verdict and will get none. */
    void onRejected(long call, RejectReason reason, String text);

    /** Answer to {@link ReplicationEngine#syncPoint}: {@code seqno}, or negative when the group cannot say, as {@link #TOO_FAR_BEHIND}. */
    void onSyncPoint(long call, long seqno);

    /** Answer to the calls that have no answer of their own. */
    void onResult(long call, WsrepStatus status, long value, String text);

    /** The group's outcome of the DDL statement for which {@code call} has asked. Empty: there is none to compare with. */
    default void onOutcome(final long call, final byte[] outcome) {
        // Only an application that has DDL asks.
    }

    /** The group keeps the write set {@code seqno}, as this application has voted. No later failure of another member can undo that. */
    default void onSuccessAgreed(final long seqno) {
        // Only an application that votes for success waits for this.
    }

    /** The node may not go on with its state (it lost a vote, or its history differs). */
    void onInconsistent(String reason);

    /** The node may not go on either, but its data is the group's: it was evicted. */
    default void onEvicted(final String reason) {
        onInconsistent(reason);
    }

    /** Last event after {@link ReplicationEngine#disconnect}. */
    void onFinal();

    /**
     * Tells whether the feed must wait, because too much of it was given and is not consumed. The engine asks before
     * each write set and each part; {@link ReplicationEngine#progress} makes it ask again.
     */
    default boolean isFeedFull() {
        return false;
    }
}
