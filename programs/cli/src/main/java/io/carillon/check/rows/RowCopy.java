// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import static io.carillon.sql.Quoting.literal;

import io.carillon.check.rows.ChunkKey.Range;
import io.carillon.check.rows.TableLayout.Digest;
import io.carillon.check.snapshot.Steps;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes some ranges of a table on one node equal to another node's, while clients write (docs/internals/repair.md). Each piece is
 * rewritten in a transaction that stays on the node, while both nodes hold their commits at one seqno. That transaction commits only if
 * the hold has lasted, the piece's digest is then the source's, and the former rows are saved.
 */
public final class RowCopy {
    /** A table without a usable index is one piece. */
    public static final int MOST_ROWS = 10_000;
    private static final long MOST_BYTES = 32L << 20;
    private static final int FIRST_ROWS = 500;
    /** A range costs the servers about as much as this many rows. */
    private static final int ROWS_PER_RANGE = 10;
    private static final int STATEMENT_LENGTH = 256 << 10;
    private static final int ER_DUP_ENTRY = 1062;
    /** Row too large, packet too large, and a failed CHECK of MySQL and of MariaDB. */
    private static final Set<Integer> ROWS_REFUSED = Set.of(1118, 1153, 3819, 4025);
    /** The lock that NOWAIT has not got, in MySQL. */
    private static final int ER_LOCK_NOWAIT = 3572;

    /** These rows cannot be copied one by one. The message completes "because". */
    public static final class Unfit extends Exception {
        Unfit(final String reason) {
            super(reason);
        }
    }

    /** Keeps rows that are about to be replaced, over a loss of power, too. */
    public interface Saver {
        void save(String condition, String insert, List<String> rows);
    }

    private enum Outcome { COPIED, TOO_LARGE, COLLIDES }

    private record Rewritten(List<String> former, Digest digest) {
    }

    private final TableCheck.Context context;
    private final Server source;
    private final Server target;
    private final TableLayout layout;
    private final Saver saver;
    private final Deque<DifferingRows> waiting;
    private long pieceRows = FIRST_ROWS;
    private Outcome outcome = Outcome.COPIED;
    private volatile @Nullable String unfitBecause;

    private RowCopy(final TableCheck.Context context, final Server source, final Server target, final List<DifferingRows> ranges,
        final Saver saver) {
        this.context = context;
        this.source = source;
        this.target = target;
        this.saver = saver;
        layout = ranges.getFirst().layout;
        waiting = new ArrayDeque<>(ranges);
    }

    /** Copies ranges of one table. The findings say if a piece was given up. */
    public static void run(final TableCheck.Context context, final Server source, final Server target, final List<DifferingRows> ranges,
        final Saver saver) throws Unfit, Steps.Abandoned, InterruptedException {
        for (final List<DifferingRows> same : ranges.stream().collect(Collectors.groupingBy(each -> each.layout)).values()) {
            new RowCopy(context, source, target, same, saver).copyAll();
        }
    }

    /** Why the table's rows cannot be rewritten on that node; empty if they can. It completes "because". */
    public static Optional<String> obstacle(final Server node, final TableName table) throws StepFailure {
        final TableDefinition definition = TableDefinition.read(node, table).orElse(null);
        if (definition == null) {
            return Optional.empty();
        }
        if (!definition.engine().equals(TableDefinition.INNODB)) {
            return Optional.of("its engine, " + definition.engine() + ", has no transactions");
        }
        if (definition.isVersioned()) {
            return Optional.of("the table is system-versioned, and its history would record the repair");
        }
        if (!node.query("SELECT 1 FROM information_schema.triggers WHERE event_object_schema = " + literal(table.database())
            + " AND event_object_table = " + literal(table.name()) + " AND event_manipulation <> 'UPDATE'").isEmpty()) {
            return Optional.of("the table has a trigger, which the repair would fire");
        }
        // The repair's session is in UTC, and an index would keep what it computes.
        final String functionalIndexes = node.isMariaDb() ? "" : " UNION ALL SELECT TRUE, expression LIKE '%unix%' FROM "
            + "information_schema.statistics WHERE " + table.condition() + " AND expression IS NOT NULL";
        final boolean dependsOnZone = !node.query("SELECT 1 FROM (SELECT extra LIKE '%VIRTUAL%' AS is_computed, data_type = 'timestamp' OR "
            + "generation_expression LIKE '%unix%' AS has_zone FROM information_schema.columns WHERE " + table.condition()
            + functionalIndexes + ") parts WHERE @@global.time_zone NOT IN ('+00:00', 'UTC') AND (@@global.time_zone, @@system_time_zone) "
            + "<> ('SYSTEM', 'UTC') HAVING SUM(is_computed) AND SUM(has_zone)").isEmpty();
        return dependsOnZone ? Optional.of("a virtual column or an index may depend on the time zone") : Optional.empty();
    }

    /** A unique value may still belong to a wrong row of another piece. Such pieces are rewritten last, and together. */
    private void copyAll() throws Unfit, Steps.Abandoned, InterruptedException {
        final List<Range> colliding = new ArrayList<>();
        final List<Range> piece = new ArrayList<>();
        while (!waiting.isEmpty()) {
            if (!step(() -> {
                piece.clear();
                piece.addAll(nextPiece());
                outcome = copy(piece);
            })) {
                return;
            }
            if (outcome == Outcome.TOO_LARGE) {
                requireSmallerPieces();
                continue;
            }
            colliding.addAll(outcome == Outcome.COLLIDES ? piece : List.of());
            piece.forEach(range -> waiting.removeFirst());
            pieceRows = Math.min(FIRST_ROWS, pieceRows + pieceRows / 2 + 1);
        }
        if (!colliding.isEmpty() && step(() -> outcome = copy(colliding)) && outcome != Outcome.COPIED) {
            throw new Unfit("too many of its rows have exchanged the values of a unique index");
        }
    }

    private void requireSmallerPieces() throws Unfit {
        if (pieceRows == 1 || layout.key().parts().isEmpty()) {
            throw new Unfit("more than " + MOST_ROWS + " rows or " + (MOST_BYTES >> 20) + " MiB would have to be copied at once");
        }
        pieceRows = Math.max(1, pieceRows / 4);
    }

    private boolean step(final Steps.Step step) throws Unfit, Steps.Abandoned, InterruptedException {
        final boolean isDone = context.steps().run("the repair of " + layout.table() + " on " + target.name(), step);
        if (unfitBecause != null) {
            throw new Unfit(unfitBecause);
        }
        return isDone;
    }

    /** The first of the waiting ranges: several small ones, or the beginning of one, which is cut in two for that. */
    private List<Range> nextPiece() throws StepFailure, InterruptedException {
        final List<Range> small = new ArrayList<>();
        long rows = 0;
        for (final DifferingRows each : waiting) {
            rows += Math.max(each.rows, ROWS_PER_RANGE);
            if (rows > pieceRows) {
                break;
            }
            small.add(each.range);
        }
        if (small.size() > 1) {
            return small;
        }
        final DifferingRows whole = waiting.getFirst();
        Range beginning = whole.range;
        for (final Server node : List.of(source, target)) {
            final Range known = beginning;
            final List<ChunkKey.Value> end = read(node, same -> layout.boundary(same, known, pieceRows));
            beginning = end.isEmpty() || end.equals(known.after()) ? known : new Range(known.after(), end);
        }
        if (!beginning.equals(whole.range)) {
            waiting.removeFirst();
            waiting.addFirst(new DifferingRows(layout, new Range(beginning.through(), whole.range.through()), whole.rows));
            waiting.addFirst(new DifferingRows(layout, beginning, pieceRows));
        }
        return List.of(beginning);
    }

    private <T> T read(final Server node, final Nodes.Read<T> read) throws StepFailure, InterruptedException {
        return context.snapshot().read(List.of(node), layout.table().name(), read).values().iterator().next();
    }

    private Outcome copy(final List<Range> piece) throws StepFailure, InterruptedException {
        final String condition = piece.stream().map(layout.key()::condition).collect(Collectors.joining(" OR "));
        final Nodes.Read<Digest> digest = node -> layout.digest(node, condition);
        if (read(source, digest).equals(read(target, digest))) {
            return Outcome.COPIED;
        }
        final RowLiterals literals = read(target, node -> RowLiterals.of(node, layout.table()));
        for (final Server node : List.of(source, target)) {
            final RowLiterals.Size size = read(node, same -> literals.measure(same, layout.key().hint() + " WHERE " + condition));
            if (size.rows() > MOST_ROWS || size.bytes() > MOST_BYTES) {
                return Outcome.TOO_LARGE;
            }
        }
        // It is never reset, since a new session would replicate what it writes.
        final Server writer = target.anotherSession();
        try {
            writer.limitWaitForAnswers();
            writer.workAlone();
            writer.run("SET SESSION foreign_key_checks = 0, unique_checks = 1, sql_safe_updates = 0, innodb_lock_wait_timeout = "
                + (writer.isMariaDb() ? 0 : 1) + ", " + RowLiterals.SETTINGS);
            writer.run("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE"); // the hold makes locks on gaps needless
            final Rewritten rewritten = rewrite(writer, literals, condition);
            requireSameTable(writer);
            if (unfitBecause == null && !context.nodes().read(List.of(source), null, digest).containsValue(rewritten.digest)) {
                unfitBecause = "the server stores other values than it is given, as in a generated column";
            }
            if (unfitBecause == null) {
                saver.save(condition, literals.insert(), rewritten.former);
                writer.run("COMMIT");
            }
            return Outcome.COPIED;
        } catch (final StepFailure failure) {
            return outcomeOf(failure);
        } finally {
            writer.endTransaction();
            writer.disconnect();
            context.snapshot().close();
        }
    }

    /** Fails unless the target has committed nothing between the seqno of the source's snapshot and the writer's last statement. */
    private Rewritten rewrite(final Server writer, final RowLiterals literals, final String condition)
        throws StepFailure, InterruptedException {
        final String rest = layout.key().hint() + " WHERE " + condition;
        final CompletableFuture<List<String>> right = new CompletableFuture<>();
        return context.snapshot().<Optional<Rewritten>>renew(node -> {
            final List<String> rows = new ArrayList<>();
            if (node == source) {
                literals.read(node, rest, (row, isExact) -> {
                    unfitBecause = isExact ? unfitBecause : "a JSON value has no exact literal";
                    rows.add(row);
                });
                right.complete(rows);
            }
            if (node != target) {
                return Optional.empty();
            }
            writer.run("ROLLBACK"); // a meeting may try several times, and START TRANSACTION would commit the try before
            writer.run("START TRANSACTION");
            literals.read(writer, rest + " FOR UPDATE NOWAIT", (row, isExact) -> rows.add(row));
            writer.run("DELETE " + layout.table().quoted() + " FROM " + layout.table().quoted() + rest); // only this form takes a hint
            insert(writer, literals.insert(), await(right));
            return Optional.of(new Rewritten(rows, layout.digest(writer, condition)));
        }).values().stream().flatMap(Optional::stream).findAny().orElseThrow();
    }

    /** The source's thread may have failed before it has read. Its failure is then reported in place of this one. */
    private List<String> await(final CompletableFuture<List<String>> rows) throws StepFailure {
        final Duration patience = context.snapshot().maxPause();
        final List<String> read = rows.copy().completeOnTimeout(null, patience.toNanos(), TimeUnit.NANOSECONDS).join();
        if (read == null) {
            throw new StepFailure(StepFailure.Kind.NO_COMMON_SEQNO, source, "the node has not read the rows within " + patience.toMillis()
                + " ms. Raise --max-pause");
        }
        return read;
    }

    private static void insert(final Server writer, final String insert, final List<String> rows) throws StepFailure {
        final StringBuilder values = new StringBuilder();
        for (int i = 0; i < rows.size(); i++) {
            values.append(values.isEmpty() ? "" : ", ").append(rows.get(i));
            if (i == rows.size() - 1 || values.length() + rows.get(i + 1).length() > STATEMENT_LENGTH) {
                writer.run(insert + values);
                values.setLength(0);
            }
        }
    }

    /** Both sessions have the table's metadata lock, so what is read here held while the rows were written. */
    private void requireSameTable(final Server writer) throws StepFailure {
        for (final Server node : List.of(source, writer)) {
            final Optional<TableDefinition> definition = TableDefinition.read(node, layout.table());
            if (definition.isEmpty() || !TableLayout.read(node, layout.table(), definition.get()).columns().equals(layout.columns())) {
                throw new StepFailure(StepFailure.Kind.REJECTED, node, "DDL has changed the table. Run the repair again");
            }
        }
        obstacle(writer, layout.table()).ifPresent(reason -> unfitBecause = reason);
    }

    private Outcome outcomeOf(final StepFailure failure) throws StepFailure {
        if (failure.errorCode() == ER_DUP_ENTRY) {
            return Outcome.COLLIDES;
        }
        if (ROWS_REFUSED.contains(failure.errorCode())) {
            unfitBecause = "the server refuses a row: " + failure.reason();
            return Outcome.COPIED;
        }
        pieceRows = Math.max(1, pieceRows / 2); // a smaller piece needs a shorter hold, and meets fewer clients
        throw failure.errorCode() == ER_LOCK_NOWAIT ? new StepFailure(StepFailure.Kind.DISTURBED, target, failure.reason()) : failure;
    }
}
