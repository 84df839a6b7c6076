// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.leftovers;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlTraits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code CONNECTION_ID()} that a session has used. The next server knows the session by another number, and may have given the
 * former one to somebody else. So a client that merely asks again is told the former number, and no table gets or is searched for either.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class ConnectionId {
    /** The call as a whole column of a query, with or without a name behind it. */
    private static final Pattern COLUMN = Pattern.compile(
        "(?i)(?<=select\\s|,)\\s*(connection_id\\s*\\(\\s*\\))(?=\\s*(?:(,|;|$|limit\\b)|as\\b))");
    /** Statements with these words compare the number with the present server's own, which is right there. */
    private static final List<String> OF_THE_SERVER = List.of("is_used_lock", "processlist", "information_schema", "performance_schema");

    private @Nullable ServerConnection usedAt;

    /** Tells whether {@code command}, with the packet {@code text}, would get another number at {@code present} than the session had. */
    public boolean hasChanged(final Command command, final byte @Nullable [] text, final ServerConnection present) {
        if (!command.isStatement() || !command.has(SqlFacts.ASKS_CONNECTION_ID) || command.has(SqlTraits.KILL)
            || text != null && OF_THE_SERVER.stream().anyMatch(statement(text).toLowerCase(Locale.ROOT)::contains)) {
            return false;
        }
        usedAt = usedAt == null ? present : usedAt;
        return usedAt != present;
    }

    /** The text of a query that tells the former number; null where {@code command} does more with the number than to tell it. */
    public byte @Nullable [] withFormerNumber(final Command command, final byte @Nullable [] text) {
        final ServerConnection former = usedAt;
        if (former == null || text == null || !command.has(SqlFacts.QUERY) || !command.touchesNoTable() || statement(text).contains("'")) {
            return null;
        }
        final String number = " CAST(" + Integer.toUnsignedString(former.id) + " AS UNSIGNED)";
        final Matcher column = COLUMN.matcher(statement(text));
        if (column.replaceAll("").toLowerCase(Locale.ROOT).contains("connection_id")) {
            return null;
        }
        return column.replaceAll(call -> call.group(2) == null ? number : number + " AS `$1`").getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String statement(final byte[] packet) {
        return new String(packet, Packets.HEADER_LENGTH + 1, packet.length - Packets.HEADER_LENGTH - 1, StandardCharsets.ISO_8859_1);
    }

    /** The session was reset for its next user, as pools do. */
    public void reset() {
        usedAt = null;
    }
}
