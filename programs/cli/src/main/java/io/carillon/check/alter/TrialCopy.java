// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import static io.carillon.sql.Quoting.identifier;
import static io.carillon.sql.Quoting.literal;

import io.carillon.check.alter.TableChange.Addition;
import io.carillon.check.rows.TableName;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;

/**
 * An empty copy of the table on one node, on which the server shows what the change does. It is no temporary table, since those have
 * neither partitions nor all row formats. Nothing that is done to it is replicated or enters the binary log.
 */
final class TrialCopy implements AutoCloseable {
    private static final int COMMAND_DENIED = 1142;
    private static final int READ_ONLY = 1290;
    private static final String NAME = "_carillon_alter_trial";

    private final Server session;
    private final TableName copy;

    private TrialCopy(final ClusterNode node, final String database) throws StepFailure {
        session = node.openLocalSession(false);
        copy = new TableName(database, NAME);
    }

    /** The shape that the change gives the node's table, whose shape is {@code before}. */
    static TableShape predict(final ClusterNode node, final TableChange change, final TableShape before, final TableStorage storage)
        throws Refused, StepFailure {
        try (TrialCopy trial = new TrialCopy(node, change.table().database())) {
            final TableShape after = trial.shapeAfter(change, before);
            final boolean keepsFormat = !change.rewritesRows(node.server().isMariaDb());
            if (keepsFormat && !change.additions().isEmpty() && storage.formats().stream().anyMatch(RowFormat::keepsPrefixes)) {
                trial.requireShortKeys();
            }
            return after;
        }
    }

    /** Drops the copies that a killed command has left, or that a snapshot has brought. The caller holds the lease. */
    static void removeLeftovers(final ClusterNode node) throws StepFailure {
        for (final ResultRow row : node.server().query("SELECT table_schema AS name FROM information_schema.tables WHERE table_name = "
            + literal(NAME))) {
            new TrialCopy(node, row.text("name")).close();
        }
    }

    private TableShape shapeAfter(final TableChange change, final TableShape before) throws Refused, StepFailure {
        run("CREATE TABLE " + copy.quoted() + " LIKE " + change.table().quoted());
        final TableShape copied = ClusterNode.shape(session, copy);
        if (!before.changedLike(copied).equals(before)) {
            throw Refused.incompatible("the statement cannot be tried, since a copy of the table differs from it in: "
                + before.changedLike(copied).differenceFrom(before));
        }
        final String clauses = change.clausesFor(before);
        final TableShape after = clauses.isEmpty() ? copied : alter(clauses);
        if (!after.rest().equals(copied.rest())) {
            throw Refused.incompatible("the statement would also change: " + copied.changedLike(after).differenceFrom(after));
        }
        for (final Addition addition : change.additions()) {
            if (before.index(addition.name()).isPresent()) {
                requireSameIndex(before, addition);
            }
        }
        return before.changedLike(after);
    }

    /** The copy may have today's default format, which allows longer keys than the table's. Its rows are not to be judged. */
    private void requireShortKeys() throws Refused, StepFailure {
        session.run("SET SESSION innodb_strict_mode = OFF");
        alter("ROW_FORMAT=COMPACT");
    }

    /** An index of that name counts as the work of an earlier run only if it is what the statement would make. */
    private void requireSameIndex(final TableShape before, final Addition addition) throws Refused, StepFailure {
        final String present = before.index(addition.name()).orElseThrow().text();
        final TableShape again = alter("DROP INDEX " + identifier(addition.name()) + ", " + addition.clause());
        if (!again.index(addition.name()).orElseThrow().text().equals(present)) {
            throw new Refused("the table has another index of that name: " + present + ". Give the new index another name");
        }
    }

    private TableShape alter(final String clauses) throws Refused, StepFailure {
        run(ClusterNode.alterStatement(session, copy, clauses));
        return ClusterNode.shape(session, copy);
    }

    private void run(final String statement) throws Refused, StepFailure {
        try {
            session.run(statement);
        } catch (final StepFailure failure) {
            if (failure.kind() != StepFailure.Kind.REJECTED) {
                throw failure;
            }
            throw new Refused("the statement fails on an empty copy of the table on " + failure.getMessage() + remedy(failure));
        }
    }

    private String remedy(final StepFailure failure) {
        return switch (failure.errorCode()) {
            case COMMAND_DENIED -> ". Grant the account CREATE, ALTER, DROP and INSERT on that database";
            case READ_ONLY -> session.isMariaDb() ? ". Grant the account READ_ONLY ADMIN, or turn read_only off on that node"
                : ". Turn super_read_only off on that node; with read_only the account needs CONNECTION_ADMIN";
            default -> "";
        };
    }

    @Override
    public void close() throws StepFailure {
        try {
            session.run("DROP TABLE IF EXISTS " + copy.quoted());
        } finally {
            session.disconnect();
        }
    }
}
