// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import java.util.Locale;

/**
 * How InnoDB stores the rows of a table. That decides which rows are too large.
 *
 * @param name REDUNDANT, COMPACT, DYNAMIC or COMPRESSED.
 * @param pageBytes the size of a page as it is stored.
 */
record RowFormat(String name, long pageBytes) {
    private static final String COMPRESSED = "COMPRESSED";
    /** With this much InnoDB's header, its own columns and the page's directory are covered. */
    private static final int OVERHEAD_BYTES = 256;
    private static final int LONGEST_RECORD = 16384;

    /** The format of that name for a table with the options of {@code shape}. */
    static RowFormat of(final String name, final TableShape shape, final long serverPageBytes) {
        final String upper = name.toUpperCase(Locale.ROOT);
        final long keyBlockBytes = 1024 * Long.parseLong(shape.options().getOrDefault("KEY_BLOCK_SIZE", "0"));
        return new RowFormat(upper, !upper.equals(COMPRESSED) ? serverPageBytes : keyBlockBytes > 0 ? keyBlockBytes : serverPageBytes / 2);
    }

    /** A table whose definition names no format takes the node's default whenever it is rebuilt. */
    static RowFormat afterRebuild(final TableShape shape, final String defaultName, final long serverPageBytes) {
        final String implied = shape.options().containsKey("KEY_BLOCK_SIZE") ? COMPRESSED : defaultName;
        return of(shape.options().getOrDefault("ROW_FORMAT", implied), shape, serverPageBytes);
    }

    boolean isCompressed() {
        return name.equals(COMPRESSED);
    }

    /** Such a format keeps the first 768 bytes of each long value in the row, and indexes at most 767 bytes of a column. */
    boolean keepsPrefixes() {
        return !isCompressed() && !name.equals("DYNAMIC");
    }

    /** A row of this size fits whatever it holds. */
    long safeRowBytes() {
        return Math.min(pageBytes / 2, LONGEST_RECORD) - OVERHEAD_BYTES;
    }

    @Override
    public String toString() {
        return isCompressed() ? name + " with KEY_BLOCK_SIZE=" + pageBytes / 1024 : name;
    }
}
