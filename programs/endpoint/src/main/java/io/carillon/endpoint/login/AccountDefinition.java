// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.endpoint.state.Texts;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What matters to a later login in MariaDB's {@code SHOW CREATE USER}. The server itself applies all the rest, such as limits and locks.
 *
 * @param name user and host, written alike in every SQL mode.
 * @param passwords the clauses of the plugins for which the endpoint can vouch, such as {@code ed25519 USING '...'}, in their order.
 */
public record AccountDefinition(String name, List<String> passwords) {
    private static final String PART = "(`(?:[^`]|``)*+`|\"(?:[^\"]|\"\")*+\"|[^@ ]*+)";
    private static final Pattern NAME = Pattern.compile("CREATE USER " + PART + '@' + PART);
    /** Both kinds of salted hash end in a key of 43 characters. The salt of {@code caching_sha2_password} may hold quotes. */
    private static final Pattern PASSWORD = Pattern.compile("(?s) (?:VIA|OR) (ed25519(?: USING '[^']*')?"
        + "|(?:parsec|caching_sha2_password)(?: USING '.{1,40}?[A-Za-z0-9+/.]{43}')?)(?! USING)");
    private static final int KEY_LENGTH = 43;

    /** A server without accounts has the empty {@code text}. */
    public static AccountDefinition read(final String text) {
        final Matcher name = NAME.matcher(text);
        if (!name.lookingAt()) {
            return new AccountDefinition(text, List.of());
        }
        return new AccountDefinition(quoted(name.group(1)) + '@' + quoted(name.group(2)),
            PASSWORD.matcher(text).region(name.end(), text.length()).results().map(found -> found.group(1)).toList());
    }

    private static String quoted(final String part) {
        if (part.startsWith("`")) {
            return part;
        }
        return Texts.name(part.startsWith("\"") ? part.substring(1, part.length() - 1).replace("\"\"", "\"") : part);
    }

    /** The clause that has let in the client of {@code exchange}: the server asks once for each clause until one fits. Null: none has. */
    public @Nullable String passwordOf(final PasswordExchange exchange) {
        final String plugin = exchange.plugin().replace("client_", "");
        return passwords.stream().filter(clause -> plugin(clause).equals(plugin)).skip(exchange.failedAttempts()).findFirst().orElse(null);
    }

    /** The ends of the hashes that have a salt. */
    List<String> saltedKeys() {
        return passwords.stream().filter(AccountDefinition::hasSalt)
            .map(clause -> clause.substring(clause.length() - 1 - KEY_LENGTH, clause.length() - 1)).toList();
    }

    /** The same on all nodes, although each draws its own salts. */
    String withoutSalts() {
        return name + passwords.stream().map(clause -> hasSalt(clause) ? plugin(clause) : clause).toList();
    }

    private static boolean hasSalt(final String clause) {
        return clause.endsWith("'") && !"ed25519".equals(plugin(clause));
    }

    private static String plugin(final String clause) {
        return clause.split(" ", 2)[0];
    }
}
