// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.UUID;
import org.agrona.DirectBuffer;

/**
 * What a replicated application asks of the engine. Answers come through {@link ReplicatedApplication}.
 *
 * <p><b>Threading:</b> every method is called on the engine's thread and returns at once. {@code call} numbers are
 * the application's, unique within a session.
 */
public interface ReplicationEngine {
    /** For {@link #vote}: the application's data is past the seqno, and is not the group's. */
    long RESULT_DIFFERS = 2;
    /** No connection has this number. */
    long NO_HOLDER = 0;

    /** From the next {@link #connect} on the application is {@code member} in views; without, what it began its session with. */
    void identify(UUID member);

    /** Joins the group named {@code clusterName}, or starts it. Answered by {@code onResult} when a view is known, or it failed. */
    void connect(long call, String clusterName, String url, String donor, boolean bootstrap);

    /**
     * The application's connection to the engine broke and is back, and the application still takes itself for a member:
     * goes on as one, or where that cannot be, connects. Not answered.
     */
    void reconnect(String clusterName, String url, String donor);

    /** Leaves in order. {@code onFinal}, then {@code onResult}. */
    void disconnect(long call);

    /**
     * The application cannot go on, and has dropped what it was given and had not committed: leaves, and how far the application is says
     * its next session. Not answered; who waits for the end of a {@link #disconnect} goes on waiting.
     */
    void giveUp();

    /** Orders and certifies a write set (see {@code docs/internals/formats.md}). The buffer is copied. */
    void submit(long call, DirectBuffer writeSet, int offset, int length);

    /** Orders one fragment of the sections of a large write set; {@code submit} with its header alone closes it. */
    void fragment(long call, int number, DirectBuffer bytes, int offset, int length);

    /** The fragments of {@code call} will not be closed. */
    void withdraw(long call);

    /**
     * Takes the write set of {@code call} back if it still waits to be offered to the group; {@code onRejected}
     * answers it then, nothing otherwise.
     */
    void revoke(long call);

    /**
     * How far the application is.
     *
     * @param released every seqno up to it is committed.
     * @param queueLength write sets received and not yet applied.
     */
    void progress(long released, int queueLength);

    /**
     * A long DDL statement has changed its phase, or others wait for it. An application lets write sets pass the statement only after
     * {@code onResult} has answered such a {@code call} with OK. With a {@code call} of 0 nobody waits for an answer.
     */
    default void longDdl(final long call, final LongDdl ddl) {
    }

    /** Tells whether this engine answers {@link #outcome} and {@link #outcomeWanted}. */
    default boolean takesOutcomes() {
        return false;
    }

    /**
     * The application has ended a DDL statement, and waits for the group's outcome of it. {@link ReplicatedApplication#onOutcome} answers,
     * or {@code onResult} with a failure while the node is in no primary view.
     */
    default void outcome(final long call, final DdlOutcome own) {
    }

    /** The application is about to run the DDL statement {@code seqno}. Answered like {@link #outcome}, at the latest after a moment. */
    default void outcomeWanted(final long call, final long seqno) {
    }

    /** Whether the application calls {@link #outcome}, as all do but the providers of release 1.0.0; before it connects. */
    default void reportsOutcomes(final boolean on) {
    }

    /** Notes in the log that the application's own DDL statement {@code seqno} has failed. {@code onResult} answers once it is ordered. */
    default void ddlFailed(final long call, final long seqno, final int error) {
    }

    /** Notes in the log that all nodes have run {@code statement} without replication. {@code onResult} answers once it is ordered. */
    default void altered(final long call, final String database, final String statement) {
    }

    /** Asks for the seqno that a causal read must wait for. Answered by {@code onSyncPoint}. */
    void syncPoint(long call);

    /**
     * Asks for a lease for reads, which appears in the {@link SharedPositions} under the name {@code reader}. It counts from
     * {@code askedAt}, in nanoseconds of the reader's steady clock.
     */
    default void lease(final long reader, final long askedAt) {
        // An engine without a group gives no lease.
    }

    /**
     * Takes a named lock for the connection {@code holder}, or with {@link #NO_HOLDER} only asks whether it is free. The result is OK with
     * the seqno that the holder must see, or with -1 if the lock holds on this node alone. It is TRX_FAIL if another node's client has the
     * lock and {@code waits} is false. The holder then keeps its place in the queue until {@link #unlock}.
     */
    default void lock(final long call, final long name, final long holder, final boolean waits) {
        // No application asks before it has heard that the members know locks.
    }

    /** Gives up a named lock, or the place in its queue. */
    default void unlock(final long name, final long holder) {
        // As above.
    }

    /** Answers {@code onStateRequestNeeded}: the server's position, and what a donor needs to know. A negative {@code code} gives up. */
    void stateRequest(int code, byte[] request, Gtid position);

    /** The snapshot arrived ({@code code} 0) and brought the application to {@code position}. */
    void snapshotReceived(long call, Gtid position, int code);

    /** The snapshot was sent, or failed ({@code code} negative). */
    void snapshotSent(long call, Gtid position, int code);

    /** Takes the node out of flow control and donor choice, or back. Calls nest. */
    void desync(long call, boolean desync);

    /**
     * This node's result of applying {@code seqno}, where that is not a plain success.
     *
     * <ul>
     *   <li>{@link #RESULT_DIFFERS} or -1: the application has stopped for the reason {@code error}. With -1 it has not passed the seqno.
     *   <li>A hash with its highest bit set, or 1: it could not apply the write set. Unless its origin has failed at the same DDL, or
     *       members of release 1.0.0 vote otherwise, {@link ReplicatedApplication#onInconsistent} follows.
     *   <li>0: it is the origin, and repeats that until it gets {@link ReplicatedApplication#onSuccessAgreed} or has to leave.
     * </ul>
     */
    void vote(long seqno, long hash, String error);

    /**
     * What the application can, before it connects.
     *
     * @param protocol newest version of the write sets that it knows.
     * @param gtidDomain domain that it gives to the GTIDs of write sets, as 32 bits without a sign; 0: none.
     * @param isSure whether it has that from the group or its tables, not from its settings alone.
     */
    void describe(int protocol, int gtidDomain, boolean isSure);

    /** The application's kind and version, for people, as {@code MySQL 8.0.33}; before it connects. */
    default void describeProduct(final String product) {
    }

    /** Sets options from text as in {@code wsrep_provider_options}. */
    void setOptions(long call, String text);
}
