// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.snapshot;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.login.SystemQueries;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.sql.SqlLookups;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.TableChanges;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that a replay has replaced by a later one. A read shows the same in both if no write set in between has changed what it
 * reads. The sidecar is asked when the first read needs that, and its answer serves all later reads.
 *
 * <p><b>Threading:</b> the client's event loop, on which all futures complete.
 */
public final class ReplacedSnapshot {
    /** Whom to ask. */
    public record Sources(ClusterSource cluster, SystemQueries queries, ClusterMember server, EventLoop loop) {
    }

    private final Sources sources;
    private final UUID history;
    private final long after;
    private final long until;
    private final Map<SqlName, CompletableFuture<TableColumns>> columns = new HashMap<>();
    private @Nullable CompletableFuture<TableChanges> changes;

    /**
     * The former snapshot was fixed by a statement that was sent when {@code after} was certified, and the present one has nothing beyond
     * {@code until}. Both are seqnos of {@code history}, or -1 where they are not known.
     */
    public ReplacedSnapshot(final Sources sources, final UUID history, final long after, final long until) {
        this.sources = sources;
        this.history = history;
        this.after = after;
        this.until = until;
    }

    public long after() {
        return after;
    }

    public long until() {
        return until;
    }

    /** Tells whether it is known by now that no table has changed, so that no read needs a check. */
    public boolean isSame() {
        return after >= 0 && until >= 0 && until <= after || changes != null && changes.isDone() && isUnchanged(changes.resultNow());
    }

    private boolean isUnchanged(final TableChanges known) {
        return known.covers(after, until) && known.tables().values().stream().noneMatch(table -> table.changed.overlaps(after, until));
    }

    /** Completes when the sidecar has answered, or has failed to. */
    public CompletableFuture<TableChanges> changes() {
        if (changes == null) {
            changes = ask(after, until);
        }
        return changes;
    }

    private CompletableFuture<TableChanges> ask(final long from, final long to) {
        return sources.cluster.changes(history, from, to).thenApplyAsync(Function.identity(), sources.loop);
    }

    /** Why {@code reads} may show something else in the two snapshots, by their tables alone; null: they cannot. */
    public @Nullable String difference(final ConsistentReads reads, final TableChanges known) {
        if (reads.isEmpty() || isUnchanged(known)) {
            return null;
        }
        if (!known.covers(after, until)) {
            return "no sidecar tells what was committed since its snapshot";
        }
        return reads.mayReadAny() ? "it may read any table, and some have changed since its snapshot" : reads.tables().stream()
            .filter(table -> changed(table, known) != null).findFirst()
            .map(table -> "table " + TableChanges.key(table.schema(), table.name()) + " has changed since its snapshot").orElse(null);
    }

    private TableChanges.@Nullable Table changed(final SqlName table, final TableChanges known) {
        final TableChanges.Table its = known.tables().get(TableChanges.key(table.schema(), table.name()));
        return its != null && its.changed.overlaps(after, until) ? its : null;
    }

    /** Completes with true if the statement of {@code lookups}, which has {@code reads}, can depend on none of the changed rows. */
    public CompletableFuture<Boolean> missesChangedRows(final ConsistentReads reads, final SqlLookups lookups, final TableChanges known) {
        final List<SqlLookups.Table> changed = lookups.tables().stream().filter(table -> changed(table.name(), known) != null).toList();
        final Set<SqlName> joined = lookups.tables().stream().map(SqlLookups.Table::name).collect(Collectors.toSet());
        if (!reads.isDirect() || !known.covers(after, until) || changed.stream().anyMatch(table -> lookups.of(table).isEmpty())
            || reads.tables().stream().anyMatch(table -> changed(table, known) != null && !joined.contains(table))) {
            return CompletableFuture.completedFuture(false);
        }
        final CompletableFuture<?>[] needed = changed.stream().flatMap(table -> lookups.of(table).stream())
            .flatMap(lookup -> lookup.compared().stream()).map(column -> columns(column.table().name()))
            .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(needed).thenApply(all ->
            changed.stream().allMatch(table -> lookups.of(table).stream().anyMatch(lookup -> misses(lookup, known))));
    }

    private boolean misses(final SqlLookups.Lookup lookup, final TableChanges known) {
        final SqlName name = lookup.column().table().name();
        final TableChanges.Table table = changed(name, known);
        final TableChanges.Column column = table == null || table.unlisted.overlaps(after, until) ? null
            : columns(name).resultNow().changesOf(lookup.column().name(), table);
        return column != null && lookup.values().stream().noneMatch(value -> column.mayHave(value, after, until))
            && lookup.compared().stream().allMatch(one -> columns(one.table().name()).resultNow().integers().containsKey(one.name()));
    }

    private CompletableFuture<TableColumns> columns(final SqlName table) {
        return columns.computeIfAbsent(table, this::readColumns);
    }

    /** The server lists the columns of today. They are those of the row events only if no DDL has touched the table since. */
    private CompletableFuture<TableColumns> readColumns(final SqlName table) {
        final String query = TableColumns.query(table, ServerKind.of(sources.server.product()));
        if (query == null) {
            return CompletableFuture.completedFuture(TableColumns.UNKNOWN);
        }
        final CompletableFuture<TableColumns> read = new CompletableFuture<>();
        sources.queries.rows(sources.server, query, sources.loop, (rows, certified) -> ask(until, certified).thenAccept(since -> {
            final TableChanges.Table its = since.tables().get(TableChanges.key(table.schema(), table.name()));
            final boolean holds = since.covers(until, certified) && (its == null || !its.unlisted.overlaps(until, certified));
            read.complete(holds ? TableColumns.of(rows) : TableColumns.UNKNOWN);
        }));
        return read;
    }
}
