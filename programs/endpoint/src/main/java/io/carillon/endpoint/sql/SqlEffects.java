// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.carillon.endpoint.protocol.Packets;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.sql.SqlEffect.Kind;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads the names of what a text makes and ends in its session. Unlike {@link SqlScanner} it allocates, so it is for the few statements
 * whose {@link SqlTraits} call for it.
 */
public final class SqlEffects {
    /** More tokens of a statement are not kept. */
    private static final int TOKENS_MAX = 4096;
    private static final Token END = new Token(SqlTokens.END, "");

    private record Token(int type, String text) {
    }

    private final List<Token> statement = new ArrayList<>();
    private final List<SqlEffect> effects = new ArrayList<>();
    /** The variables that a block has declared so far. They hide system variables. */
    private final Set<String> declared = new HashSet<>();
    private final Supplier<String> firstParameter;
    private final boolean isMysql;
    private boolean isCertain = true;
    private int at;

    /**
     * @param packet a command with a text, with its header.
     * @param firstParameter gives the value of the first parameter, or {@link SqlEffect#UNKNOWN}.
     */
    public SqlEffects(final byte[] packet, final int serverStatus, final int charset, final Supplier<String> firstParameter) {
        this.firstParameter = firstParameter;
        isMysql = (serverStatus & ServerStatus.OF_MYSQL) != 0;
        final SqlTokens tokens = new SqlTokens();
        final int from = Packets.HEADER_LENGTH + 1;
        tokens.read(Unpooled.wrappedBuffer(packet), from, packet.length - from, serverStatus, charset);
        int type;
        do {
            type = tokens.next();
            if (type == SqlTokens.END || type == ';') {
                declarations();
                verb();
                functions();
                statement.clear();
            } else if (statement.size() < TOKENS_MAX) {
                statement.add(new Token(type, type <= SqlTokens.NUMBER ? tokens.content() : type > ' ' ? Character.toString(type) : ""));
            } else {
                isCertain = false;
            }
        } while (type != SqlTokens.END);
        isCertain &= !tokens.isDoubtful() && !tokens.hasOptional();
    }

    /** In the order of the text. */
    public List<SqlEffect> all() {
        return effects;
    }

    /** Tells whether all of the text was read, and as every server reads it. */
    public boolean isCertain() {
        return isCertain;
    }

    private Token token(final int index) {
        return index >= 0 && index < statement.size() ? statement.get(index) : END;
    }

    private boolean is(final int index, final String word) {
        final Token token = token(index);
        return token.type != SqlTokens.NAME && token.type != SqlTokens.STRING && token.text.equalsIgnoreCase(word);
    }

    /** Goes behind these words, if they come next. */
    private boolean skip(final String... words) {
        for (int i = 0; i < words.length; i++) {
            if (!is(at + i, words[i])) {
                return false;
            }
        }
        at += words.length;
        return true;
    }

    private int count(final String word, final int until) {
        int count = 0;
        for (int index = 0; index < until; index++) {
            count += is(index, word) ? 1 : 0;
        }
        return count;
    }

    private boolean has(final String word) {
        return count(word, statement.size()) > 0;
    }

    private void add(final Kind kind, final String name) {
        effects.add(new SqlEffect(kind, "", name));
    }

    /** A name whose case does not matter. */
    private String folded() {
        return token(at++).text.toLowerCase(Locale.ROOT);
    }

    private void table(final Kind kind) {
        final String first = token(at++).text;
        effects.add(skip(".") ? new SqlEffect(kind, first, token(at++).text) : new SqlEffect(kind, "", first));
    }

    private void declarations() {
        for (at = 0; at < statement.size(); at++) {
            if (skip("declare")) {
                do {
                    declared.add(folded());
                } while (skip(","));
            }
        }
    }

    private void verb() {
        at = 0;
        while (skip("set", "statement")) {
            assignments(Kind.ASSIGN_FOR_STATEMENT);
        }
        switch (folded()) {
            case "create" -> create();
            case "drop", "deallocate" -> drop();
            case "alter", "rename" -> {
                if (has("rename")) {
                    statement.forEach(token -> add(Kind.RENAME, token.text));
                }
            }
            case "prepare" -> add(Kind.PREPARE, folded());
            case "handler" -> handler();
            case "lock" -> add(Kind.LOCK, is(at, "instance") ? "instance" : "tables");
            case "unlock" -> add(Kind.UNLOCK, is(at, "instance") ? "instance" : "tables");
            case "flush" -> flush();
            case "backup" -> add(is(at, "unlock") || is(at, "stage") && is(at + 1, "end") ? Kind.UNLOCK : Kind.LOCK,
                is(at, "stage") ? "backup stage" : "backup");
            case "xa" -> xa();
            case "set" -> assignments(Kind.ASSIGN);
            default -> {
                // makes nothing, unless by a function
            }
        }
    }

    private void create() {
        skip("or", "replace");
        if (skip("temporary", "table") || skip("temporary", "sequence")) {
            skip("if", "not", "exists");
            table(Kind.CREATE_TEMPORARY);
        }
    }

    private void drop() {
        skip("temporary");
        if (skip("prepare")) {
            add(Kind.DEALLOCATE, folded());
        } else if (skip("table") || skip("tables") || skip("sequence") && !is(at, "if")) { // IF EXISTS would pass over a table
            skip("if", "exists");
            do {
                table(Kind.DROP_TABLE);
            } while (skip(","));
        }
    }

    private void handler() {
        final String first = token(at++).text;
        final String table = skip(".") ? token(at++).text : first;
        if (skip("open")) {
            add(Kind.OPEN_HANDLER, at < statement.size() ? statement.getLast().text : table);
        } else if (skip("close")) {
            add(Kind.CLOSE_HANDLER, table);
        }
    }

    private void xa() {
        if (is(at, "start") || is(at, "begin")) {
            add(Kind.BEGIN_XA, "xa");
        } else if (is(at, "commit") || is(at, "rollback")) {
            add(Kind.END_XA, "xa");
        }
    }

    private void flush() {
        if (has("lock") || has("export")) {
            add(Kind.LOCK, "tables");
        } else if (has("status")) {
            add(Kind.FLUSH_STATUS, "");
        }
    }

    private void assignments(final Kind kind) {
        boolean isGlobal = false; // holds for the assignments behind it, too
        do {
            final boolean isPrefixed = token(at).type == SqlTokens.SYSTEM;
            at += isPrefixed ? 1 : 0;
            final boolean saysGlobal = skip("global") || skip("persist") || skip("persist_only");
            final boolean hasScope = saysGlobal || skip("session") || skip("local");
            isGlobal = hasScope && !isPrefixed ? saysGlobal : isGlobal;
            skip(".");
            if (!(isPrefixed ? saysGlobal : isGlobal) && (token(at).type == SqlTokens.WORD || token(at).type == SqlTokens.NAME)) {
                final String name = folded();
                if (isPrefixed || hasScope || kind != Kind.ASSIGN || !declared.contains(name)) {
                    assignment(kind, name);
                }
            }
            for (int depth = 0; at < statement.size() && (depth > 0 || !is(at, ",") && !is(at, "for")); at++) {
                depth += is(at, "(") ? 1 : is(at, ")") ? -1 : 0;
            }
        } while (skip(","));
        skip("for");
    }

    private void assignment(final Kind kind, final String name) {
        switch (name) {
            case "names", "charset", "character", "char" -> {
                List.of("character_set_client", "character_set_results", "collation_connection").forEach(one -> add(kind, one));
                if (is(at + 1, "collate") && !is(at + 2, "default")) {
                    at += 2;
                    add(Kind.COLLATE, folded());
                } else if ("names".equals(name)) {
                    add(Kind.COLLATE, "");
                }
            }
            case "authorization" -> add(Kind.AUTHORIZE, "");
            case "resource" -> add(Kind.SET_RESOURCE_GROUP, "");
            case "transaction" -> List.of("isolation", "read_only").forEach(one -> add(kind, (isMysql ? "transaction_" : "tx_") + one));
            default -> {
                if (!"password".equals(name) && (is(at, "=") || token(at).type == SqlTokens.ASSIGN)) {
                    at++;
                    add(kind, name);
                    if (kind == Kind.ASSIGN && "timestamp".equals(name)) {
                        clock();
                    }
                }
            }
        }
    }

    private void clock() {
        final boolean isDefault = skip("default");
        boolean isZero = true;
        for (; token(at).type == SqlTokens.NUMBER || is(at, "."); at++) {
            isZero &= token(at).text.chars().allMatch(character -> character == '0' || character == '.');
        }
        if (at == statement.size() || is(at, ",")) {
            add(isDefault || isZero ? Kind.START_CLOCK : Kind.STOP_CLOCK, "");
        }
    }

    private void functions() {
        // With rows or conditions, a function runs any number of times.
        final boolean runsOnce = (is(0, "select") || is(0, "do") || is(0, "set")) && !has("from") && !has("where") && !has("limit");
        int depth = 0;
        for (int index = 0; index < statement.size(); index++) {
            at = index;
            final boolean runs = runsOnce && depth == 0 && (index == 1 || is(index - 1, ",") || is(index - 1, "=") && index == 3);
            if (skip("get_lock", "(")) {
                add(Kind.GET_LOCK, runsOnce ? lockName() : SqlEffect.UNKNOWN);
            } else if (runs && skip("release_lock", "(")) {
                add(Kind.RELEASE_LOCK, lockName());
            } else if (runs && skip("release_all_locks", "(")) {
                add(Kind.RELEASE_ALL_LOCKS, "");
            }
            depth += is(index, "(") ? 1 : is(index, ")") ? -1 : 0;
        }
    }

    private String lockName() {
        if (!is(at + 1, ",") && !is(at + 1, ")")) {
            return SqlEffect.UNKNOWN;
        }
        if (is(at, "?") && count("?", at) == 0) {
            return firstParameter.get();
        }
        return token(at).type == SqlTokens.STRING || token(at).type == SqlTokens.NUMBER ? token(at).text : SqlEffect.UNKNOWN;
    }
}
