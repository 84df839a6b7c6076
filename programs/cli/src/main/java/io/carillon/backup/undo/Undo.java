// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.backup.changes.ChangeCursor;
import io.carillon.backup.changes.RowCounts;
import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.log.NodeLog;
import io.carillon.backup.undo.UndoRefusal.Reason;
import io.carillon.backup.undo.UndoReport.Outcome;
import io.carillon.binlog.RowChange;
import io.carillon.check.rows.TableName;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The course of one undo. The log is checked twice: before the reversal, and again while the reversal holds its locks. A write set that
 * the node certifies after the second check, and that touches those rows, aborts the reversal as it would any transaction.
 */
public final class Undo {
    private static final int DEADLOCK = 1213;

    private final NodeLog log;
    private final FeedSupply supply;
    private final Server server;
    private final MemoryBudget memory = new MemoryBudget();
    private final Mistakes mistakes;
    private final Map<TableName, RowCounts> counts = new LinkedHashMap<>();
    private Set<TableName> cascaded = Set.of();
    private List<UndoReport.ChangedRow> changedRows = List.of();
    private long changedRowCount;

    /** {@code supply} ends with the log, and {@code server} is that of the log's node. */
    public Undo(final NodeLog log, final FeedSupply supply, final Server server) {
        this.log = log;
        this.supply = supply;
        this.server = server;
        mistakes = new Mistakes(supply, memory);
    }

    /** Closes the server's session, which rolls back what is not committed. */
    public UndoReport run(final NavigableSet<Long> seqnos, final boolean skipsChanged, final boolean commits) {
        try {
            final OptionalLong checked = prepare(seqnos, skipsChanged, commits);
            return checked.isPresent() ? commit(checked.getAsLong()) : report(Outcome.PLANNED, 0, "");
        } catch (final UndoRefusal refusal) {
            return refused(refusal.reason(), refusal);
        } catch (final FeedGapException gap) {
            return refused(Reason.GAP, gap);
        } catch (final StepFailure failure) {
            return failed(failure);
        } catch (final IOException failure) {
            return UndoReport.failed(String.valueOf(failure.getMessage()));
        } finally {
            server.disconnect();
        }
    }

    /** Does all but the commit. If the reversal is applied, the result is the seqno up to which the log was checked under its locks. */
    private OptionalLong prepare(final NavigableSet<Long> seqnos, final boolean skipsChanged, final boolean applies)
        throws IOException, StepFailure, UndoRefusal {
        final ReversalSession session = new ReversalSession(server);
        server.catchUp(); // the mistake may have been made on another node a moment ago
        for (final long seqno : seqnos) {
            mistakes.load(seqno, log.certifiedSeqno());
        }
        session.requireSafeSettings();
        final long inCatalog = log.certifiedSeqno();
        server.catchUp();
        final UndoCatalog catalog = UndoCatalog.read(server, mistakes.tables());
        try (ChangeCursor cursor = new ChangeCursor(supply, seqnos.first())) {
            final UndoProof proof = new UndoProof(mistakes, catalog, cursor, memory);
            cascaded = proof.cascaded();
            proof.checkUpTo(log.certifiedSeqno());
            proof.checkUpTo(log.certifiedSeqno()); // what has come meanwhile is better read before rows are locked
            final List<RowChange> reversal = plan(proof, skipsChanged);
            session.requireRoomFor(reversal);
            if (!applies) {
                return OptionalLong.empty();
            }
            server.catchUp();
            session.apply(reversal, proof::checksForeignKeys);
            final long locked = log.certifiedSeqno();
            proof.checkUpTo(locked);
            if (findChangedRows(proof)) {
                throw new UndoRefusal(Reason.CHANGED_ROWS, "rows have changed while the undo ran. Run it again for a new plan");
            }
            if (proof.lastStatement() > inCatalog) {
                requireUnchanged(catalog);
            }
            session.requireSafeSettings();
            return OptionalLong.of(locked);
        }
    }

    private List<RowChange> plan(final UndoProof proof, final boolean skipsChanged) throws UndoRefusal {
        final boolean hasChangedRows = findChangedRows(proof);
        for (final UndoLedger ledger : proof.ledgers()) {
            ledger.skipChanged();
        }
        final List<RowChange> reversal = proof.reversal();
        if (reversal.isEmpty()) {
            throw new UndoRefusal(Reason.CHANGED_ROWS, "all rows have changed since, or the transaction is undone already");
        }
        if (hasChangedRows && !skipsChanged) {
            throw new UndoRefusal(Reason.CHANGED_ROWS, "rows have changed since. Name their seqnos too, or leave these rows as they are "
                + "with --skip-changed");
        }
        reversal.forEach(change -> RowCounts.add(counts, change, 1));
        return reversal;
    }

    private boolean findChangedRows(final UndoProof proof) {
        final long count = proof.ledgers().stream().mapToLong(UndoLedger::countChanged).sum();
        if (count > 0) {
            changedRowCount = count;
            changedRows = proof.ledgers().stream().flatMap(UndoLedger::changedRows).limit(UndoReport.LISTED_ROWS_MAX).toList();
        }
        return count > 0;
    }

    /** DDL on any table may have added a foreign key. A server does not catch up within a transaction, so this takes another session. */
    private void requireUnchanged(final UndoCatalog catalog) throws StepFailure, UndoRefusal {
        final Server second = server.anotherSession();
        try {
            second.run("SET SESSION lock_wait_timeout = 10");
            second.catchUp();
            if (!UndoCatalog.read(second, mistakes.tables()).equals(catalog)) {
                throw new UndoRefusal(Reason.LATER_DDL, "a related table has changed while the undo ran. Run it again for a new plan");
            }
        } finally {
            second.disconnect();
        }
    }

    private UndoReport commit(final long checked) {
        String doubt = "";
        try {
            server.run("COMMIT");
        } catch (final StepFailure failure) {
            if (failure.errorCode() == DEADLOCK) {
                return failed(failure);
            }
            doubt = "COMMIT has ended with " + failure.reason();
        }
        try {
            final long seqno = findReversal(checked);
            return seqno > 0 ? report(Outcome.UNDONE, seqno, "")
                : report(Outcome.UNKNOWN, 0, (doubt.isEmpty() ? "the server has committed" : doubt)
                    + ", and the log has no reversal so far");
        } catch (final IOException unreadable) {
            final String why = "the log cannot be read: " + unreadable.getMessage();
            return doubt.isEmpty() ? report(Outcome.UNDONE, 0, why) : report(Outcome.UNKNOWN, 0, doubt + ", and " + why);
        }
    }

    /** The seqno that this session has committed, or 0. */
    private long findReversal(final long after) throws IOException {
        final long last = log.certifiedSeqno();
        try (ChangeCursor cursor = new ChangeCursor(log, after)) {
            for (FeedRecord record = cursor.next(last); record != null; record = cursor.next(last)) {
                if (record instanceof final FeedRecord.WriteSet writeSet && writeSet.commits() && writeSet.seqno() > after
                    && writeSet.connection() == server.sessionId() && writeSet.origin().toString().equals(server.identity())) {
                    return writeSet.seqno();
                }
            }
        }
        return 0;
    }

    private UndoReport report(final Outcome outcome, final long undoSeqno, final String message) {
        return new UndoReport(outcome, List.copyOf(counts.values()), changedRowCount, changedRows, undoSeqno, "", message, List.of());
    }

    private UndoReport refused(final Reason reason, final Exception why) {
        final Set<TableName> own = mistakes.tables().isEmpty() || reason == Reason.TOO_LARGE ? mistakes.named() : mistakes.tables();
        return new UndoReport(Outcome.REFUSED, List.of(), changedRowCount, changedRows, 0, reason.name().toLowerCase(Locale.ROOT),
            String.valueOf(why.getMessage()), Stream.concat(own.stream(), cascaded.stream()).distinct().toList());
    }

    private static UndoReport failed(final StepFailure failure) {
        return UndoReport.failed(failure.errorCode() == DEADLOCK
            ? "the reversal has lost a conflict with another transaction. Run the undo again" : String.valueOf(failure.getMessage()));
    }
}
