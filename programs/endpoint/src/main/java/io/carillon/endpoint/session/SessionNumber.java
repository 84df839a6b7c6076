// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.ServerConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The two numbers by which a session may be named. Each server counts for itself, so neither is unique in a cluster.
 *
 * @param announced what its client was told in the greeting.
 * @param server the session of its member; {@link #NOWHERE}: it has no server, or has ended.
 * @param present the number of its connection there.
 * @param owner a digest of its user's name and its client's host.
 */
record SessionNumber(long announced, UUID server, long present, UUID owner) {
    static final UUID NOWHERE = new UUID(0, 0);
    /** As {@code present}: a session of an endpoint without a server has left this one's server, to move or to end. */
    private static final long LEFT = -1;
    private static final int FIELDS = 4;

    /** Of a session that is at {@code server}. */
    static SessionNumber of(final SessionStatus session, final @Nullable ServerConnection server) {
        final String host = session.client().substring(0, session.client().lastIndexOf(':') + 1);
        return new SessionNumber(session.id(), server == null ? NOWHERE : server.member.session(),
            server == null ? 0 : Integer.toUnsignedLong(server.id),
            UUID.nameUUIDFromBytes((host + ' ' + session.user()).getBytes(StandardCharsets.UTF_8)));
    }

    /** Reads a {@link #line}; {@link IllegalArgumentException} where it is none. */
    static SessionNumber read(final String line) {
        final String[] fields = line.split(" ", -1);
        if (fields.length < FIELDS) {
            throw new IllegalArgumentException("'" + line + "' names no session");
        }
        return new SessionNumber(Long.parseLong(fields[0]), UUID.fromString(fields[1]), Long.parseLong(fields[2]),
            UUID.fromString(fields[3]));
    }

    /** For another endpoint. */
    String line() {
        return announced + " " + server + " " + present + " " + owner;
    }

    SessionNumber left() {
        return new SessionNumber(announced, NOWHERE, LEFT, owner);
    }

    /** Tells whether this is only the trace of a session of which {@code others} know more. */
    boolean isTraceOf(final List<SessionNumber> others) {
        return present == LEFT && others.stream().anyMatch(other -> other.present != LEFT && other.left().equals(this));
    }

    boolean isAt(final UUID member, final long number) {
        return server.equals(member) && present == number;
    }
}
