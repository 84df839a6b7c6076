// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.binlog.ChangeEvent;
import io.carillon.binlog.RowChange;
import io.carillon.binlog.RowEvents.UnreadableException;
import io.carillon.binlog.RowsEvent;
import io.carillon.binlog.WriteSetEvents;
import io.carillon.check.rows.TableName;
import io.carillon.wsrep.Member;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WriteSetFlags;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Reads what {@code carillon log} says of one write set. */
final class WriteSetSummary {
    private static final int STATEMENTS_MAX = 5;

    private final FeedRecord.WriteSet writeSet;
    private final Map<TableName, RowCounts> tables = new LinkedHashMap<>();
    private final List<String> statements = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final WriteSetAuthor author;
    private boolean isDdl;
    private boolean isUnread;

    WriteSetSummary(final FeedRecord.WriteSet writeSet, final WriteSetEvents events) throws IOException {
        this.writeSet = writeSet;
        try {
            for (ChangeEvent event = events.next(); event != null; event = events.next()) {
                add(event);
            }
        } catch (final UnreadableException unreadable) {
            noteUnread(String.valueOf(unreadable.getMessage()));
        }
        if (isDdl || isUnread) {
            NamedTables.of(writeSet).forEach(table -> tables.putIfAbsent(table, RowCounts.none(table)));
        }
        author = WriteSetAuthor.of(writeSet.annotation()).orElse(new WriteSetAuthor(events.timeMs(), "", ""));
    }

    /** 0 if the write set has no time. */
    long timeMs() {
        return author.timeMs();
    }

    /** Whether it is one of the write sets by which the servers only tell each other something. */
    boolean isEmpty() {
        return tables.isEmpty() && !isDdl && !isUnread && streamingNote().isEmpty();
    }

    Map<TableName, RowCounts> tables() {
        return tables;
    }

    LoggedChange entry(final View view) {
        final Set<TableName> named = NamedTables.of(writeSet);
        // MariaDB names the system database, without a table, for each statement on accounts.
        final boolean mayWriteSystemTable = named.isEmpty() || Stream.concat(named.stream(), tables.keySet().stream())
            .anyMatch(table -> table.database().equalsIgnoreCase(NamedTables.SYSTEM_DATABASE) && !table.name().isEmpty());
        final String node = view.members().stream().filter(member -> member.id().equals(writeSet.origin())).map(Member::name).findFirst()
            .orElse("");
        final String kind = isDdl ? "ddl" : has(WriteSetFlags.TRX_END) && !has(WriteSetFlags.ROLLBACK) ? "transaction" : "fragment";
        final String time = timeMs() == 0 ? "" : Instant.ofEpochSecond(TimeUnit.MILLISECONDS.toSeconds(timeMs())).toString();
        return new LoggedChange(writeSet.seqno(), kind, time, node, writeSet.connection(), author.account(), author.host(),
            tables.entrySet().stream().filter(each -> !each.getKey().name().isEmpty() && !each.getKey().database().isEmpty())
                .map(Map.Entry::getValue).toList(),
            statements.stream().map(text -> LoggedStatement.shown(text, mayWriteSystemTable)).toList(), String.join(" ", notes))
            .withNote(streamingNote());
    }

    private void add(final ChangeEvent event) throws UnreadableException {
        switch (event) {
            case RowsEvent rows -> {
                final List<RowChange> changes = rows.changes();
                if (!changes.isEmpty()) {
                    RowCounts.add(tables, changes.getFirst(), changes.size());
                }
            }
            case ChangeEvent.Remark(String text) -> addText(text);
            case ChangeEvent.Statement(String text) -> {
                if (LoggedStatement.isPartialRollback(text)) {
                    notes.add("Some of these rows were rolled back to a savepoint.");
                } else if (!LoggedStatement.isFraming(text)) {
                    isDdl = true;
                    addText(text);
                }
            }
            case ChangeEvent.Unknown(int type) -> noteUnread("an event of type " + type);
        }
    }

    private void addText(final String text) {
        if (statements.size() < STATEMENTS_MAX) {
            statements.add(text);
        } else {
            notes.add("The transaction has further statements.");
        }
    }

    private void noteUnread(final String what) {
        isUnread = true;
        notes.add("The counts may be incomplete, since the write set has " + what + ".");
    }

    private String streamingNote() {
        if (has(WriteSetFlags.ISOLATION) || has(WriteSetFlags.TRX_START | WriteSetFlags.TRX_END)) {
            return "";
        }
        return (has(WriteSetFlags.ROLLBACK) ? "This rolls back" : has(WriteSetFlags.TRX_END) ? "This commits" : "This is a fragment of")
            + " the streaming transaction " + writeSet.transaction() + ".";
    }

    private boolean has(final int flags) {
        return (writeSet.flags() & flags) == flags;
    }
}
