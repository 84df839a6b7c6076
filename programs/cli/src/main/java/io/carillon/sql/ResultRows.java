// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs a statement and reads its result. Results with different bytes never become equal text. */
final class ResultRows {
    private static final char REPLACEMENT = '\uFFFD';
    /** Lock wait, deadlock, and MySQL's "table was skipped". The catalog gives these as warnings, and omits the table's rows. */
    private static final Set<Integer> OMISSIONS = Set.of(1205, 1213, 1684);

    private ResultRows() {
    }

    static List<ResultRow> of(final Connection connection, final String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            if (!statement.execute(sql)) {
                return List.of();
            }
            final List<ResultRow> rows = read(statement.getResultSet());
            for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
                if (OMISSIONS.contains(warning.getErrorCode())) {
                    throw new SQLException(warning.getMessage(), "HY000", warning.getErrorCode());
                }
            }
            return rows;
        }
    }

    static void stream(final Connection connection, final String sql, final Server.RowReader reader) throws SQLException, StepFailure {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.setFetchSize(1);
            final ResultSet result = statement.executeQuery(sql);
            final int columns = result.getMetaData().getColumnCount();
            while (result.next()) {
                final List<byte @Nullable []> values = new ArrayList<>();
                for (int i = 1; i <= columns; i++) {
                    values.add(result.getBytes(i));
                }
                reader.take(values);
            }
        }
    }

    private static List<ResultRow> read(final ResultSet result) throws SQLException {
        final List<ResultRow> rows = new ArrayList<>();
        final ResultSetMetaData columns = result.getMetaData();
        while (result.next()) {
            final Map<String, String> values = new LinkedHashMap<>();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                final String value = result.getString(i);
                if (value != null) {
                    values.put(columns.getColumnLabel(i).toLowerCase(Locale.ROOT),
                        value.indexOf(REPLACEMENT) < 0 ? value : decode(bytesOf(result, i, value)));
                }
            }
            rows.add(new ResultRow(values));
        }
        return rows;
    }

    /** The driver gives MySQL's JSON only as text. */
    private static byte[] bytesOf(final ResultSet result, final int column, final String text) throws SQLException {
        return result.getMetaData().getColumnTypeName(column).equals("JSON")
            ? text.getBytes(StandardCharsets.UTF_8) : result.getBytes(column);
    }

    /** A byte that is no UTF-8 becomes U+FFFD and two hexadecimal digits. So do the three bytes of U+FFFD itself. */
    static String decode(final byte[] bytes) {
        final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        final ByteBuffer rest = ByteBuffer.wrap(bytes);
        final CharBuffer valid = CharBuffer.allocate(bytes.length);
        final StringBuilder text = new StringBuilder();
        while (rest.hasRemaining()) {
            final boolean isAtInvalidByte = decoder.reset().decode(rest, valid.clear(), true).isError();
            text.append(valid.flip().toString().replace(String.valueOf(REPLACEMENT), escape(0xef) + escape(0xbf) + escape(0xbd)));
            if (isAtInvalidByte) {
                text.append(escape(rest.get()));
            }
        }
        return text.toString();
    }

    private static String escape(final int oneByte) {
        return REPLACEMENT + HexFormat.of().withUpperCase().toHexDigits((byte) oneByte);
    }
}
