// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.OwnCommands;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.login.ServerLogin;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ErrorPacket;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.QueryAttributes;
import io.carillon.endpoint.sql.SqlKill;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.wsrep.ClusterMember;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The KILLs of one client. Drivers name a connection by the number of its greeting, and people by that in a server's process list. After a
 * change of servers these differ, and either may be somebody else's. So the victim is looked for at all endpoints, and in doubt nobody is
 * killed. The client's server gets a statement in any case, and so the answer comes in its turn, with the session's status.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class Kills {
    /** Answers a KILL that another server has carried out. */
    static final String DONE = "DO 0";
    private static final Logger LOG = LoggerFactory.getLogger(Kills.class);
    private static final int NOT_OWNER = 1095;
    private static final int PATIENCE_S = 5;
    private static final String AMBIGUOUS = " (several connections have it; use the port of the server)";

    private final ClientSession session;
    /** What stands for the KILL that waits; null: its victim was not looked for yet. */
    private @Nullable String statement;
    /** The only connection at which that means the victim; null: any will do. */
    private @Nullable ServerConnection meantFor;

    Kills(final ClientSession session) {
        this.session = session;
    }

    static boolean isKill(final Command command) {
        return command.type == CommandType.PROCESS_KILL || command.type != CommandType.STMT_PREPARE && command.has(SqlTraits.KILL);
    }

    /** What has to happen first, while the KILL {@code command} waits; null: {@link #send} can follow. */
    @Nullable Runnable detour(final Command command, final ServerConnection present) {
        final SqlKill kill = read(command);
        if (kill == null || kill.target() != SqlKill.Target.CONNECTION && kill.target() != SqlKill.Target.QUERY) {
            statement = null;
            return null;
        }
        return statement != null && (meantFor == null || meantFor == present) ? null : () -> new Search(kill, present).begin();
    }

    private @Nullable SqlKill read(final Command command) {
        final int from = Packets.HEADER_LENGTH + 1;
        if (command.packet == null) {
            return null;
        }
        final ByteBuf bytes = Unpooled.wrappedBuffer(command.packet);
        if (command.type == CommandType.PROCESS_KILL && bytes.readableBytes() >= from + Integer.BYTES) {
            return new SqlKill(SqlKill.Target.CONNECTION, false, bytes.getUnsignedIntLE(from), from, Integer.BYTES);
        }
        return command.type == CommandType.QUERY ? SqlKill.parse(bytes, from, bytes.readableBytes() - from, session.syntax(), 0) : null;
    }

    /** Sends the KILL; takes over {@code bytes}. It is never sent again: at another server its number is a stranger's. */
    void send(final Command command, final ByteBuf bytes, final ServerConnection present) {
        final String found = statement;
        statement = null;
        if (found == null) {
            final Command once = new Command(command.type, null, command.traits, null);
            once.refusal = command.refusal;
            present.send(once, bytes);
            return;
        }
        bytes.release();
        final String repeated = meantFor == null ? found : signal(ErrorPacket.NO_SUCH_THREAD, "Unknown thread id: its server is gone");
        final Command sent = new Command(CommandType.QUERY, Packets.command(CommandType.QUERY, repeated), command.traits | SqlTraits.KILL,
            null);
        sent.attributes = present.takesAttributes ? QueryAttributes.none() : null;
        present.sendText(sent, found);
    }

    private static String signal(final int code, final String message) {
        return "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=" + code + ", MESSAGE_TEXT='" + message + "'";
    }

    /** For the victim of one KILL. */
    private final class Search extends OwnCommands {
        private final SqlKill kill;
        private final ServerConnection present;
        private final SessionNumber killer;
        private final int turn;

        Search(final SqlKill kill, final ServerConnection present) {
            this.kill = kill;
            this.present = present;
            killer = SessionNumber.of(session.status(), present);
            turn = session.hold(SessionPhase.FINDING_VICTIM);
        }

        void begin() {
            final CompletableFuture<?> _ = session.sessions().directory().everywhere(kill.number(), session.loop())
                .whenCompleteAsync((found, failure) -> {
                    if (failure != null) {
                        LOG.debug("session {} is not looked for everywhere", kill.number(), failure);
                        unknown(" (another endpoint does not answer; use the port of the server)");
                    } else if (session.isTurn(turn)) {
                        choose(found);
                    }
                }, session.loop());
        }

        private void choose(final List<SessionNumber> found) {
            final List<SessionNumber> named = found.stream()
                .filter(one -> one.announced() == kill.number() || one.isAt(killer.server(), kill.number())).toList();
            final List<SessionNumber> own = named.stream().filter(one -> one.owner().equals(killer.owner())).toList();
            if (named.isEmpty()) {
                goOn(text(kill.number()), present); // no client of an endpoint
            } else if (own.size() == 1) {
                hit(own.getFirst());
            } else if (named.size() > 1) {
                unknown(AMBIGUOUS);
            } else if (named.getFirst().isAt(killer.server(), kill.number())) {
                hit(named.getFirst());
            } else {
                // Who kills another user's session may mean a connection that does not come through an endpoint.
                present.rows("SELECT ID FROM information_schema.PROCESSLIST WHERE ID=" + kill.number() + " LIMIT 1", rows -> {
                    if (rows == null && session.isInTransaction()) {
                        present.end("it fails a statement that the client does not hear of"); // which may have ended the transaction
                    } else if (rows != null && rows.isEmpty()) {
                        hit(named.getFirst());
                    } else {
                        unknown(AMBIGUOUS);
                    }
                });
            }
        }

        /** The victim's server judges the killer's privileges. One whose login cannot be repeated there may kill its own sessions. */
        private void hit(final SessionNumber victim) {
            final ClientSessions sessions = session.sessions();
            final ClusterMember member = sessions.cluster().view().members().stream().filter(one -> one.session().equals(victim.server()))
                .findFirst().orElse(null);
            if (victim.server().equals(killer.server())) {
                goOn(text(victim.present()), present);
            } else if (member == null) {
                unknown("");
            } else if (session.state().hasOtherUser()) {
                answered(NOT_OWNER); // another connection would have the privileges that the session has given up
            } else if (session.credentials().isReusable()) {
                new SecondLogin(session, member, (there, why) -> hitAt(there, why, victim)).begin();
            } else if (victim.owner().equals(killer.owner())) {
                ServerLogin.beginSystem(sessions.links(), member, session.loop(), sessions.settings().systemUser(),
                    (there, why) -> hitAt(there, why, victim));
            } else {
                answered(NOT_OWNER);
            }
        }

        private void hitAt(final @Nullable ServerConnection there, final String why, final SessionNumber victim) {
            if (there == null) {
                unreachable(why);
                return;
            }
            there.ready(ServerLogin.systemCapabilities(), this);
            final ScheduledFuture<?> patience = session.loop().schedule(() -> there.end("it is silent"), PATIENCE_S, TimeUnit.SECONDS);
            there.query(text(victim.present()), done -> {
                patience.cancel(false);
                there.leave();
                answered(done.errorCode);
            });
        }

        private void answered(final int errorCode) {
            switch (errorCode) {
                case 0 -> goOn(DONE, null);
                case NOT_OWNER -> goOn(signal(NOT_OWNER, "You are not owner of thread " + kill.number()), null);
                case ErrorPacket.NO_SUCH_THREAD -> unknown("");
                default -> unknown(" (its server answers with error " + errorCode + ")");
            }
        }

        @Override
        public void lost(final ServerConnection server, final String why) {
            unreachable(why);
        }

        private void unreachable(final String why) {
            LOG.debug("session {} is not killed: {}", kill.number(), why);
            unknown(" (its server cannot be reached)");
        }

        private String text(final long number) {
            return "KILL " + (kill.isSoft() ? "SOFT " : "") + (kill.target() == SqlKill.Target.QUERY ? "QUERY " : "") + number;
        }

        private void unknown(final String why) {
            goOn(signal(ErrorPacket.NO_SUCH_THREAD, "Unknown thread id: " + kill.number() + why), null);
        }

        private void goOn(final String with, final @Nullable ServerConnection at) {
            if (session.isTurn(turn)) {
                statement = with;
                meantFor = at;
                session.resume();
            }
        }
    }
}
