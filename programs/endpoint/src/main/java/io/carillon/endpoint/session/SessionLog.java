// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.login.Credentials;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.Packets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tells operators what clients were spared, and what not. A statement is shown up to its first value only.
 *
 * <p><b>Threading:</b> the session's event loop, of any session.
 */
final class SessionLog {
    /** Of each kind: a hot row must not crowd out a loss. */
    private static final int LINES_PER_SECOND = 10;
    private static final int STATEMENTS_MAX = 8;
    private static final int SHOWN_MAX = 60;
    private static final int UNMOVABLE_USERS_MAX = 1000;
    /** Keywords and names; no literal begins like these. */
    private static final Pattern NAMES = Pattern.compile("(?:[A-Za-z_][A-Za-z0-9_]*+|[\\s,.*`])*+");

    private final Logger log;
    private final Lines replays = new Lines();
    private final Lines moves = new Lines();
    private final Lines losses = new Lines();
    private final Set<String> unmovableUsers = ConcurrentHashMap.newKeySet();

    SessionLog(final Logger log) {
        this.log = log;
    }

    /** Warns once of each user whose sessions no other server can take. {@code plugin} is the client's. */
    void loggedIn(final Credentials credentials, final String plugin) {
        if (!credentials.isReusable() && unmovableUsers.size() < UNMOVABLE_USERS_MAX && unmovableUsers.add(credentials.login.userName())) {
            log.warn("Sessions of user '{}' end with their server, since only the client can repeat its login by {}. Give the account a"
                + " password that the server stores", credentials.login.userName().replaceAll("\\p{Cntrl}", "?"),
                plugin.replaceAll("\\W", "?"));
        }
    }

    /** Each of these is written. */
    void ended(final ClientSession session, final String client, final String why) {
        log.info("Session {} of {} ends: {}", Integer.toUnsignedString(session.id()), client, why);
    }

    void replayed(final ClientSession session, final List<Command> unanswered, final String cause) {
        replays.add(session, () -> "repeats a transaction " + cause + ": " + statements(session, unanswered));
    }

    void lost(final ClientSession session, final List<Command> unanswered, final String why) {
        losses.add(session, () -> "loses a transaction (" + why + "): " + statements(session, unanswered));
    }

    void answeredInsert(final ClientSession session, final long seqno) {
        replays.add(session, () -> "gets the answer to its insert from write set " + seqno + ", since its server is gone");
    }

    void moved(final ClientSession session, final String server) {
        moves.add(session, () -> "moves to " + server);
    }

    void stays(final ClientSession session, final String why) {
        moves.add(session, () -> "cannot move: " + why);
    }

    private static String statements(final ClientSession session, final List<Command> unanswered) {
        return Stream.concat(session.journal().commands().stream(), unanswered.stream()).filter(Command::isStatement).limit(STATEMENTS_MAX)
            .map(command -> withoutLiterals(command.type == CommandType.QUERY ? command.packet : session.statements().text(command)))
            .collect(Collectors.joining("; "));
    }

    /** The beginning of the text in a command's packet. */
    static String withoutLiterals(final byte @Nullable [] packet) {
        if (packet == null) {
            return "...";
        }
        final int from = Packets.HEADER_LENGTH + 1;
        final Matcher names = NAMES.matcher(new String(packet, from, Math.min(packet.length - from, SHOWN_MAX), StandardCharsets.US_ASCII));
        final String shown = names.lookingAt() ? names.group() : "";
        return (shown + (from + shown.length() < packet.length ? " ..." : "")).replaceAll("\\s+", " ").strip();
    }

    /** Lines of one kind, of which so many are written in a second. */
    private final class Lines {
        private long second;
        private int written;
        private int leftOut;

        synchronized void add(final ClientSession session, final Supplier<String> what) {
            final long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
            written = now == second ? written + 1 : 1;
            second = now;
            if (written > LINES_PER_SECOND) {
                leftOut++;
                return;
            }
            log.info("Session {} {}{}", Integer.toUnsignedString(session.id()), what.get(),
                leftOut == 0 ? "" : " (" + leftOut + " such lines were left out)");
            leftOut = 0;
        }
    }
}
