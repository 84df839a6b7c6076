// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.check.alter.RowSizes.Column;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RowSizesTest {
    private static final int PAGE = 16384;
    private static final String ACCEPTED = "accepted";
    private static final RowFormat COMPACT = new RowFormat("COMPACT", PAGE);
    private static final RowFormat DYNAMIC = new RowFormat("DYNAMIC", PAGE);

    private static TableShape table(final String keys, final String options) throws Refused {
        return TableShape.parse("CREATE TABLE `t` (`id` int, PRIMARY KEY (`id`)" + keys + ") ENGINE=InnoDB " + options);
    }

    /** For a table with so many columns of one type, which gets these keys. */
    private static String verdict(final int count, final String type, final long octets, final String keys, final RowFormat... formats) {
        final List<Column> columns = Stream.concat(Stream.of(new Column("id", "int", 0)),
            IntStream.range(0, count).mapToObj(number -> new Column("c" + number, type, octets))).toList();
        try {
            new RowSizes(columns, PAGE).requireSameRowsFit(table("", ""), table(keys, ""), List.of(formats));
            return ACCEPTED;
        } catch (final Refused refusal) {
            return refusal.getMessage();
        }
    }

    private static String keys(final int count, final int prefix) {
        return IntStream.range(0, count).mapToObj(each -> ", KEY `k" + each + "` (`c" + each + "`(" + prefix + "))")
            .collect(Collectors.joining());
    }

    @Test
    void aFormatChangesOnlyIfEveryRowFitsBoth() {
        assertEquals(ACCEPTED, verdict(9, "text", 65535, "", COMPACT, DYNAMIC));
        assertEquals(ACCEPTED, verdict(500, "bigint", 0, "", COMPACT, DYNAMIC));
        assertTrue(verdict(11, "text", 65535, "", COMPACT, DYNAMIC).contains("too large for COMPACT"));
        assertTrue(verdict(11, "json", 0, "", DYNAMIC, COMPACT).contains("too large for COMPACT"));
        assertTrue(verdict(5, "varchar", 255, "", DYNAMIC, new RowFormat("COMPRESSED", 1024)).contains("KEY_BLOCK_SIZE=1"));
    }

    @Test
    void aRebuildInTheSameFormatIsAcceptedWhateverTheRowsAre() {
        assertEquals(ACCEPTED, verdict(50, "text", 65535, "", COMPACT));
    }

    @Test
    void indexesChangeOnlyWhileUndoRecordsFit() {
        assertEquals(ACCEPTED, verdict(6, "text", 65535, keys(6, 100)));
        assertTrue(verdict(6, "text", 65535, keys(6, 768)).contains("indexed columns"));
    }

    @Test
    void aRebuildTakesTheDefaultUnlessTheDefinitionNamesAFormat() throws Refused {
        assertEquals(DYNAMIC, RowFormat.afterRebuild(table("", ""), "dynamic", PAGE));
        assertEquals(COMPACT, RowFormat.afterRebuild(table("", "ROW_FORMAT=COMPACT"), "dynamic", PAGE));
        assertEquals(new RowFormat("COMPRESSED", 8192), RowFormat.afterRebuild(table("", "ROW_FORMAT=COMPRESSED"), "dynamic", PAGE));
        assertEquals(new RowFormat("COMPRESSED", 2048), RowFormat.afterRebuild(table("", "KEY_BLOCK_SIZE=2"), "dynamic", PAGE));
    }
}
