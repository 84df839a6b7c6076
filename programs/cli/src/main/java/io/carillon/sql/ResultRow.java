// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.util.Map;
import java.util.Objects;

/**
 * A row of a query's result.
 *
 * @param values by the column's label in lower case, in the order of the columns. Columns that are NULL are left out. A byte that is
 *     no UTF-8 is U+FFFD and two hexadecimal digits.
 */
public record ResultRow(Map<String, String> values) {
    /** The value; empty if it is NULL. */
    public String text(final String label) {
        return values.getOrDefault(label, "");
    }

    public long number(final String label) {
        return Long.parseLong(Objects.requireNonNull(values.get(label), label));
    }
}
