// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The table whose size makes DDL long, and the rows that its writers were told are in it.
 *
 * <p><b>Threading:</b> any thread.
 */
final class Ballast {
    static final String TABLE = "ballast";
    static final int TEXT_LENGTH = 64;

    private static final int ROWS_PER_INSERT = 5000;

    /**
     * What one node has.
     *
     * @param digest the number of rows, and a checksum of all their values.
     * @param lost keys of acknowledged rows that it lacks.
     */
    record Contents(String digest, SortedSet<Long> lost) {
    }

    private final int rows;
    private final AtomicLong lastKey;
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();

    Ballast(final int rows) {
        this.rows = rows;
        lastKey = new AtomicLong(rows);
    }

    void create(final Statement statement) throws SQLException {
        statement.execute("CREATE TABLE " + TABLE + " (k BIGINT PRIMARY KEY, v VARCHAR(100) NOT NULL, updates INT NOT NULL DEFAULT 0)");
        for (int first = 1; first <= rows; first += ROWS_PER_INSERT) {
            statement.execute("INSERT INTO " + TABLE + " (k, v) VALUES " + IntStream.rangeClosed(first,
                Math.min(rows, first + ROWS_PER_INSERT - 1)).mapToObj(Ballast::row).collect(Collectors.joining(",")));
        }
    }

    private static String row(final long key) {
        return "(" + key + ", SHA2(" + key + ", 256))";
    }

    /** One transaction that changes an old row and adds a new one. After an error the session must be closed. */
    void write(final Statement statement, final Random random) throws SQLException {
        final long key = lastKey.incrementAndGet();
        statement.execute("BEGIN");
        statement.execute("UPDATE " + TABLE + " SET updates = updates + 1, v = SHA2(v, 256) WHERE k = " + (1 + random.nextInt(rows)));
        statement.execute("INSERT INTO " + TABLE + " (k, v) VALUES " + row(key));
        statement.execute("COMMIT");
        acknowledged.add(key);
    }

    int acknowledgedWrites() {
        return acknowledged.size();
    }

    Contents read(final Statement statement) throws SQLException {
        final SortedSet<Long> lost = new TreeSet<>(acknowledged);
        final CRC32C checksum = new CRC32C();
        long count = 0;
        statement.setFetchSize(ROWS_PER_INSERT);
        try (ResultSet found = statement.executeQuery("SELECT * FROM " + TABLE + " ORDER BY k")) {
            final int columns = found.getMetaData().getColumnCount();
            while (found.next()) {
                count++;
                lost.remove(found.getLong("k"));
                for (int column = 1; column <= columns; column++) {
                    checksum.update((found.getString(column) + "\t").getBytes(StandardCharsets.UTF_8));
                }
            }
        }
        return new Contents(count + " rows with the checksum " + Long.toHexString(checksum.getValue()), lost);
    }
}
