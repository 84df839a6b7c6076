// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.state.SessionInquiry;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves an idle session from a server that still answers to another one. Where that does not work, it stays.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class Relocation implements ServerChange.Outcome {
    /** No server lists a session's named locks, but each tells how many it releases. */
    static final String RELEASE_LOCKS = "SELECT CAST(RELEASE_ALL_LOCKS() AS BINARY) LIMIT 1";

    private final ClientSession session;
    private final ServerConnection from;
    private int turn;
    private int programEffects;

    Relocation(final ClientSession session, final ServerConnection from) {
        this.session = session;
        this.from = from;
    }

    void begin() {
        turn = session.hold(SessionPhase.MOVING);
        if (!from.isAt(session.sessions().writer(session.sessions().cluster().view()))) {
            from.skipWait(); // the session may leave this server because it lags
        }
        session.programs().beforeMove(from, this::inquire);
    }

    private void inquire(final int effects) {
        if (session.isTurn(turn)) {
            programEffects = effects;
            session.leftovers().leave(from,
                () -> new SessionInquiry(session.state(), effects, from, this::privileged, this::change).begin());
        }
    }

    private void privileged(final String query, final Consumer<@Nullable List<List<@Nullable String>>> answered) {
        session.sessions().queries().rows(from.member, query, session.loop(), (rows, certified) -> {
            if (session.isTurn(turn)) {
                answered.accept(rows);
            }
        });
    }

    private void change(final @Nullable List<String> statements) {
        if (!session.isTurn(turn)) {
            return;
        }
        if (statements == null) {
            failed("its server has what no other one can be given");
        } else {
            new ServerChange(session, turn, null, statements, session.seen(), this).begin();
        }
    }

    @Override
    public void ready(final ServerConnection server) {
        if ((programEffects & ProgramEffects.NAMED_LOCK) == 0) {
            goOn(server);
            return;
        }
        session.changingTo(server, this::failed);
        from.rows(RELEASE_LOCKS, rows -> {
            if (rows == null || !"0".equals(rows.getFirst().getFirst())) {
                session.end("it had to change its server, and lost a lock that a stored program took by GET_LOCK");
            } else if (session.isTurn(turn)) {
                goOn(server);
            }
        });
    }

    private void goOn(final ServerConnection server) {
        from.waitAgain();
        session.changed(server);
        session.programs().moved(programEffects);
        session.resume();
    }

    @Override
    public void failed(final String why) {
        from.waitAgain();
        session.route().stays(why);
        session.resume();
    }
}
