// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.conflict;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.certification.Origin;
import io.carillon.certification.VerdictWindow;
import io.carillon.certification.WriteSetBuilder;
import io.carillon.group.EntryKind;
import io.carillon.group.MemoryLog;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class CommittedWriteSetsTest {
    private static final int WHOLE = WriteSetFlags.TRX_START | WriteSetFlags.TRX_END;
    private static final long CALL = 42;

    private final MemoryLog log = new MemoryLog();
    private final VerdictWindow verdicts = new VerdictWindow(64);
    private final WriteSetBuilder builder = new WriteSetBuilder();
    private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();

    CommittedWriteSetsTest() {
        verdicts.reset(0);
    }

    /** It changes a row of {@code table}, and refers to a row of "parent". */
    private void build(final int flags, final String table) {
        builder.begin(flags).key(KeyType.REFERENCE, text("shop"), text("parent"), text("1"))
            .key(KeyType.EXCLUSIVE, text("shop"), text(table), text("1")).data(new UnsafeBuffer(text("rows")), 0, 4);
    }

    private static byte[] text(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void append(final EntryKind kind, final int length, final boolean commits) {
        Origin.put(bytes, length, 1, 1, CALL);
        log.append(log.endIndex() + 1, log.endSeqno() + (kind.counts() ? 1 : 0), 1, 7, 7, 0, kind, bytes, 0,
            length + (kind == EntryKind.WRITE_SET ? Origin.LENGTH : 0));
        if (kind.counts()) {
            verdicts.add(log.endSeqno(), commits);
        }
    }

    private void order(final int flags, final String table, final boolean commits) {
        build(flags, table);
        final int length = builder.build();
        bytes.putBytes(0, builder.buffer(), 0, length);
        append(EntryKind.WRITE_SET, length, commits);
    }

    private CommittedWriteSets.Page page(final long after, final long until) {
        return new CommittedWriteSets().read(log, verdicts, after, until);
    }

    private List<String> read(final long after, final long until) {
        return page(after, until).writeSets().stream().map(one -> one.seqno() + " "
            + (one.tables() == null ? "unknown" : one.tables().stream().map(CommittedWriteSet.Name::table).toList())
            + (one.events() == null ? "" : " " + new String(one.events(), StandardCharsets.UTF_8))).toList();
    }

    @Test
    void onlyWhatCommittedWithinTheSpanIsRead() {
        order(WHOLE, "before", true);
        order(WHOLE, "a", true);
        order(WHOLE, "refused", false);
        append(EntryKind.VIEW, 0, true);
        order(WHOLE, "b", true);
        order(WHOLE, "later", true);
        assertEquals(List.of("5 [b] rows", "2 [a] rows"), read(1, 5));
    }

    @Test
    void ddlAndStreamingTransactionsNameAllTheirTablesWithoutRows() {
        order(WHOLE | WriteSetFlags.ISOLATION, "altered", true);
        order(WriteSetFlags.TRX_START, "streamed", true);
        order(WriteSetFlags.TRX_END, "streamed", true);
        order(WriteSetFlags.ROLLBACK | WriteSetFlags.TRX_END, "undone", true);
        assertEquals(List.of("3 [parent, streamed]", "1 [parent, altered]"), read(0, 4));
    }

    @Test
    void aWriteSetInFragmentsNamesItsTables() {
        build(WHOLE, "large");
        final int sections = builder.build() - WriteSetLayout.HEADER_LENGTH;
        bytes.putLong(WriteSetLayout.FRAGMENT_CALL_OFFSET, CALL, ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(WriteSetLayout.FRAGMENT_NUMBER_OFFSET, 0, ByteOrder.LITTLE_ENDIAN);
        bytes.putBytes(WriteSetLayout.FRAGMENT_HEADER_LENGTH, builder.buffer(), WriteSetLayout.HEADER_LENGTH, sections);
        append(EntryKind.FRAGMENT, WriteSetLayout.FRAGMENT_HEADER_LENGTH + sections, true);
        bytes.putBytes(0, builder.buffer(), 0, builder.header(1));
        append(EntryKind.WRITE_SET, WriteSetLayout.HEADER_LENGTH, true);
        assertEquals(List.of("1 [parent, large]"), read(0, 1));
    }

    @Test
    void aPurgedWriteSetAndOneOfStockMySqlAreUnknown() {
        log.reset(10, 10, 1);
        verdicts.reset(10);
        order(WHOLE | WriteSetFlags.MIXED_KEYS, "a", true);
        assertEquals(List.of("11 unknown", "10 unknown"), read(3, 11));
    }

    @Test
    void aPageIsBoundedAndAForgottenVerdictCountsAsACommit() {
        for (int count = 0; count < 1000; count++) {
            order(WHOLE, "a", false);
        }
        final CommittedWriteSets.Page page = page(0, 1000);
        assertEquals(1000 - 256, page.after());
        assertEquals(256 - 64, page.writeSets().size());
    }
}
