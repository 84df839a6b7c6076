// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Inserts rows with a Connector/J, as test_keys_of_libraries.py describes. The argument is a URL with %s for the port. */
public final class Connectors {
    private static final int CONFLICT = 1213;

    public static void main(final String[] arguments) throws IOException, SQLException {
        final Map<String, Connection> sessions = new HashMap<>();
        final BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            final String[] words = line.split(" ");
            final String port = words[0];
            try {
                if (!sessions.containsKey(port)) {
                    sessions.put(port, DriverManager.getConnection(arguments[0].formatted(port), "shop", "shop"));
                }
                System.out.println(insert(sessions.get(port), words[1], Integer.parseInt(words[2]), words[3].equals("transaction")));
            } catch (final SQLException error) {
                if (error.getErrorCode() != CONFLICT && sessions.containsKey(port)) {
                    sessions.remove(port).abort(Runnable::run);
                }
                System.out.println("error " + error.getErrorCode() + " " + withCauses(error).replace('\n', ' '));
            }
        }
    }

    private static String withCauses(final Throwable error) {
        return error + (error.getCause() == null ? "" : ", because of " + withCauses(error.getCause()));
    }

    /** A transaction sends its rows as a batch, and otherwise one statement lists them. */
    private static String insert(final Connection session, final String tag, final int count, final boolean inTransaction)
        throws SQLException {
        session.setAutoCommit(!inTransaction);
        final String rows = String.join(", ", Collections.nCopies(inTransaction ? 1 : count, "(?, ?)"));
        final StringBuilder answer = new StringBuilder("keys");
        try (PreparedStatement statement = session.prepareStatement("insert into items (tag, place) values " + rows,
            Statement.RETURN_GENERATED_KEYS)) {
            for (int place = 0; place < count; place++) {
                final int before = inTransaction ? 0 : 2 * place;
                statement.setString(before + 1, tag);
                statement.setInt(before + 2, place);
                if (inTransaction) {
                    statement.addBatch();
                }
            }
            if (inTransaction) {
                statement.executeBatch();
            } else {
                statement.executeUpdate();
            }
            try (ResultSet keys = statement.getGeneratedKeys()) {
                while (keys.next()) {
                    answer.append(' ').append(keys.getLong(1));
                }
            }
            if (inTransaction) {
                session.commit();
            }
        } catch (final SQLException error) {
            // A batch goes on after an error, so its later rows may be in a new transaction.
            if (inTransaction && error.getErrorCode() == CONFLICT) {
                session.rollback();
            }
            throw error;
        }
        return answer.toString();
    }
}
