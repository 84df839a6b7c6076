// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A step of a command could not finish. Its kind says whether to retry, and what to give up if the retries fail, too. */
public final class StepFailure extends Exception {
    /** What is given up in the end. */
    public enum Kind {
        /** DDL, a lock or a lost connection was in the way. The step is retried until the timeout, and then left out. */
        DISTURBED,
        /** The server rejects the statement. The step is retried a few times, since DDL can cause nearly any error, and then left out. */
        REJECTED,
        /** The node does not catch up. After the timeout the command continues without that node. */
        BEHIND,
        /** The nodes did not meet at one seqno. After the timeout the command ends, since every other step would fail alike. */
        NO_COMMON_SEQNO
    }

    /**
     * Not ready; unknown column, table or index; lock wait, deadlock, savepoint or routine lost, killed; unknown view or trigger; table
     * changed, unknown event, table skipped, and timeouts.
     */
    private static final Set<Integer> PASSING_ERRORS =
        Set.of(1047, 1054, 1146, 1176, 1205, 1213, 1305, 1317, 1347, 1360, 1412, 1539, 1684, 1927, 3024, 4031);

    private final Kind kind;
    private final transient @Nullable Server node;
    private final int errorCode;

    /** A failure that is no single node's, and that no retry mends. */
    public StepFailure(final String message) {
        this(Kind.REJECTED, null, message);
    }

    public StepFailure(final Kind kind, final @Nullable Server node, final String message) {
        super(node == null ? message : node.name() + ": " + message);
        this.kind = kind;
        this.node = node;
        this.errorCode = 0;
    }

    StepFailure(final Server node, final SQLException cause) {
        super(node.name() + ": " + describe(cause), cause);
        final boolean isConnectionLost = cause.getSQLState() != null && cause.getSQLState().startsWith("08");
        this.kind = isConnectionLost || PASSING_ERRORS.contains(cause.getErrorCode()) ? Kind.DISTURBED : Kind.REJECTED;
        this.node = node;
        this.errorCode = cause.getErrorCode();
    }

    private static String describe(final SQLException failure) {
        final String message = String.valueOf(failure.getMessage()).replaceFirst("^\\(conn=-?\\d+\\) ", "");
        return failure.getErrorCode() > 0 ? "error " + failure.getErrorCode() + ", " + message : message;
    }

    public Kind kind() {
        return kind;
    }

    public @Nullable Server node() {
        return node;
    }

    /** The server's error number, or 0. */
    public int errorCode() {
        return errorCode;
    }

    /** The message without the node's name before it. */
    public String reason() {
        final String message = String.valueOf(getMessage());
        return node == null ? message : message.substring(message.indexOf(": ") + 2);
    }
}
