// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.command.ServerConnection;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The {@code auto_increment_offset} of a session with MySQL. A lost writer takes the uncommitted rows with it, but their clients know the
 * keys. With the same offset, the first new rows at the next writer would take just these keys, and the replays would fail. So the offset
 * advances by one with each writer. A value that the client has set stays, and so does one without {@code wsrep_auto_increment_control}.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class KeyOffset {
    static final String NAME = "auto_increment_offset";

    private final SystemVariables variables;
    /** As at the login; empty until MySQL has reported it, and so always with MariaDB. */
    private String first = "";
    private @Nullable UUID writer;
    private int advances;

    KeyOffset(final SystemVariables variables) {
        this.variables = variables;
    }

    /** The session is new at {@code server}, or has been reset there. */
    void beginAt(final ServerConnection server) {
        first = "";
        writer = server.member.session();
        advances = 0;
    }

    void reported(final String value) {
        first = value;
    }

    /** The session is about to go on at {@code server}, where all sessions write. */
    public void follow(final ServerConnection server) {
        if (!first.isEmpty() && !server.member.session().equals(writer)) {
            writer = server.member.session();
            advances++;
        }
    }

    /** Tells whether an insert of the open transaction may have had another offset. */
    public boolean hasAdvanced() {
        return advances > 0;
    }

    /** The assignment with which an insert of several rows gets the keys that followed {@code firstKey}. */
    public static String assignmentFor(final long firstKey) {
        return NAME + '=' + Long.toUnsignedString(firstKey - 1) + " % @@auto_increment_increment + 1";
    }

    /** The statement that gives a connection the session's offset, once it has the session's step; empty: there is none. */
    public String statement() {
        if (first.isEmpty()) {
            return "";
        }
        final String ofClient = variables.get(NAME);
        return "SET " + NAME + '=' + (ofClient != null ? ofClient : !hasAdvanced() ? first : "CAST(IF(@@wsrep_auto_increment_control, ("
            + first + " + " + (advances - 1) + ") % @@auto_increment_increment + 1, " + first + ") AS UNSIGNED)");
    }
}
