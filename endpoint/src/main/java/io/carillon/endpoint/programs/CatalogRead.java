// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.command.OwnCommands;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.endpoint.login.ServerLogin;
import io.carillon.wsrep.ClusterMember;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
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

    private final EventLoop loop;
    private final long afterSeqno;
    private final @Nullable ServerScan before;
    private final ProgramCatalog latest;
    private final BiConsumer<@Nullable ServerScan, String> outcome;
    private final Deque<String> queries = new ArrayDeque<>(CatalogQueries.SCAN);
    private final List<List<@Nullable String>> programs = new ArrayList<>();
    private @Nullable ScheduledFuture<?> patience;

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
            server.ready(ServerLogin.systemCapabilities(), this);
            server.await(afterSeqno);
            ask(server, CatalogQueries.COUNTERS, rows -> compare(server, ServerScan.counters(rows)));
        });
    }

    private void compare(final ServerConnection server, final Map<String, Long> counters) {
        if (before != null && before.holdsFor(counters)) {
            leave(server);
            outcome.accept(before.confirmed(), "");
        } else {
            ask(server, CatalogQueries.RUNNING_DDL,
                rows -> scan(server, counters, Long.parseLong(String.valueOf(rows.getFirst().getFirst()))));
        }
    }

    private void scan(final ServerConnection server, final Map<String, Long> counters, final long running) {
        final String query = queries.poll();
        if (query == null) {
            leave(server);
            final CompletableFuture<?> _ = CompletableFuture.supplyAsync(() -> ServerScan.of(counters, running, programs, before, latest))
                .whenComplete((scan, failure) -> outcome.accept(scan, failure == null ? "" : failure.toString()));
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
