// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.login.ServerLogin;
import io.carillon.wsrep.ClusterMember;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One more connection for a session, in its client's name. A server that denies it may only lack the account or the schema yet: it is asked
 * once more when it has what the session saw.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SecondLogin {
    private final ClientSession session;
    private final ClusterMember member;
    private final BiConsumer<@Nullable ServerConnection, String> done;
    private boolean hasWaited;

    /** {@code done} gets a connection that is ready for commands, or null and the reason. */
    SecondLogin(final ClientSession session, final ClusterMember member, final BiConsumer<@Nullable ServerConnection, String> done) {
        this.session = session;
        this.member = member;
        this.done = done;
    }

    void begin() {
        final Credentials credentials = session.credentials();
        session.sessions().secrets().find(credentials, member, session.loop(), trouble -> {
            if (session.isEnded() || credentials != session.credentials()) {
                done.accept(null, "the user has left");
            } else if (trouble.isEmpty()) {
                logIn();
            } else {
                failed(trouble);
            }
        });
    }

    private void logIn() {
        final String schema = session.state().schema();
        new ServerLogin(session.credentials(), session.header(), schema, session.sessions().saltedPasswords(), (server, trouble) -> {
            if (server == null) {
                failed(trouble);
            } else {
                server.schema = schema;
                server.ready(session.credentials().login.capabilities(), session);
                done.accept(server, "");
            }
        }).begin(session.sessions().links(), member, session.loop());
    }

    private void failed(final String trouble) {
        if (hasWaited || !ServerLogin.isDenied(trouble)) {
            done.accept(null, trouble);
            return;
        }
        hasWaited = true;
        session.sessions().queries().isReady(member, session.seen(), session.loop(), isReady -> {
            if (isReady) {
                begin();
            } else {
                done.accept(null, "it takes no statements");
            }
        });
    }
}
