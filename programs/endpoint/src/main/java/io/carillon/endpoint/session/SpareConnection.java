// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.LoginQueue;
import io.carillon.wsrep.ClusterMember;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A session's second connection, which is idle: to the next writer, opened while the client works on, or to the server that it does not use
 * between transactions that only read and others.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SpareConnection {
    private final ClientSession session;
    private @Nullable ServerConnection spare;
    private boolean isOpening;

    SpareConnection(final ClientSession session) {
        this.session = session;
    }

    boolean isAt(final @Nullable ClusterMember member) {
        return spare != null && !spare.isClosed() && spare.isAt(member);
    }

    /** Opens it, unless that is under way. {@code done} gets an empty text, or why there is none. */
    void open(final ClusterMember member, final Consumer<String> done) {
        if (isOpening) {
            return;
        }
        isOpening = true;
        final LoginQueue queue = session.sessions().logins();
        final Consumer<String> over = trouble -> {
            isOpening = false;
            queue.next();
            done.accept(trouble);
        };
        queue.add(session.loop(), () -> {
            if (!isWanted(member)) {
                over.accept("");
                return;
            }
            final Credentials credentials = session.credentials();
            new SecondLogin(session, member, (server, trouble) -> {
                if (server != null && isWanted(member) && credentials == session.credentials()) {
                    keep(server);
                } else if (server != null) {
                    server.leave();
                }
                over.accept(trouble);
            }).begin();
        });
    }

    private boolean isWanted(final ClusterMember member) {
        final ClusterMember target = session.route().nextTarget(session.sessions().cluster().view());
        final ServerConnection present = session.serverOrNull();
        return !session.isEnded() && target != null && target.session().equals(member.session()) && present != null
            && !present.isAt(member);
    }

    void keep(final ServerConnection server) {
        close();
        spare = server;
    }

    /** Gives it away if it leads to {@code member}, and is in the session's schema. */
    @Nullable ServerConnection take(final ClusterMember member) {
        final ServerConnection taken = spare;
        if (taken == null || !isAt(member) || !Objects.equals(taken.schema, session.state().schema())) {
            close();
            return null;
        }
        spare = null;
        return taken;
    }

    void close() {
        if (spare != null) {
            spare.leave();
            spare = null;
        }
    }
}
