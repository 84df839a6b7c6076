// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import io.carillon.binlog.RowEvents;
import io.carillon.certification.conflict.CommittedWriteSet;
import io.carillon.wsrep.TableChanges;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sums committed write sets up to {@link TableChanges}. It takes the latest first, so its bounds cost the precision of the oldest.
 *
 * <p><b>Threading:</b> the feed's thread.
 */
final class ChangeCollector implements RowEvents.Rows {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeCollector.class);

    /** These bounds keep an answer below a few megabytes. */
    static final int VALUES_MAX = 1 << 16;
    static final int VALUES_OF_A_COLUMN_MAX = 1 << 13;
    private static final int COLUMNS_MAX = 1 << 15;
    private static final int TABLES_MAX = 1 << 13;

    private final Map<String, TableChanges.Table> tables = new HashMap<>();
    private int values;
    private int columns;

    // Of the write set that is being read:
    private long seqno;
    private final Set<TableChanges.Table> withRows = new HashSet<>();
    /** The columns that take the values of its present rows; null: these rows are not listed. */
    private @Nullable List<TableChanges.Column> listing;

    /** False: nothing can be told of this write set, so the answer must begin above it. */
    boolean add(final CommittedWriteSet writeSet) {
        final List<CommittedWriteSet.Name> names = writeSet.tables();
        if (names == null || tables.size() + names.size() + writeSet.suspects().size() > TABLES_MAX) {
            return false;
        }
        seqno = writeSet.seqno();
        withRows.clear();
        if (!readRows(writeSet.events())) {
            withRows.forEach(this::unlisted);
            writeSet.suspects().forEach(name -> unlisted(changed(name.schema(), name.table())));
        }
        for (final CommittedWriteSet.Name name : names) {
            final TableChanges.Table table = changed(name.schema(), name.table());
            if (!withRows.contains(table)) {
                unlisted(table); // the cascade of a foreign key leaves keys, but no row events
            }
        }
        return true;
    }

    private boolean readRows(final byte @Nullable [] events) {
        if (events == null) {
            return false;
        }
        try {
            RowEvents.read(events, this);
            return true;
        } catch (final RowEvents.UnreadableException e) {
            LOG.debug("all rows of the tables of write set {} count as changed, because of {}", seqno, e.getMessage());
            return false;
        }
    }

    private TableChanges.Table changed(final String schema, final String name) {
        final TableChanges.Table table = tables.computeIfAbsent(TableChanges.key(schema, name), any -> new TableChanges.Table());
        table.changed = table.changed.with(seqno);
        return table;
    }

    private void unlisted(final TableChanges.Table table) {
        table.unlisted = table.unlisted.with(seqno);
    }

    @Override
    public void table(final String schema, final String name, final int[] widths) {
        final TableChanges.Table table = changed(schema, name);
        withRows.add(table);
        if (table.columns.isEmpty() && columns + widths.length <= COLUMNS_MAX) {
            columns += widths.length;
            Arrays.stream(widths).mapToObj(TableChanges.Column::new).forEach(table.columns::add);
        }
        final boolean hasSameColumns = Arrays.equals(widths, table.columns.stream().mapToInt(column -> column.width).toArray());
        listing = hasSameColumns ? table.columns : null;
        if (!hasSameColumns) {
            unlisted(table);
        }
    }

    @Override
    public void value(final int number, final long bits) {
        if (listing == null) {
            return;
        }
        final TableChanges.Column column = listing.get(number);
        final TableChanges.Seqnos known = column.values.get(bits);
        if (known != null) {
            column.values.put(bits, known.with(seqno));
        } else if (values < VALUES_MAX && column.values.size() < VALUES_OF_A_COLUMN_MAX) {
            values++;
            column.values.put(bits, new TableChanges.Seqnos(seqno, seqno));
        } else {
            absent(number);
        }
    }

    @Override
    public void absent(final int number) {
        if (listing != null) {
            final TableChanges.Column column = listing.get(number);
            column.unlisted = column.unlisted.with(seqno);
        }
    }

    /** All write sets above {@code after} and up to {@code until} were added. */
    TableChanges changes(final long after, final long until) {
        return new TableChanges(after, until, tables);
    }
}
