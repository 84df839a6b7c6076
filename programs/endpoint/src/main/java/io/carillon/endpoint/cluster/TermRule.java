// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.WriterTerm;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What a session that uses the writer may do at its present server (docs/internals/endpoint.md, "One writer"). Does no I/O. */
public final class TermRule {
    /** For the session's next statement. */
    public enum Verdict {
        /** The server may run it. */
        RUN,
        /** The server may run it once the connection has joined the view's term. */
        JOIN,
        /** No server may run it yet. */
        WAIT,
        /** Another server is the writer, and the session has nothing open. */
        MOVE,
        /** The term of the connection is over: its transaction must not commit, and its locks exclude nobody. */
        ABORT
    }

    private TermRule() {
    }

    /**
     * {@code server}: session of the present server; {@code joined}: the term that the connection is in, 0 for none; {@code isBusy}: the
     * session has a transaction or a lock there, or something else that it is given time to finish.
     */
    public static Verdict verdict(final ClusterView view, final UUID server, final long joined, final boolean isBusy) {
        if (!view.isPrimary()) {
            return Verdict.WAIT;
        }
        final WriterTerm term = view.term();
        return switch (term.phase()) {
            case UNSUPPORTED -> {
                // Nobody waits for the former writer's transactions, so they are given up at once.
                final ClusterMember writer = Routing.nextWriter(view);
                yield writer == null || writer.session().equals(server) ? Verdict.RUN : isBusy ? Verdict.ABORT : Verdict.MOVE;
            }
            // The term may go on after a view. If it has ended, the endpoint beside the server closes the connection.
            case VACANT -> joined != 0 && isBusy ? Verdict.RUN : Verdict.WAIT;
            case OPEN, CLOSING -> within(term, Routing.holder(view), server, joined, isBusy);
        };
    }

    private static Verdict within(final WriterTerm term, final @Nullable ClusterMember holder, final UUID server, final long joined,
        final boolean isBusy) {
        final boolean isOpen = term.phase() == WriterTerm.Phase.OPEN;
        if (joined != 0 && joined != term.number()) {
            return Verdict.ABORT;
        }
        if (holder == null || !holder.session().equals(server)) {
            return isBusy ? Verdict.ABORT : isOpen ? Verdict.MOVE : Verdict.WAIT;
        }
        return !isOpen && !isBusy ? Verdict.WAIT : joined == 0 ? Verdict.JOIN : Verdict.RUN;
    }
}
