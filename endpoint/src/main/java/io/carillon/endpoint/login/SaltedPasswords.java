// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.wsrep.ClusterMember;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes an account whose password has a salt. Each MariaDB node draws its own salt for a password that a statement gives as text, so
 * the nodes store different hashes. They all store the time of that statement, and the <i>dated digest</i> of an account has that time in
 * place of the hash.
 *
 * <p><b>Threading:</b> the caller's event loop.
 */
public final class SaltedPasswords {
    public static final String QUERY =
        "SELECT Priv, JSON_VALUE(Priv, '$.password_last_changed'), UNIX_TIMESTAMP() FROM mysql.global_priv WHERE User IN ('', %s)";

    /** Both kinds of hash end in a key of 43 characters. The salt of {@code caching_sha2_password} may hold quotes. */
    private static final Pattern HASH =
        Pattern.compile("(?s)( (?:VIA|OR) (?:parsec|caching_sha2_password)) USING '.{1,40}?([A-Za-z0-9+/.]{43})'");
    private static final int ACCOUNTS_MAX = 10_000;

    private final SystemQueries queries;
    /** By the digest of the definition. A hash keeps its time, so one query serves all logins to an account at a server. */
    private final Map<String, byte[]> datedDigests = new ConcurrentHashMap<>();

    public SaltedPasswords(final SystemQueries queries) {
        this.queries = queries;
    }

    static boolean hasSalt(final String definition) {
        return HASH.matcher(definition).find();
    }

    /** Makes {@code credentials} remember the account, whose {@code definition} the server of {@code member} has shown after the login. */
    public void keepAccount(final Credentials credentials, final String definition, final ClusterMember member, final EventLoop loop,
        final Runnable kept) {
        credentials.keepAccount(definition);
        findDatedDigest(credentials, definition, member, loop, dated -> {
            credentials.keepDatedDigest(dated);
            kept.run();
        });
    }

    /** {@code found} gets null if the password has no salt, or if the server does not tell when it was set. */
    void findDatedDigest(final Credentials credentials, final String definition, final ClusterMember member, final EventLoop loop,
        final Consumer<byte @Nullable []> found) {
        find(credentials, definition, member, loop, true, found);
    }

    private void find(final Credentials credentials, final String definition, final ClusterMember member, final EventLoop loop,
        final boolean mayWait, final Consumer<byte @Nullable []> found) {
        if (!hasSalt(definition)) {
            found.accept(null);
            return;
        }
        final String name = HexFormat.of().formatHex(Credentials.digest(definition));
        final byte[] known = datedDigests.get(name);
        if (known != null) {
            found.accept(known);
            return;
        }
        queries.ask(member, QUERY.formatted(credentials.userLiteral()), -1, loop, answer -> {
            final List<@Nullable String> row = rowOf(definition, answer.rows());
            final String setAt = row == null ? null : row.get(1);
            if (row == null || setAt == null || !mayWait && setAt.equals(row.get(2))) {
                found.accept(null);
            } else if (setAt.equals(row.get(2))) {
                // Until this second is over, another password could be set with the same time.
                final Future<?> _ = loop.schedule(() -> find(credentials, definition, member, loop, false, found), 1, TimeUnit.SECONDS);
            } else {
                final byte[] dated = Credentials.digest(HASH.matcher(definition).replaceAll("$1") + " SET AT " + setAt);
                if (datedDigests.size() >= ACCOUNTS_MAX) {
                    datedDigests.clear();
                }
                datedDigests.put(name, dated);
                found.accept(dated);
            }
        });
    }

    /** The row that stores the hashes of {@code definition}. Null: the password has changed meanwhile, or several accounts share it. */
    private static @Nullable List<@Nullable String> rowOf(final String definition, final @Nullable List<List<@Nullable String>> rows) {
        if (rows == null) {
            return null;
        }
        final List<String> keys = HASH.matcher(definition).results().map(hash -> hash.group(2)).toList();
        final List<List<@Nullable String>> storing = rows.stream()
            .filter(row -> keys.stream().allMatch(String.valueOf(row.getFirst()).replace("\\/", "/")::contains)).toList();
        return storing.size() == 1 ? storing.getFirst() : null;
    }
}
