// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.wsrep.ClusterMember;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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

    private static final int ACCOUNTS_MAX = 10_000;

    private final SystemQueries queries;
    /** By the digest of the definition. A hash keeps its time, so one query serves all logins to an account at a server. */
    private final Map<String, String> datedDigests = new ConcurrentHashMap<>();

    public SaltedPasswords(final SystemQueries queries) {
        this.queries = queries;
    }

    /** Makes {@code credentials} remember {@code password}, a clause of the {@code definition} that the server of {@code member} has. */
    public void keepPassword(final Credentials credentials, final AccountDefinition definition, final String password,
        final ClusterMember member, final EventLoop loop, final Runnable kept) {
        credentials.keepPassword(password);
        findDatedDigest(credentials, definition, member, loop, dated -> {
            credentials.keepDatedDigest(dated);
            kept.run();
        });
    }

    /** {@code found} gets null if the password has no salt, or if the server does not tell when it was set. */
    void findDatedDigest(final Credentials credentials, final AccountDefinition definition, final ClusterMember member,
        final EventLoop loop, final Consumer<@Nullable String> found) {
        find(credentials, definition, member, loop, true, found);
    }

    private void find(final Credentials credentials, final AccountDefinition definition, final ClusterMember member, final EventLoop loop,
        final boolean mayWait, final Consumer<@Nullable String> found) {
        if (definition.saltedKeys().isEmpty()) {
            found.accept(null);
            return;
        }
        final String name = Credentials.digest(definition.name() + definition.passwords());
        final String known = datedDigests.get(name);
        if (known != null) {
            found.accept(known);
            return;
        }
        queries.ask(member, QUERY.formatted(credentials.userLiteral()), -1, loop, answer -> {
            final List<@Nullable String> row = rowOf(definition.saltedKeys(), answer.rows());
            final String setAt = row == null ? null : row.get(1);
            if (row == null || setAt == null || !mayWait && setAt.equals(row.get(2))) {
                found.accept(null);
            } else if (setAt.equals(row.get(2))) {
                // Until this second is over, another password could be set with the same time.
                final Future<?> _ = loop.schedule(() -> find(credentials, definition, member, loop, false, found), 1, TimeUnit.SECONDS);
            } else {
                final String dated = Credentials.digest(definition.withoutSalts() + " SET AT " + setAt);
                if (datedDigests.size() >= ACCOUNTS_MAX) {
                    datedDigests.clear();
                }
                datedDigests.put(name, dated);
                found.accept(dated);
            }
        });
    }

    /** The row that stores the hashes with these {@code keys}. Null: the password has changed meanwhile, or several accounts share it. */
    private static @Nullable List<@Nullable String> rowOf(final List<String> keys, final @Nullable List<List<@Nullable String>> rows) {
        if (rows == null) {
            return null;
        }
        final List<List<@Nullable String>> storing = rows.stream()
            .filter(row -> keys.stream().allMatch(String.valueOf(row.getFirst()).replace("\\/", "/")::contains)).toList();
        return storing.size() == 1 ? storing.getFirst() : null;
    }
}
