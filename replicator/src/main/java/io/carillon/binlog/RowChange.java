// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The change of one row. An insert has no image before it, and a delete has none after it. */
public record RowChange(MappedTable table, @Nullable RowImage before, @Nullable RowImage after) {
    public enum Kind {
        INSERT, UPDATE, DELETE
    }

    public Kind kind() {
        return before == null ? Kind.INSERT : after == null ? Kind.DELETE : Kind.UPDATE;
    }

    public RowChange reversed() {
        return new RowChange(table, after, before);
    }

    /** One image, or those before and after an update. */
    public List<RowImage> images() {
        return before != null && after != null ? List.of(before, after) : List.of(Objects.requireNonNull(before != null ? before : after));
    }

    /** The bytes of the images. */
    public int length() {
        return (before == null ? 0 : before.length()) + (after == null ? 0 : after.length());
    }
}
