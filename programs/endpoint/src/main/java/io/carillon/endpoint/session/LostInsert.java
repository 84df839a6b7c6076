// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.keys.KeyColumn;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlInsert;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.endpoint.sql.SqlNames;
import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.sql.SqlTraits;
import io.carillon.wsrep.TableChanges;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An insert of one row that the cluster has committed, and whose server has not answered. Such a statement has one possible count, and its
 * write set shows its key. So the client can get its OK.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class LostInsert {
    /** A statement with another trait may have left something in the session. */
    private static final long PLAIN = SqlTraits.INSERTS | SqlTraits.TIMES | SqlTraits.NO_REPLAY;

    private final ClientSession session;
    private final long seqno;
    private final SqlText text;
    private final SqlName table;

    private LostInsert(final ClientSession session, final long seqno, final SqlText text, final SqlName table) {
        this.session = session;
        this.seqno = seqno;
        this.text = text;
        this.table = table;
    }

    /** Null where {@code command} is not committed, or is another kind of statement. */
    static @Nullable LostInsert of(final ClientSession session, final Command command) {
        final boolean isPlain = command.committedAs >= 0 && command.has(SqlTraits.INSERTS) && (command.traits & ~PLAIN) == 0
            && !command.makesSeveralRows() && !command.has(SqlFacts.RETURNING | SqlFacts.SETS_LAST_INSERT_ID);
        final SqlText text = isPlain ? session.sender().sqlText(command) : null;
        if (text == null || new SqlInsert(text.bytes(), text.serverStatus(), text.charset()).toleratesDuplicates()) {
            return null;
        }
        final List<SqlName> written = SqlNames.of(text).stream().filter(name -> name.access() == SqlName.Access.WRITTEN).toList();
        return written.size() == 1 && KeyColumn.canAsk(written.getFirst()) ? new LostInsert(session, command.committedAs, text,
            written.getFirst()) : null;
    }

    /** Gives {@code told} the key of the answer, or nothing where that is in doubt. {@code server} has applied the insert. */
    void findKey(final ServerConnection server, final Consumer<OptionalLong> told) {
        if (session.sender().catalog().effects(text, false) != 0) {
            told.accept(OptionalLong.empty());
            return;
        }
        session.sessions().queries().rows(server.member, KeyColumn.query(table), session.seen(), session.loop(), (columns, certified) ->
            changes(seqno - 1, seqno).thenAcceptBothAsync(changes(seqno, Math.max(seqno, certified)), (own, later) -> {
                final TableChanges.Table rows = own == null ? null : own.tables().get(key());
                final boolean hasSameColumns = later != null && certified >= seqno && !mayHaveDdl(later);
                told.accept(columns == null || rows == null || !hasSameColumns ? OptionalLong.empty()
                    : KeyColumn.keyOf(rows, seqno, columns));
            }, session.loop()));
    }

    private String key() {
        return TableChanges.key(table.schema(), table.name());
    }

    private boolean mayHaveDdl(final TableChanges changes) {
        final TableChanges.Table its = changes.tables().get(key());
        return its != null && its.unlisted.overlaps(seqno, Long.MAX_VALUE);
    }

    /** The result is null where no sidecar can tell. */
    private CompletableFuture<@Nullable TableChanges> changes(final long after, final long until) {
        final ClusterSource cluster = session.sessions().cluster();
        final UUID history = cluster.view().history();
        return cluster.changes(history, after, until).thenApply(changes -> changes.covers(after, until) ? changes : null);
    }
}
