// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.sql.StepFailure;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;

/** Tells the provider that a base is being copied. The notice lapses unless it is renewed, so a killed base holds no DDL for long. */
final class BaseNotice implements Closeable {
    private static final long LEASE_MS = 20_000;
    private static final long RENEWAL_NS = Duration.ofSeconds(2).toNanos();
    private static final int ER_WRONG_ARGUMENTS = 1210;
    private static final int ER_WRONG_VALUE_FOR_VAR = 1231;
    private static final int ER_UNKNOWN_ERROR = 1105;

    private final OwnServer node;
    private final boolean holdsDdl;
    private boolean isHeard;
    private boolean isOver;
    private long since;
    private long renewedNs;

    private BaseNotice(final OwnServer node, final boolean holdsDdl) {
        this.node = node;
        this.holdsDdl = holdsDdl;
    }

    static BaseNotice give(final OwnServer node, final boolean holdsDdl) throws IOException {
        final BaseNotice notice = new BaseNotice(node, holdsDdl);
        try {
            node.session().tellProvider("base " + LEASE_MS);
        } catch (final StepFailure failure) {
            final int code = failure.errorCode();
            if (code == ER_WRONG_ARGUMENTS || code == ER_WRONG_VALUE_FOR_VAR || code == ER_UNKNOWN_ERROR) {
                return notice;
            }
            throw new IOException(failure.getMessage(), failure);
        }
        notice.isHeard = true;
        notice.since = notice.lastDdl();
        notice.tell(LEASE_MS);
        return notice;
    }

    /** False if the server still runs release 1.0.0, or has its guard turned off. Its base then has no catalog. */
    boolean isHeard() {
        return isHeard;
    }

    /** The last seqno that the node had received when it got the notice. */
    long since() {
        return since;
    }

    /** No DDL with a later seqno has begun on the node. */
    synchronized long lastDdl() throws IOException {
        final String seqno = node.statusValue("wsrep_last_ddl");
        return seqno.isEmpty() ? Long.MAX_VALUE : Long.parseLong(seqno);
    }

    synchronized void renew() throws IOException {
        if (isHeard && !isOver && System.nanoTime() - renewedNs > RENEWAL_NS) {
            tell(LEASE_MS);
        }
    }

    private void tell(final long leaseMs) throws IOException {
        renewedNs = System.nanoTime();
        try {
            node.session().tellProvider((holdsDdl ? "base-without-ddl " : "base ") + leaseMs);
        } catch (final StepFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    /** DDL may go on. Later calls do nothing. */
    @Override
    public synchronized void close() throws IOException {
        if (isHeard && !isOver) {
            isOver = true;
            tell(0);
        }
    }
}
