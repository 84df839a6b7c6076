// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.conflict.CommittedWriteSet;
import io.carillon.wsrep.TableChanges;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The events are those that MariaDB 10.11 wrote for the statements in the comments. */
final class ChangeCollectorTest {
    /** One row of a table with a column of each type: TINYINT -1, SMALLINT 2, MEDIUMINT 3, 19 other types, INT NULL, BIGINT 7. */
    private static final String ALL_TYPES =
        "2ae62f6b130100000058000000b6010000000016000000000001000164000174001801020904050a0d0f0f10111213f6fefefefcfffe8c8d03081a04"
        + "080a002c0101010306011504f701f801ee900204fe10020a00ffff7f2ae62f6b1701000000a0000000560200000000160000000000010018ffffff00"
        + "0040ff02000300000000803f000000000000f03f21c80f78016a01006b00056b2fe62a000099bbb501c6000000801000008000000000000001138801"
        + "0101007301007519000000000000000101000000000000000000f03f000000000000f03f10659431df014611f29cad48aa7a64877702000078020079"
        + "0700000000000000";
    /** In u (id, v) with (1, 10) and (2, 20): UPDATE u SET v = v + 1; SAVEPOINT s; DELETE FROM u WHERE id = 2. */
    private static final String UPDATE_AND_DELETE =
        "2be62f6b130100000026000000840100000000170000000000010001640001750002030300022be62f6b180100000042000000c60100000000170000"
        + "0000000100020303fc010000000a000000fc010000000b000000fc0200000014000000fc02000000150000002be62f6b0201000000480000000e0200"
        + "0008000a000000000000000000001a0000000000010100002054000000000603737464042d002d0008000053415645504f494e54206073602be62f6b"
        + "130100000026000000340200000000170000000000010001640001750002030300022be62f6b1901000000260000005a020000000017000000000001"
        + "000203fc0200000015000000";
    /** UPDATE u SET v = 5, with binlog_row_image = MINIMAL. */
    private static final String MINIMAL =
        "2ce62f6b130100000026000000840100000000170000000000010001640001750002030300022ce62f6b180100000028000000ac0100000000170000"
        + "0000000100020102fe01000000fe05000000";
    /** UPDATE u SET v = 6, with binlog_format = STATEMENT. */
    private static final String STATEMENT =
        "2de62f6b02010000004d000000ab010000000010000000000000000000001a0000000000010100002054000000000603737464042d002d0008000075"
        + "706461746520642e752073657420763d36";

    private final ChangeCollector collector = new ChangeCollector();

    private void add(final long seqno, final String events, final String... tables) {
        assertTrue(collector.add(new CommittedWriteSet(seqno, Arrays.stream(tables).map(name -> new CommittedWriteSet.Name("d", name))
            .toList(), HexFormat.of().parseHex(events))));
    }

    private TableChanges.Table table(final String name) {
        return collector.changes(0, 100).tables().get(TableChanges.key("d", name));
    }

    @Test
    void integersAreFoundAmongAllOtherTypes() {
        add(5, ALL_TYPES, "t");
        final List<TableChanges.Column> columns = table("t").columns;
        assertEquals(TableChanges.Seqnos.NONE, table("t").unlisted);
        assertEquals(List.of(1, 2, 3, 4, 8), columns.stream().map(column -> column.width).filter(width -> width > 0).toList());
        assertEquals(List.of(Set.of(255L), Set.of(2L), Set.of(3L), Set.of(), Set.of(7L)),
            columns.stream().filter(column -> column.width > 0).map(column -> column.values.keySet()).toList());
        assertTrue(columns.getFirst().mayHave(-1, 4, 5));
        assertFalse(columns.getFirst().mayHave(1, 4, 5));
    }

    @Test
    void valuesBeforeAndAfterCountWithinTheirSeqnos() {
        add(5, UPDATE_AND_DELETE, "u");
        final TableChanges.Column column = table("u").columns.get(1);
        assertEquals(TableChanges.Seqnos.NONE, table("u").unlisted);
        assertEquals(Set.of(10L, 11L, 20L, 21L), column.values.keySet());
        assertTrue(column.mayHave(10, 4, 5));
        assertFalse(column.mayHave(10, 5, 9));
        assertFalse(column.mayHave(10, 0, 4));
    }

    /** In MySQL's layout: one row of j (JSON, VECTOR, INT) whose integer is 7, behind further data that names its partition. */
    @Test
    void rowsOfMySqlAreReadBehindTheirFurtherData() {
        final String table = "160000000000" + "0100";
        add(5, event(19, table + "016400" + "016a00" + "03f5f203" + "020404" + "03")
            + event(30, table + "0500" + "010200" + "03ff" + "00" + "03000000050100" + "040000000000803f" + "07000000"), "j");
        assertEquals(TableChanges.Seqnos.NONE, table("j").unlisted);
        assertEquals(Set.of(7L), table("j").columns.get(2).values.keySet());
    }

    private static String event(final int type, final String body) {
        return "00000000%02x01000000%02x000000000000000000%s".formatted(type, 19 + body.length() / 2, body);
    }

    @Test
    void aColumnThatAnImageLeavesOutMayHaveAnyValue() {
        add(5, MINIMAL, "u");
        assertTrue(table("u").columns.get(1).mayHave(12_345, 4, 5));
    }

    @Test
    void aTableWithKeysButNoRowsHasChangedAsAWhole() {
        add(5, UPDATE_AND_DELETE, "u", "order@002dline");
        assertEquals(new TableChanges.Seqnos(5, 5), table("Order-Line").unlisted);
    }

    @Test
    void aStatementMakesAllRowsOfItsWriteSetUnlisted() {
        add(5, UPDATE_AND_DELETE + STATEMENT, "u");
        assertEquals(new TableChanges.Seqnos(5, 5), table("u").unlisted);
    }

    @Test
    void eventsThatEndEarlyListNothing() {
        add(5, UPDATE_AND_DELETE.substring(0, UPDATE_AND_DELETE.length() - 2), "u");
        assertEquals(new TableChanges.Seqnos(5, 5), table("u").unlisted);
    }

    @Test
    void damagedEventsNeverHideTheTable() {
        final Random random = new Random(1);
        for (int seqno = 1; seqno <= 20_000; seqno++) {
            final byte[] events = HexFormat.of().parseHex(seqno % 2 == 0 ? ALL_TYPES : UPDATE_AND_DELETE);
            events[random.nextInt(events.length)] = (byte) random.nextInt();
            assertTrue(collector.add(new CommittedWriteSet(seqno, List.of(new CommittedWriteSet.Name("d", "t")), events)));
            assertEquals(seqno, table("t").changed.last());
        }
    }

    @Test
    void valuesBeyondTheBoundCountAsAnyValueOfTheirSeqno() {
        add(9, UPDATE_AND_DELETE, "u");
        for (long value = 1000; value < 1000 + ChangeCollector.VALUES_OF_A_COLUMN_MAX; value++) {
            collector.value(0, value);
        }
        final TableChanges.Column column = table("u").columns.getFirst();
        assertEquals(ChangeCollector.VALUES_OF_A_COLUMN_MAX, column.values.size());
        assertTrue(column.mayHave(-7, 8, 9));
        assertFalse(column.mayHave(-7, 9, 10));
    }

    @Test
    void aWriteSetWithoutNamesEndsTheAnswer() {
        assertFalse(collector.add(new CommittedWriteSet(5, null, null)));
    }
}
