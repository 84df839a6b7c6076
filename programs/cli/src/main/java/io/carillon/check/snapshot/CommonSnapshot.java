// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.snapshot;

import io.carillon.check.report.Findings;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A transaction on each node, all of which see the data of the same seqno. It is renewed often, so that InnoDB can purge. */
public final class CommonSnapshot {
    private static final Duration LIFETIME = Duration.ofSeconds(5);
    /** While clients write, holds take at most this share of the time, and no more than the check's queries may. */
    private static final int HELD_PERCENT_MAX = 10;

    private final Nodes nodes;
    private final Findings findings;
    private final HeldMeeting held;
    private final Duration maxPause;
    private final Pace pace;
    private Meeting meeting;
    private boolean isOpen;
    private boolean keepsLocks;
    private long openedNs;
    private long seqno = -1;
    private long lastHeldSeqno = -1;
    private long nextHoldNs = System.nanoTime();
    private long sleptNs;

    public CommonSnapshot(final Nodes nodes, final Duration maxPause, final Pace pace, final Findings findings) {
        this.maxPause = maxPause;
        this.pace = pace;
        this.nodes = nodes;
        this.findings = findings;
        this.held = new HeldMeeting(nodes, maxPause, findings);
        this.meeting = held;
    }

    /** Opens a snapshot unless there is a young one. */
    public void keepFresh() throws StepFailure, InterruptedException {
        if (!outlasts(Duration.ZERO)) {
            renew(node -> node);
            nodes.forEach(node -> node.run("SAVEPOINT unlocked"));
            keepsLocks = false;
        }
    }

    /**
     * Opens a new snapshot, and runs {@code atSeqno} while the nodes still are at its seqno. That is how to read what a snapshot does not
     * cover, such as definitions. This snapshot keeps all its metadata locks, so {@link #close} it soon.
     */
    public <T> Map<Server, T> renew(final Nodes.Read<T> atSeqno) throws StepFailure, InterruptedException {
        close();
        final Duration untilHold = Duration.ofNanos(Math.max(0, nextHoldNs - System.nanoTime()));
        prepareRest(untilHold);
        Thread.sleep(untilHold);
        sleptNs += untilHold.toNanos();
        nodes.forEach(node -> {
            node.reset();
            node.catchUp(); // so that commits need not wait for a node that is far behind
        });
        final Meeting.Readings<T> readings = meet(node -> {
            node.run("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
            return atSeqno.on(node);
        });
        keepsLocks = true;
        seqno = readings.seqno();
        findings.snapshotAt(seqno);
        isOpen = true;
        openedNs = System.nanoTime();
        return readings.values();
    }

    private <T> Meeting.Readings<T> meet(final Nodes.Read<T> read) throws StepFailure, InterruptedException {
        if (meeting != held) {
            return meeting.read(read);
        }
        boolean hasDelayedCommits = true;
        try {
            final Meeting.Readings<T> readings = held.read(read);
            hasDelayedCommits = lastHeldSeqno >= 0 && readings.seqno() != lastHeldSeqno;
            lastHeldSeqno = readings.seqno();
            return readings;
        } catch (final HeldMeeting.Refused refused) {
            meeting = new QuietMeeting(nodes, "a node refuses to hold its commits (" + refused.getMessage() + "). To check while clients "
                + "write, upgrade Carillon on all nodes, and grant the account SUPER (MariaDB) or SYSTEM_VARIABLES_ADMIN (MySQL)");
            return meeting.read(read);
        } finally {
            nextHoldNs = System.nanoTime() + (hasDelayedCommits ? pace.restAfter(held.lastPause(), HELD_PERCENT_MAX).toNanos() : 0);
        }
    }

    /** Reads in the snapshot. Each node then gives back its metadata locks. A slow read gives way to DDL on {@code table}. */
    public <T> Map<Server, T> read(final List<Server> some, final @Nullable String table, final Nodes.Read<T> read)
        throws StepFailure, InterruptedException {
        return nodes.read(some, table, node -> {
            final T value = read.on(node);
            if (!keepsLocks) {
                node.run("ROLLBACK TO SAVEPOINT unlocked");
            }
            return value;
        });
    }

    /** Rests for the work of the last step. */
    void rest() throws Steps.Abandoned, StepFailure, InterruptedException {
        prepareRest(pace.owed());
        pace.rest();
    }

    /** Gives up what would not last that long. A server ends a session that is idle for 10 s, and writes a warning into its log. */
    public void prepareRest(final Duration time) throws StepFailure, InterruptedException {
        if (!outlasts(time)) {
            close();
        }
        if (time.compareTo(LIFETIME) >= 0) {
            nodes.all().forEach(Server::disconnect);
        }
    }

    /** A clock that stands still while a step waits for its turn to hold the commits. */
    long workNs() {
        return System.nanoTime() - sleptNs;
    }

    /** The longest that a commit waits for a snapshot. */
    public Duration maxPause() {
        return maxPause;
    }

    Pace pace() {
        return pace;
    }

    /** The seqno of the latest snapshot. */
    public long seqno() {
        return seqno;
    }

    /** Whether the snapshot is open, and will still be young after {@code time}. */
    private boolean outlasts(final Duration time) {
        return isOpen && System.nanoTime() + time.toNanos() - openedNs < LIFETIME.toNanos();
    }

    public void close() throws StepFailure, InterruptedException {
        if (isOpen) {
            isOpen = false;
            nodes.forEach(Server::endTransaction);
        }
    }

    /** Makes the next step open a new snapshot. */
    public void expire() {
        openedNs = System.nanoTime() - LIFETIME.toNanos();
    }

    /** The nodes' sessions were reset. */
    void forget() {
        isOpen = false;
    }
}
