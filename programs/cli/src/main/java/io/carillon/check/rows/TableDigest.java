// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.math.BigDecimal;

/** The digest of a whole table that nobody changes. It does not depend on the table's name, so a copy can be compared with its source. */
public record TableDigest(long rows, BigDecimal sum) {
    public static TableDigest of(final Server node, final TableName table) throws StepFailure {
        final TableDefinition definition = TableDefinition.read(node, table)
            .orElseThrow(() -> new StepFailure(StepFailure.Kind.REJECTED, node, "the table " + table + " has gone"));
        final TableLayout.Digest digest = TableLayout.read(node, table, definition).asOneChunk().digest(node, "TRUE");
        return new TableDigest(digest.rows(), digest.sum());
    }
}
