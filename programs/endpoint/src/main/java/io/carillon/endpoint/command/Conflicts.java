// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.command;

import io.carillon.endpoint.protocol.ErrorPacket;
import org.jspecify.annotations.Nullable;

/** Which errors say that the cluster, and not the client, is in the way. */
public final class Conflicts {
    private static final int UNKNOWN_COMMAND = 1047; // also: the server is not in the primary component
    private static final int SHUTDOWN = 1053;
    private static final int NORMAL_SHUTDOWN = 1077;
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final int ERROR_DURING_COMMIT = 1180; // the group's verdict did not arrive, or the guard refuses
    private static final int FAILED_OBSERVER = 3100; // MySQL, to a session that its shutdown has killed just before the commit
    private static final String REFUSED_BY_GUARD = "Carillon refuses this:";

    private Conflicts() {
    }

    /** The group, or a lock, refused the transaction. */
    public static boolean isConflict(final int code) {
        return code == ErrorPacket.DEADLOCK || code == ErrorPacket.RECORD_CHANGED;
    }

    /** The server does not take the statement, or has ended the session. */
    public static boolean isUnavailable(final int code) {
        return code == UNKNOWN_COMMAND || code == SHUTDOWN || code == NORMAL_SHUTDOWN || code == ERROR_DURING_COMMIT
            || code == ErrorPacket.CONNECTION_KILLED || code == ErrorPacket.SESSION_KILLED || code == FAILED_OBSERVER;
    }

    /** No node has run the statement, and no other server would: the number of this error is no sign of an unknown outcome. */
    public static boolean isRefusalOfGuard(final @Nullable ErrorPacket error) {
        return error != null && error.code() == ERROR_DURING_COMMIT && error.message().startsWith(REFUSED_BY_GUARD);
    }

    /** Such a server did nothing of the statement. The other errors also follow what the group has committed. */
    public static boolean isUndone(final int code) {
        return code == UNKNOWN_COMMAND;
    }

    public static boolean isShutdown(final int code) {
        return code == SHUTDOWN || code == NORMAL_SHUTDOWN;
    }

    public static boolean isRepeatable(final int code) {
        return isConflict(code) || isUnavailable(code);
    }

    /** The server has rolled the transaction back. */
    public static boolean endsTransaction(final int code) {
        return code == ErrorPacket.DEADLOCK;
    }

    /** The server may have rolled it back, by its version and settings. */
    public static boolean mayEndTransaction(final int code) {
        return code == ErrorPacket.RECORD_CHANGED || code == LOCK_WAIT_TIMEOUT || isUnavailable(code);
    }
}
