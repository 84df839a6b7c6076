// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

/** The named states of a client's session. docs/internals/endpoint.md draws them, and {@link SessionLifecycle} changes them. */
enum SessionPhase {
    /** The client's commands go to its server. */
    SERVING(""),
    /** The server failed while the session was idle. The client's next command begins a {@link Failover}. */
    DETACHED(""),
    /** A prepared statement is prepared at a server that does not know it yet. */
    PREPARING("prepares a statement again"),
    /** A statement asks for what earlier ones left at a server, and the endpoint puts that back first ({@link CommandSender}). */
    RESTORING("restores what its last statements left"),
    /** A read of a replayed transaction waits until it is known that the later snapshot does not show ({@link SnapshotGuard}). */
    CHECKING_SNAPSHOT("checks its snapshot after a replay"),
    /** A read-only transaction waits until the server for reads has applied what the session must see. */
    AWAITING_READER("waits until its server for reads has caught up"),
    /** The former writer finishes its transactions, or the next one applies them ({@link WriterAdmission}). */
    AWAITING_WRITER("waits for the next writer"),
    /** The session moves from a server that still answers to another one ({@link Relocation}). */
    MOVING("changes its server"),
    /** A transaction that lost a conflict is replayed at the same server ({@link Repetition}). */
    REPLAYING("repeats a transaction"),
    /** An error may mean that the server has left the cluster, and the endpoint finds that out ({@link ServerRefusal}). */
    CHECKING_SERVER("looks whether its server takes statements"),
    /** The server is gone, and the session goes on at another one ({@link Failover}). */
    FAILING_OVER("waits for another server"),
    /** The server has accepted COM_CHANGE_USER, and the endpoint checks the new account ({@link UserChange}). */
    CHANGING_USER("changes its user"),
    /** The endpoints look for the session that a KILL names ({@link Kills}). */
    FINDING_VICTIM("looks for the session to kill"),
    /** A replica waits until it is known that its position is one of all nodes ({@link BinaryLogCheck}). */
    CHECKING_BINARY_LOG("checks how its server numbers the binary log"),
    ENDED("");

    /** What {@code carillon endpoint sessions} shows while the client's commands wait; empty where they do not. */
    final String activity;

    SessionPhase(final String activity) {
        this.activity = activity;
    }

    /** Tells whether the client's commands wait at the endpoint in this phase. */
    boolean holdsCommands() {
        return !activity.isEmpty();
    }

    /** Tells whether the endpoint itself is at work on a statement of the client's in this phase, or may send one next. */
    boolean continuesWork() {
        return this == REPLAYING || this == CHECKING_SERVER || this == FAILING_OVER;
    }

    /** Tells whether a session may go from this phase to {@code next}. */
    boolean leadsTo(final SessionPhase next) {
        if (this == ENDED || this == DETACHED) {
            return this == DETACHED && (next == FAILING_OVER || next == ENDED);
        }
        return switch (next) {
            case SERVING, FAILING_OVER, ENDED -> true;
            case DETACHED -> this == FAILING_OVER;
            case MOVING -> this == SERVING || this == AWAITING_READER;
            // A driver may send a command behind a COM_STMT_PREPARE without waiting, and the error of that PREPARE arrives meanwhile.
            case REPLAYING, CHECKING_SERVER -> this == SERVING || this == PREPARING || this == FINDING_VICTIM
                || this == AWAITING_WRITER || this == RESTORING || this == CHECKING_SNAPSHOT;
            case PREPARING, RESTORING, CHECKING_SNAPSHOT, AWAITING_READER, AWAITING_WRITER, CHANGING_USER, FINDING_VICTIM,
                CHECKING_BINARY_LOG -> this == SERVING;
        };
    }
}
