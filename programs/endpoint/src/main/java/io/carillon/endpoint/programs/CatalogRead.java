// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.command.OwnCommands;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.endpoint.login.ServerLogin;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.wsrep.ClusterMember;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One visit to a server under the endpoint's own account: reads the counters of DDL, and scans the programs only if those have changed.
 *
 * <p><b>Threading:</b> one event loop; the texts of the programs are parsed on another thread.
 */
final class CatalogRead extends OwnCommands {
    private static final int PATIENCE_S = 120;
    private static final int SCANS_MAX = 3;

    private final EventLoop loop;
    private final long afterSeqno;
    private final @Nullable ServerScan before;
    private final ProgramCatalog latest;
    private final BiConsumer<@Nullable ServerScan, String> outcome;
    private final Deque<String> queries = new ArrayDeque<>();
    private final Map<UUID, OriginalText> originals = new HashMap<>();
    private final List<List<@Nullable String>> programs = new ArrayList<>();
    private @Nullable ScheduledFuture<?> patience;
    private int scans;

    /** {@code before}: the previous scan of the same server. {@code outcome} gets the new one, or null and the reason. */
    CatalogRead(final EventLoop loop, final long afterSeqno, final @Nullable ServerScan before, final ProgramCatalog latest,
        final BiConsumer<@Nullable ServerScan, String> outcome) {
        this.loop = loop;
        this.afterSeqno = afterSeqno;
        this.before = before;
        this.latest = latest;
        this.outcome = outcome;
    }

    void begin(final ServerLinks links, final ClusterMember member, final String user) {
        ServerLogin.beginSystem(links, member, loop, user, (server, why) -> {
            if (server == null) {
                outcome.accept(null, user + " cannot log in there: " + why);
                return;
            }
            patience = loop.schedule(() -> server.end("no answer within " + PATIENCE_S + " seconds"), PATIENCE_S, TimeUnit.SECONDS);
            server.readyForOwnQueries(ServerLogin.systemCapabilities(), this);
            server.await(afterSeqno);
            ask(server, CatalogQueries.COUNTERS, rows -> compare(server, ServerScan.counters(rows)));
        });
    }

    private void compare(final ServerConnection server, final Map<String, Long> counters) {
        if (before != null && before.holdsFor(counters)) {
            leave(server);
            outcome.accept(before.confirmed(), "");
        } else {
            scans++;
            programs.clear();
            originals.clear();
            queries.addAll(CatalogQueries.scan(server.kind));
            ask(server, CatalogQueries.runningDdl(server.kind),
                rows -> scan(server, counters, Long.parseLong(String.valueOf(rows.getFirst().getFirst()))));
        }
    }

    private void scan(final ServerConnection server, final Map<String, Long> counters, final long running) {
        final String query = queries.poll();
        if (query == null && server.kind == ServerKind.MYSQL) {
            readOriginals(server, counters, running);
            return;
        }
        if (query == null) {
            parse(server, counters, running);
            return;
        }
        server.rows(query, rows -> {
            if (rows != null) {
                programs.addAll(rows);
            } else if (!queries.addAll(CatalogQueries.inParts(query))) { // the result may have been too long
                refused(server, query);
                return;
            }
            scan(server, counters, running);
        });
    }

    /** A program that is created meanwhile could lend its text to the one that it replaces, so the scan is repeated then. */
    private void readOriginals(final ServerConnection server, final Map<String, Long> counters, final long running) {
        final Set<UUID> known = ServerScan.byDigest(latest).keySet();
        for (final List<@Nullable String> row : programs) {
            final String query = OriginalText.query(row);
            if (query != null && !known.contains(CatalogQueries.digest(row))) {
                server.rows(query, shown -> originals.put(CatalogQueries.digest(row), CatalogQueries.original(row, shown)));
            }
        }
        ask(server, CatalogQueries.COUNTERS, rows -> {
            final Map<String, Long> now = ServerScan.counters(rows);
            if (originals.isEmpty() || !ServerScan.hasCreated(counters, now)) {
                parse(server, counters, running);
            } else if (scans < SCANS_MAX) {
                compare(server, now);
            } else {
                leave(server);
                outcome.accept(null, "programs were created during each of " + SCANS_MAX + " scans");
            }
        });
    }

    private void parse(final ServerConnection server, final Map<String, Long> counters, final long running) {
        leave(server);
        final CompletableFuture<?> _ = CompletableFuture
            .supplyAsync(() -> ServerScan.of(counters, running, programs, originals, before, latest))
            .whenComplete((scan, failure) -> outcome.accept(scan, failure == null ? "" : failure.toString()));
    }

    private void ask(final ServerConnection server, final String query, final Consumer<List<List<@Nullable String>>> answered) {
        server.rows(query, rows -> {
            if (server.link().isBehind()) {
                leave(server);
                outcome.accept(null, "it has not applied write set " + afterSeqno + " in time");
            } else if (rows == null) {
                refused(server, query);
            } else {
                answered.accept(rows);
            }
        });
    }

    private void refused(final ServerConnection server, final String query) {
        leave(server);
        outcome.accept(null, "it refuses this query, or the result is too long: " + query);
    }

    private void leave(final ServerConnection server) {
        stopWaiting();
        server.leave();
    }

    private void stopWaiting() {
        if (patience != null) {
            patience.cancel(false);
        }
    }

    @Override
    public void lost(final ServerConnection server, final String why) {
        stopWaiting();
        outcome.accept(null, why);
    }
}
