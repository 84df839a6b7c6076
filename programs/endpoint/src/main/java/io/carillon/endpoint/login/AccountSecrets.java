// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.wsrep.ClusterMember;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds what a login at another server needs, with the hash of the password that servers store. Hashes are kept, which lets nobody in: the
 * other server judges the login by the password that the account has then.
 *
 * <p><b>Threading:</b> the caller's event loop.
 */
public final class AccountSecrets {
    static final String CHANGED = "the account or its password has changed, or has no password of " + Credentials.NATIVE;

    private static final Logger LOG = LoggerFactory.getLogger(AccountSecrets.class);
    private static final Pattern HASH = Pattern.compile("\\*([0-9A-Fa-f]{40})");
    private static final int USERS_MAX = 10_000;

    private final SystemQueries queries;
    private final Map<String, List<byte[]>> byUser = new ConcurrentHashMap<>();

    public AccountSecrets(final SystemQueries queries) {
        this.queries = queries;
    }

    /** Asks {@code member}'s server where it must. {@code found} gets an empty text, or why it cannot be. */
    public void find(final Credentials credentials, final ClusterMember member, final EventLoop loop, final Consumer<String> found) {
        final String user = credentials.userLiteral();
        if (credentials.isKnown() || byUser.getOrDefault(user, List.of()).stream().anyMatch(credentials::accept)) {
            found.accept("");
            return;
        }
        queries.ask(member, "SELECT Priv FROM mysql.global_priv WHERE User = " + user, -1, loop, answer -> {
            final List<List<@Nullable String>> rows = answer.rows();
            if (rows == null) {
                found.accept("mysql.global_priv cannot be read: " + answer.trouble());
                return;
            }
            if (byUser.size() >= USERS_MAX) {
                byUser.clear();
            }
            final List<byte[]> hashes = hashes(rows);
            byUser.put(user, hashes);
            found.accept(hashes.stream().anyMatch(credentials::accept) ? "" : CHANGED);
        });
    }

    /** Tells whether nobody has tried to read that user's accounts, and a second login would need them; from any thread. */
    public boolean isNew(final Credentials credentials) {
        return !credentials.isKnown() && byUser.size() < USERS_MAX && !byUser.containsKey(credentials.userLiteral());
    }

    /** Tries it once, on the session's {@code loop}; from any thread. */
    public void readAhead(final Credentials credentials, final ClusterMember member, final EventLoop loop) {
        byUser.putIfAbsent(credentials.userLiteral(), List.of());
        loop.execute(() -> find(credentials, member, loop, trouble -> LOG.debug("an account was read ahead: {}", trouble)));
    }

    private static List<byte[]> hashes(final List<List<@Nullable String>> rows) {
        final List<byte[]> hashes = new ArrayList<>();
        for (final List<@Nullable String> row : rows) {
            final Matcher matcher = HASH.matcher(String.valueOf(row.getFirst()));
            while (matcher.find()) {
                hashes.add(HexFormat.of().parseHex(matcher.group(1)));
            }
        }
        return hashes;
    }
}
