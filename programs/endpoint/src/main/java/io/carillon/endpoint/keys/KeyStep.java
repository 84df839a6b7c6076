// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.keys;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.sql.SqlFacts;
import io.carillon.endpoint.sql.SqlTraits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The distance between the keys that one insert generates, {@code auto_increment_increment}. A client is told only the first key, and its
 * driver computes the others with the step that it read when it connected. With {@code wsrep_auto_increment_control} a server's step is the
 * number of members, so it changes when one fails or joins. A session that has read a step therefore keeps it. The server and the endpoint
 * learn of a new size at different moments, so the step is imposed also while the endpoint sees no change.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class KeyStep {
    public static final String QUERY = "SELECT CAST(CONVERT(@@auto_increment_increment USING utf8mb4) AS BINARY),"
        + " CAST(CONVERT(@@wsrep_auto_increment_control + 0 USING utf8mb4) AS BINARY) LIMIT 1";

    /** The step that the client has read, if that follows the number of members; else 0. */
    private int promised;
    /** The number of members at the session's last insert of several rows; 0 before the first. */
    private int membersAtInsert;
    /** The server's step, which holds for {@link #measuredAt} while the cluster has {@link #membersAtMeasure} members. */
    private int measured;
    private @Nullable ServerConnection measuredAt;
    private int membersAtMeasure;
    /** The server was last seen without {@code wsrep_auto_increment_control}. */
    private boolean isStepConstant;

    /**
     * Tells whether {@code command} makes or shows keys at a distance that its client may rely on, and that {@code server} may change. The
     * plugin for MySQL changes only the step of new sessions, so there the step moves with the session's other settings.
     */
    public static boolean concerns(final Command command, final ServerConnection server) {
        return server.kind == ServerKind.MARIADB && (command.makesSeveralRows() || asks(command));
    }

    /**
     * The words to put before the text of {@code command}, which this {@link #concerns}, so that it has the session's step; null where it
     * runs with the server's step. Unless it {@code takesWords} easily, it gets them only if the cluster has another size, and else has a
     * {@link Command#expectedStep}.
     */
    public @Nullable String prefix(final Command command, final ServerConnection present, final int members, final boolean takesWords) {
        final boolean inserts = command.makesSeveralRows();
        // A driver may read the step only after the insert whose keys it computes.
        final int kept = promised != 0 || inserts || isStepConstant ? promised : membersAtInsert != 0 ? membersAtInsert : members;
        final boolean isImposed = kept != 0 && (takesWords || kept != members)
            && (inserts || command.has(SqlFacts.QUERY | SqlTraits.SHOWS) && !command.has(SqlTraits.MULTIPLE));
        command.expectedStep = inserts && !isImposed ? promised : 0;
        if (inserts) {
            membersAtInsert = members;
            command.keyStep = promised != 0 ? promised : isMeasured(present, members) ? measured : 0;
        } else if (isImposed) {
            membersAtInsert = kept;
        }
        command.hasImposedStep = isImposed;
        return isImposed ? "SET STATEMENT auto_increment_increment=IF(@@wsrep_auto_increment_control, " + kept
            + ", @@auto_increment_increment) FOR " : null;
    }

    /** Tells whether {@code row}, the answer to {@link #QUERY} directly after {@code command}, shows that it had the expected step. */
    public static boolean hadExpectedStep(final Command command, final List<@Nullable String> row) {
        return !"1".equals(row.getLast()) || String.valueOf(command.expectedStep).equals(row.getFirst());
    }

    private static boolean asks(final Command command) {
        final boolean showsOthers = command.has(SqlTraits.SHOWS) && (command.mentions("like") || command.mentions("where"))
            && !command.mentions("auto");
        return command.isStatement() && command.has(SqlFacts.ASKS_KEY_STEP) && !showsOthers;
    }

    private boolean isMeasured(final ServerConnection present, final int members) {
        return measuredAt == present && membersAtMeasure == members;
    }

    /** The client has the answer to {@code command}. The server is asked for its step if the client has read it, or a replay needs it. */
    public void answered(final Command command, final ServerConnection present, final int members, final boolean isInTransaction) {
        if (command.errorCode != 0 || present.kind == ServerKind.MYSQL
            || !command.has(SqlFacts.ASKS_KEY_STEP | SqlTraits.INSERTS | SqlTraits.SETS_SESSION)) {
            return;
        }
        if (command.has(SqlTraits.SETS_SESSION) && command.mentions("auto_increment")) {
            measuredAt = null;
        }
        final boolean hasRead = !command.makesSeveralRows() && asks(command) && (promised == 0 || !command.hasImposedStep);
        if (hasRead || isInTransaction && command.makesSeveralRows() && command.key() != 0 && command.keyStep == 0) {
            final int imposed = command.hasImposedStep ? membersAtInsert : 0;
            promised = !hasRead ? promised : imposed != 0 ? imposed : members; // the server may exit before it answers
            present.rows(QUERY, rows -> {
                if (rows == null) {
                    return; // the step stays unknown, and the insert is not replayed
                }
                measured = Integer.parseInt(String.valueOf(rows.getFirst().getFirst()));
                final boolean followsMembers = "1".equals(rows.getFirst().getLast());
                isStepConstant = !followsMembers;
                // A server that is behind the endpoint's view is about to change its step.
                measuredAt = !followsMembers || measured == members ? present : null;
                membersAtMeasure = members;
                command.keyStep = measured;
                promised = !hasRead ? promised : !followsMembers ? 0 : imposed != 0 ? imposed : measured;
            });
        }
    }

    /** The words before a replayed insert with which its keys are {@code firstKey} and those that follow at a distance of {@code step}. */
    public static String prefix(final long firstKey, final int step) {
        return "SET STATEMENT auto_increment_increment=" + step + ", auto_increment_offset="
            + (Long.remainderUnsigned(firstKey - 1, step) + 1) + " FOR ";
    }
}
