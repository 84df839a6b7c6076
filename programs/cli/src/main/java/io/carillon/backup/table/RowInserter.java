// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.table;

import io.carillon.backup.base.OwnServer;
import io.carillon.check.rows.RowLiterals;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Inserts rows in small statements, each of which is a transaction. So no write set is large, and flow control can do its work. */
final class RowInserter {
    private static final int STATEMENT_LENGTH = 256 << 10;
    private static final int STATEMENT_ROWS = 1000;
    private static final Pattern STRING = Pattern.compile("_binary(?:'[^']*+')++|X'(?<hex>[0-9a-f]*+)'");

    private final Server target;
    private final String insert;
    private final long mostRows;
    private final int pieceLength;
    private final LongConsumer rowsDone;
    private final StringBuilder values = new StringBuilder();
    private long waiting;
    private long rows;

    RowInserter(final OwnServer node, final String insert, final LongConsumer rowsDone) {
        final long limit = Long.parseLong("0" + node.variable("wsrep_max_ws_rows"));
        this.target = node.session();
        this.insert = insert;
        this.rowsDone = rowsDone;
        mostRows = limit == 0 ? STATEMENT_ROWS : Math.min(limit, STATEMENT_ROWS);
        pieceLength = Integer.parseInt(node.variable("max_allowed_packet")) / 2; // even, since the variable is a multiple of 1024
    }

    /** {@code row} is a list of values in parentheses, as {@link RowLiterals} gives it. */
    void add(final String row) throws StepFailure {
        if (waiting == mostRows || values.length() + row.length() > Math.min(STATEMENT_LENGTH, pieceLength)) {
            flush();
        }
        values.append(waiting == 0 ? "" : ", ").append(row.length() > pieceLength ? sendValuesAhead(row) : row);
        waiting++;
    }

    /** A hexadecimal literal is twice as long as its value, and may not fit a packet. Such values go into variables, in pieces. */
    private String sendValuesAhead(final String row) throws StepFailure {
        final StringBuilder shortened = new StringBuilder();
        final Matcher value = STRING.matcher(row);
        for (int number = 0; value.find(); number++) {
            final String variable = "@value" + number;
            final boolean isHex = value.start("hex") >= 0;
            target.run("SET " + variable + " = " + (isHex ? "X''" : value.group()));
            for (int at = value.start("hex"); at < value.end("hex"); at += pieceLength) {
                target.run("SET " + variable + " = CONCAT(" + variable + ", X'"
                    + row.substring(at, Math.min(value.end("hex"), at + pieceLength)) + "')");
            }
            value.appendReplacement(shortened, variable);
        }
        return value.appendTail(shortened).toString();
    }

    /** Returns the number of all rows so far. */
    long flush() throws StepFailure {
        if (waiting > 0) {
            target.run(insert + values);
            rows += waiting;
            waiting = 0;
            values.setLength(0);
            rowsDone.accept(rows);
        }
        return rows;
    }
}
