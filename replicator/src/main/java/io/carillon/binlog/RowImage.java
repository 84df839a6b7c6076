// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;

/** A row before or after a change, within the bytes of its event. It is cut into columns, but no value is decoded. */
public final class RowImage {
    private final int[] lengths;
    private final byte[] bytes;
    private final int start;
    private final int end;

    /** {@code lengths} are those of {@link MappedTable#lengths}, for the columns that the image has. */
    RowImage(final int[] lengths, final byte[] bytes, final int start) {
        this.lengths = lengths;
        this.bytes = bytes;
        this.start = start;
        end = startOf(lengths.length);
    }

    public int columns() {
        return lengths.length;
    }

    public int length() {
        return end - start;
    }

    /** The bytes of a value, without the length that may stand before it; none for NULL. */
    public byte[] value(final int column) {
        final int at = startOf(column);
        return isNull(column) ? new byte[0] : Arrays.copyOfRange(bytes, at - Math.min(0, lengths[column]), endOf(column, at));
    }

    /** Compares these columns by their bytes. The unused bits of the bitmap of NULLs differ between servers, and do not count. */
    public boolean equalsIn(final BitSet columns, final RowImage other) {
        int at = startOf(0);
        int otherAt = other.startOf(0);
        for (int column = 0; column < columns.length(); column++) {
            final int next = endOf(column, at);
            final int otherNext = other.endOf(column, otherAt);
            if (columns.get(column)
                && (isNull(column) != other.isNull(column) || !Arrays.equals(bytes, at, next, other.bytes, otherAt, otherNext))) {
                return false;
            }
            at = next;
            otherAt = otherNext;
        }
        return true;
    }

    void writeTo(final ByteArrayOutputStream out) {
        out.write(bytes, start, length());
    }

    private boolean isNull(final int column) {
        return (bytes[start + column / Byte.SIZE] & (1 << (column % Byte.SIZE))) != 0;
    }

    private int startOf(final int column) {
        int at = start + Math.ceilDiv(lengths.length, Byte.SIZE);
        for (int earlier = 0; earlier < column; earlier++) {
            at = endOf(earlier, at);
        }
        return at;
    }

    private int endOf(final int column, final int at) {
        if (isNull(column)) {
            return at;
        }
        long length = Math.abs(lengths[column]);
        for (int digit = 0; digit < -lengths[column]; digit++) {
            length += Byte.toUnsignedLong(bytes[at + digit]) << (Byte.SIZE * digit);
        }
        Objects.checkFromIndexSize(at, length, bytes.length);
        return at + (int) length;
    }
}
