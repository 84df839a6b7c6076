// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.feed.RecordReader;
import io.carillon.backup.place.UnreadableObjectException;
import io.carillon.check.rows.TableName;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the newest entries that a filter lets through. */
public final class LogSearch {
    /** The record of a failure follows its DDL by the seqnos that were ordered while that DDL ran. */
    private static final long FAILURE_DISTANCE_MAX = 1_000_000;

    /**
     * The entries, oldest first, and the seqnos among which they are all that match.
     *
     * @param problem why the search could not go further back, or empty. A store that is away must not hide what the log has.
     */
    public record Found(long firstSeqno, long lastSeqno, List<LoggedChange> entries, String problem) {
    }

    private final FeedSupply supply;
    private final ChangeFilter filter;
    private final Map<Long, Integer> ddlErrors = new HashMap<>();
    /** Why the search for failures of DDL could not go on after these seqnos. */
    private final TreeMap<Long, String> losses = new TreeMap<>();
    private long newestMsOfWindow;

    public LogSearch(final FeedSupply supply, final ChangeFilter filter) {
        this.supply = supply;
        this.filter = filter;
    }

    public Found newest(final int limit, final long lastSeqno) throws IOException {
        final List<LoggedChange> entries = new ArrayList<>();
        long first = lastSeqno + 1;
        String problem = "";
        try {
            for (SeqnoWindow window = SeqnoWindow.after(lastSeqno).earlier(supply); window != null; window = window.earlier(supply)) {
                entries.addAll(0, read(window, limit - entries.size()));
                first = entries.size() == limit ? entries.getFirst().seqno() : window.first();
                // The times come from the clocks of several nodes, so a single old one does not end the search.
                if (entries.size() == limit || (newestMsOfWindow > 0 && newestMsOfWindow < filter.sinceMs())) {
                    break;
                }
            }
        } catch (final IOException unreadable) {
            if (first > lastSeqno) {
                throw unreadable;
            }
            problem = String.valueOf(unreadable.getMessage());
        }
        return new Found(first, lastSeqno, entries.stream().map(this::withFailure).toList(), problem);
    }

    public Found at(final Collection<Long> seqnos, final long lastSeqno) throws IOException {
        final TreeSet<Long> sorted = new TreeSet<>(seqnos);
        if (sorted.last() > lastSeqno) {
            throw new IOException("there is no seqno " + sorted.last() + ": the last one is " + lastSeqno);
        }
        final List<LoggedChange> entries = new ArrayList<>();
        for (final long seqno : sorted) {
            entries.addAll(read(new SeqnoWindow(seqno, seqno), Integer.MAX_VALUE));
        }
        long searched = 0;
        for (final LoggedChange entry : entries) {
            if (entry.kind().equals("ddl") && searched < lastSeqno) {
                searched = findFailures(Math.max(searched, entry.seqno()), Math.min(lastSeqno, entry.seqno() + FAILURE_DISTANCE_MAX));
            }
        }
        return new Found(sorted.first(), sorted.last(), entries.stream().map(this::withFailure).toList(), "");
    }

    /** Returns the last seqno that it has read. */
    private long findFailures(final long first, final long last) throws IOException {
        long reached = first;
        try (RecordReader reader = supply.read(first)) {
            for (FeedRecord record = reader.next(); record != null && record.seqno() <= last; record = reader.next()) {
                reached = record.seqno();
                if (record instanceof final FeedRecord.FailedDdl failed) {
                    ddlErrors.put(failed.failedSeqno(), failed.error());
                }
            }
            return reached;
        } catch (final FeedGapException | UnreadableObjectException laterRecordsAreGone) {
            losses.put(reached, String.valueOf(laterRecordsAreGone.getMessage()));
            return reached;
        }
    }

    private Deque<LoggedChange> read(final SeqnoWindow window, final int limit) throws IOException {
        final Deque<LoggedChange> newest = new ArrayDeque<>();
        newestMsOfWindow = 0;
        try (ChangeCursor cursor = new ChangeCursor(supply, window.first())) {
            for (FeedRecord record = cursor.next(window.last()); record != null; record = cursor.next(window.last())) {
                entryOf(record, cursor).ifPresent(newest::add);
                if (newest.size() > limit) {
                    newest.removeFirst();
                }
            }
        }
        return newest;
    }

    private Optional<LoggedChange> entryOf(final FeedRecord record, final ChangeCursor cursor) throws IOException {
        if (record instanceof final FeedRecord.WriteSet writeSet && writeSet.commits()) {
            final WriteSetSummary summary = new WriteSetSummary(writeSet, cursor.events(writeSet));
            newestMsOfWindow = Math.max(newestMsOfWindow, summary.timeMs());
            if (!summary.isEmpty() && filter.matches(summary.timeMs() == 0 ? newestMsOfWindow : summary.timeMs(), summary.tables())) {
                return Optional.of(summary.entry(cursor.view()));
            }
        } else if (record instanceof final FeedRecord.Altered altered) {
            final Map<TableName, RowCounts> tables =
                NamedTables.of(altered).stream().collect(Collectors.toMap(Function.identity(), RowCounts::none));
            if (filter.matches(newestMsOfWindow, tables)) {
                return Optional.of(new LoggedChange(altered.seqno(), "alter", "", "", 0, "", "", List.copyOf(tables.values()),
                    List.of(LoggedStatement.shown(altered.statement(), false)), "carillon alter has run this node after node."));
            }
        } else if (record instanceof final FeedRecord.FailedDdl failed) {
            ddlErrors.put(failed.failedSeqno(), failed.error());
        } else if (record instanceof final FeedRecord.Mark mark) {
            newestMsOfWindow = Math.max(newestMsOfWindow, mark.clockMs());
        }
        return Optional.empty();
    }

    private LoggedChange withFailure(final LoggedChange entry) {
        if (!entry.kind().equals("ddl")) {
            return entry;
        }
        final Integer error = ddlErrors.get(entry.seqno());
        if (error != null) {
            return entry.withNote("The statement has failed with error " + error + ".");
        }
        final Map.Entry<Long, String> loss = losses.ceilingEntry(entry.seqno());
        return loss == null || loss.getKey() >= entry.seqno() + FAILURE_DISTANCE_MAX ? entry
            : entry.withNote("It is unknown whether the statement has succeeded: " + loss.getValue());
    }
}
