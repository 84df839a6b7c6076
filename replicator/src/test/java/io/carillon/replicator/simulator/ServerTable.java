// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** The data of a server, which outlives its processes: what its tables hold as of which seqno. */
final class ServerTable {
    private final ReferenceOrder order;
    private final Tables tables;
    private long[] versions = new long[ReferenceOrder.ROWS];
    private DdlRecord record;
    private UUID history;
    private long seqno = -1;
    /** Never lost again. */
    private long flushed = -1;
    private long digest;
    private boolean isInconsistent;
    /** Seqnos that the position has passed, although the applier has rolled them back. */
    private Set<Long> lacking = new TreeSet<>();

    /** A copy as a donor makes one. */
    record Snapshot(UUID history, long seqno, long digest, long[] versions, Set<Long> lacking) {
    }

    /** The file {@code carillon.ddl}: a statement that is open, and its table's {@link #definition} from before. */
    record DdlRecord(DdlStatement statement, long seqno, long definition) {
    }

    ServerTable(final ReferenceOrder order, final Tables tables) {
        this.order = order;
        this.tables = tables;
    }

    /** History that it is of, or null: it is empty. */
    UUID history() {
        return history;
    }

    void lack(final long rolledBack) {
        lacking.add(rolledBack);
    }

    Set<Long> lacking() {
        return lacking;
    }

    /** The server has failed, and must not serve this data again. */
    void markInconsistent() {
        isInconsistent = true;
    }

    boolean isInconsistent() {
        return isInconsistent;
    }

    /** Tells whether a server could serve this data, or give it to others. */
    boolean isUsable() {
        return history != null && !isInconsistent;
    }

    /** Last seqno committed, or -1. */
    long seqno() {
        return seqno;
    }

    /** Version of a row: the seqno that wrote it. */
    long version(final int row) {
        return versions[row];
    }

    /** Begins empty, before seqno 1 of {@code newHistory}. */
    void create(final UUID newHistory) {
        history = newHistory;
        seqno = 0;
        digest = 0;
        versions = new long[ReferenceOrder.ROWS];
    }

    /** The next seqno, as it was given to the server. Afterwards the table is what it is everywhere. */
    void commit(final long next, final boolean commits, final long call, final int[] rows) {
        Check.that(next == seqno + 1, "a server commits in order", next, seqno);
        seqno = next;
        if (!order.at(next).writes() || commits) {
            digest = ReferenceOrder.mix(digest, next);
        }
        if (order.at(next).writes() && commits) {
            digest = ReferenceOrder.mix(digest, call);
            for (final int row : rows) {
                Check.that(versions[row] == order.version(row, next - 1), "a row is applied to the table that it was written for", next,
                    versions[row]);
                versions[row] = next;
                digest = ReferenceOrder.mix(digest, row);
            }
        }
        compare();
    }

    /** The DDL statement {@code next} opens: the durable position is beyond it, and its effect is still missing. */
    void open(final long next) {
        Check.that(next == seqno + 1, "a server commits in order", next, seqno);
        seqno = next;
        flushed = next;
        digest = order.digest(next);
    }

    /** The open DDL statement {@code at} commits, and has rebuilt {@code rows}. */
    void define(final long at, final int[] rows) {
        for (final int row : rows) {
            Check.that(versions[row] == order.version(row, at - 1), "DDL finds its table as it is at its place in the order", at,
                versions[row]);
            versions[row] = at;
        }
    }

    /** Stands for the hash of the table's {@code .frm} file: it changes with DDL, and nothing else changes it while there is a record. */
    long definition(final int table) {
        return versions[tables.rows(table)[0]];
    }

    /** Null: there is none. */
    DdlRecord record() {
        return record;
    }

    /** Writes or removes the record. The redo log is flushed before a removal. */
    void record(final DdlRecord next) {
        flushed = next == null && record != null ? seqno : flushed;
        record = next;
    }

    /** Every row, and with it every definition, is what it is everywhere; {@code except} is the set of the tables that DDL changes now. */
    void compareRows(final int except) {
        for (int row = 0; row < versions.length && history != null; row++) {
            Check.that((except & tables.setOf(row)) != 0 || versions[row] == order.version(row, seqno),
                "rows and definitions are equal at equal seqnos (seqno, row)", seqno, row);
        }
    }

    private void compare() {
        Check.that(digest == order.digest(seqno), "tables are equal at equal seqnos", seqno, digest);
    }

    Snapshot snapshot() {
        return new Snapshot(history, seqno, digest, versions.clone(), new TreeSet<>(lacking));
    }

    /** Takes a donor's copy: it is what its seqno says. */
    void restore(final Snapshot from) {
        history = from.history;
        seqno = from.seqno;
        digest = from.digest;
        versions = from.versions.clone();
        lacking = new TreeSet<>(from.lacking);
        flushed = seqno;
        compare();
        compareRows(Tables.NONE);
    }

    /** Half of it is replaced, or all of it is gone. */
    void spoil() {
        history = null;
        isInconsistent = false;
        lacking.clear();
        record = null;
        seqno = -1;
        flushed = -1;
    }

    /** A server begins with it: what it found on the disk stays there. */
    void recovered() {
        flushed = seqno;
    }

    /** The last {@code unflushed} commits were not on the disk. False when there were none. */
    boolean goBack(final int unflushed) {
        final long to = Math.max(Math.max(0, flushed), seqno - unflushed);
        if (history == null || to >= seqno) {
            return false;
        }
        seqno = to;
        digest = order.digest(to);
        for (int row = 0; row < versions.length; row++) {
            versions[row] = versions[row] > to ? order.version(row, to) : versions[row];
        }
        return true;
    }
}
