// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.check.rows.TableName;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The command's lease on one node. It has a session and a thread of its own, so that no slow query and no other node lets it expire. */
final class NodeLease {
    private static final Duration TERM = Duration.ofSeconds(10);
    private static final Duration RENEWAL_PERIOD = Duration.ofSeconds(1);
    /** The provider does not know the request, or the variable by which it comes. */
    private static final Set<Integer> UNKNOWN_REQUEST = Set.of(1193, 1210, 1231, 1238);

    private final Server session;
    private final boolean hasOwnVariable;
    private final long id;
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
    private TableName table = LeaseState.NO_TABLE;
    private long change;
    private int flags;
    private long connection;
    private boolean isHeld;
    private volatile @Nullable StepFailure loss;

    NodeLease(final ClusterNode node, final long id) throws StepFailure {
        this.id = id;
        session = node.server().anotherSession();
        session.limitWaitForAnswers();
        session.run("SET SESSION wait_timeout = 3600");
        hasOwnVariable = !session.query("SHOW GLOBAL VARIABLES LIKE 'wsrep_provider_carillon_hold'").isEmpty();
    }

    synchronized LeaseState read() throws StepFailure {
        return LeaseState.parse(ClusterNode.status(session, "wsrep_lease"));
    }

    /** Takes the lease that has expired as {@code former}, and renews it from then on. */
    @SuppressWarnings("FutureReturnValueIgnored") // a renewal that fails says so in loss
    synchronized void take(final LeaseState former, final TableName newTable, final long newChange, final int newFlags)
        throws Refused, StepFailure {
        table = newTable;
        change = newChange;
        flags = newFlags;
        try {
            send(former.id(), TERM);
        } catch (final StepFailure failure) {
            if (!UNKNOWN_REQUEST.contains(failure.errorCode())) {
                throw failure;
            }
            throw outdated(" (" + failure.reason() + ")");
        }
        final long holder = read().id();
        if (holder != id) {
            throw holder == 0 ? outdated("") : new Refused("another carillon alter has just begun. Wait until it has ended");
        }
        isHeld = true;
        renewals.scheduleWithFixedDelay(this::renewInBackground, RENEWAL_PERIOD.toMillis(), RENEWAL_PERIOD.toMillis(),
            TimeUnit.MILLISECONDS);
    }

    private Refused outdated(final String detail) {
        return new Refused(session.name() + " runs a version of Carillon that cannot keep other DDL from the table" + detail
            + ". Upgrade all nodes to 1.0.0 first and restart their servers, or run the statement as an ordinary one");
    }

    synchronized boolean has(final int flag) {
        return (flags & flag) != 0;
    }

    /** Sets or clears flags of {@link LeaseState}. After a failure, {@link #release} still goes by the new flags. */
    synchronized void set(final int flag, final boolean on) throws StepFailure {
        flags = on ? flags | flag : flags & ~flag;
        renew();
    }

    /** Lets the DDL of that session through. */
    synchronized void admit(final Server ddlSession) throws StepFailure {
        connection = ddlSession.sessionId();
        renew();
    }

    /** Has the finished change noted in the log, for restores. Returns false if the node refuses that, as an earlier version does. */
    synchronized boolean note(final TableChange finished) throws StepFailure {
        try {
            send("altered " + LeaseState.hex(finished.table().database()) + " " + LeaseState.hex(finished.statement()));
            return true;
        } catch (final StepFailure failure) {
            if (!UNKNOWN_REQUEST.contains(failure.errorCode())) {
                throw failure;
            }
            return false;
        }
    }

    /** Fails if a renewal has failed. */
    void requireHeld() throws StepFailure {
        final StepFailure failure = loss;
        if (failure != null) {
            throw failure;
        }
    }

    /** Lets the lease expire at once. */
    synchronized void release() throws StepFailure {
        renewals.shutdown();
        try {
            if (isHeld) {
                isHeld = false;
                send(id, Duration.ZERO);
            }
        } finally {
            session.disconnect();
        }
    }

    private synchronized void renewInBackground() {
        try {
            if (isHeld && loss == null) {
                renew();
            }
        } catch (final StepFailure failure) {
            loss = failure;
        }
    }

    private void renew() throws StepFailure {
        send(id, TERM);
        if (read().id() != id) {
            throw new StepFailure(StepFailure.Kind.REJECTED, session, "the lease has expired, and another carillon alter has taken it");
        }
    }

    private void send(final long former, final Duration term) throws StepFailure {
        send(new LeaseState(id, term.toMillis(), flags, change, table).request(former, connection));
    }

    private void send(final String request) throws StepFailure {
        session.run(hasOwnVariable ? "SET GLOBAL wsrep_provider_carillon_hold = '" + request + "'"
            : "SET GLOBAL wsrep_provider_options = 'carillon.hold=" + request + "'");
    }
}
