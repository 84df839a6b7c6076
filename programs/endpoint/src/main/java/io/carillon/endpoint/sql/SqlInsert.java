// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.Unpooled;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an {@code INSERT} or {@code REPLACE} for what decides about its keys. It allocates, so it is for replays and for the few sessions
 * that need to know whether a key was generated.
 */
public final class SqlInsert {
    private static final int TEXT = Packets.HEADER_LENGTH + 1;
    private static final Pattern LEADING_NUMBER = Pattern.compile("\\s*\\+?(\\d{0,30}\\.?\\d{0,30}(?:[eE][-+]?\\d{1,2})?)");
    /** Words among the values that give no row a key of the client's choice. */
    private static final Set<String> KEYLESS = Set.of("null", "default", "false", "now", "current_timestamp", "utc_timestamp", "sysdate",
        "curdate", "current_date", "uuid");
    /** Fails with error 1242 when it is evaluated, and not before. */
    private static final String FAILS = "= (SELECT 1 UNION SELECT 2), ";

    private record Token(int type, String text, int from, int to) {
        boolean is(final String word) {
            return type == SqlTokens.WORD && text.equalsIgnoreCase(word);
        }
    }

    private final byte[] packet;
    private final List<Token> tokens = new ArrayList<>();
    private final boolean isCertain;
    private final int verb;
    /** Index of the token {@code ON} of {@code ON DUPLICATE KEY UPDATE}; the number of tokens where there is none. */
    private final int onDuplicate;

    /** {@code packet} is a command with the statement's text, with its header. */
    public SqlInsert(final byte[] packet, final int serverStatus, final int charset) {
        this.packet = packet;
        final SqlTokens reader = new SqlTokens();
        reader.read(Unpooled.wrappedBuffer(packet), TEXT, packet.length - TEXT, serverStatus, charset);
        for (int type = reader.next(); type != SqlTokens.END; type = reader.next()) {
            final boolean hasText = type <= SqlTokens.NUMBER;
            tokens.add(hasText ? new Token(type, reader.content(), reader.from(), reader.to()) : new Token(type, "", 0, 0));
        }
        verb = find(0, at -> is(at, "insert") || is(at, "replace"));
        onDuplicate = find(verb, at -> is(at, "on") && is(at + 1, "duplicate") && is(at + 2, "key") && is(at + 3, "update"));
        isCertain = !reader.isDoubtful() && !reader.hasOptional() && verb < tokens.size();
    }

    private boolean is(final int index, final String word) {
        return index < tokens.size() && tokens.get(index).is(word);
    }

    private int find(final int from, final IntPredicate isIt) {
        return IntStream.range(from, tokens.size()).filter(isIt).findFirst().orElse(tokens.size());
    }

    /** Tells whether the statement may succeed although one of its rows meets an existing row. */
    public boolean toleratesDuplicates() {
        return !isCertain || is(verb, "replace") || hasUpdate() || is(verb + 1, "ignore") || is(verb + 2, "ignore");
    }

    /** Tells whether it has {@code ON DUPLICATE KEY UPDATE}. */
    public boolean hasUpdate() {
        return onDuplicate < tokens.size();
    }

    /**
     * The text of a statement that inserts the same rows and has the same parameters, but does not touch an existing row unnoticed: it
     * fails there, or warns if it has {@code IGNORE}. Null where the text is not understood well enough.
     */
    public byte @Nullable [] textThatOnlyInserts() {
        if (!isCertain) {
            return null;
        }
        if (is(verb, "replace")) {
            return edited(tokens.get(verb).from, tokens.get(verb).to, "INSERT");
        }
        if (!hasUpdate()) {
            return edited(0, 0, "");
        }
        final int first = onDuplicate + 4;
        final int equals = find(first, at -> tokens.get(at).type == '=' || tokens.get(at).type == SqlTokens.ASSIGN);
        final StringBuilder column = new StringBuilder(" ");
        for (final Token part : tokens.subList(first, equals)) {
            final int quote = part.type == SqlTokens.NAME ? 1 : 0;
            column.append(part.type == '.' ? "."
                : new String(packet, TEXT + part.from - quote, part.to - part.from + 2 * quote, StandardCharsets.ISO_8859_1));
        }
        final int behindUpdate = tokens.get(first - 1).to;
        return edited(behindUpdate, behindUpdate, column + FAILS);
    }

    private byte[] edited(final int from, final int to, final String instead) {
        final String text = new String(packet, TEXT, packet.length - TEXT, StandardCharsets.ISO_8859_1);
        return (text.substring(0, from) + instead + text.substring(to)).getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Tells whether the text may have given a row the key {@code key} itself. Servers report such a key just as one that they have
     * generated. Parameters are not looked at.
     */
    public boolean mayName(final long key) {
        final int values = find(verb, at -> is(at, "values") || is(at, "value") || is(at, "set") || is(at, "select"));
        if (!isCertain || values == tokens.size()) {
            return true;
        }
        final boolean hasAssignments = is(values, "set");
        final int end = Math.min(onDuplicate, find(values, at -> is(at, "returning")));
        for (int at = hasAssignments || !is(values, "select") ? values + 1 : values; at < end; at++) {
            final Token token = tokens.get(at);
            final int next = at + 1 < end ? tokens.get(at + 1).type : SqlTokens.END;
            final int before = tokens.get(at - 1).type;
            final boolean mayBeKey = switch (token.type) {
                case '(', ')', ',', '.', '?' -> false;
                case '=' -> !hasAssignments;
                case '-' -> before != '(' && before != ',' && before != '=';
                case SqlTokens.NUMBER -> token.text.startsWith("0x") || token.text.startsWith("0b") || before == '.' && key == 1
                    || before != '.' && isNear(token.text + (next == '.' ? ".5" : ""), key);
                case SqlTokens.STRING -> next == SqlTokens.STRING || isNear(token.text, key);
                case SqlTokens.WORD, SqlTokens.NAME -> !(hasAssignments && next == '=') && !isKeyless(token, next);
                default -> true;
            };
            if (mayBeKey) {
                return true;
            }
        }
        return false;
    }

    private static boolean isKeyless(final Token word, final int next) {
        return word.type == SqlTokens.WORD
            && (KEYLESS.contains(word.text.toLowerCase(Locale.ROOT)) || word.text.startsWith("_") && next == SqlTokens.STRING);
    }

    /** Tells whether a server may round the number with which {@code value} begins to {@code key}, which is unsigned. */
    public static boolean isNear(final String value, final long key) {
        final Matcher number = LEADING_NUMBER.matcher(value);
        if (!number.lookingAt() || !number.group(1).matches("\\.?\\d.*")) {
            return false;
        }
        return new BigDecimal(number.group(1)).subtract(new BigDecimal(Long.toUnsignedString(key))).abs().compareTo(BigDecimal.ONE) < 0;
    }
}
