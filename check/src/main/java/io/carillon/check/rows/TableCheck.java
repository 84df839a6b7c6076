// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import io.carillon.check.report.Difference;
import io.carillon.check.report.Findings;
import io.carillon.check.report.ProgressBar;
import io.carillon.check.rows.Bisection.Compared;
import io.carillon.check.rows.ChunkKey.Range;
import io.carillon.check.snapshot.CommonSnapshot;
import io.carillon.check.snapshot.Steps;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares one table: its definition, and then its rows chunk by chunk.
 *
 * <p>A snapshot does not protect from DDL: after TRUNCATE or RENAME one node can show another table than the next. So nothing is reported
 * before it was seen again in a new snapshot, in which each node has locked the table since that snapshot's seqno.
 */
public final class TableCheck {
    private static final Duration TIME_PER_CHUNK = Duration.ofMillis(100);
    private static final long FIRST_CHUNK_ROWS = 2000;
    private static final long FIRST_CHUNK_ROWS_IF_LARGE = 32;
    private static final long MOST_CHUNK_ROWS = 200_000;
    private static final int FASTEST_GROWTH = 4;
    private static final int SPLITS_PER_TABLE = 500;
    private static final int MOST_RESTARTS = 3;
    private static final String INNODB = "InnoDB";
    /** Other engines keep their rows in other tables or on other servers, or keep none. */
    private static final Set<String> ENGINES_WITH_ROWS = Set.of(INNODB, "MyISAM", "Aria", "MEMORY", "CSV", "ARCHIVE");

    /**
     * What all tables of a check share.
     *
     * @param chunkRows 0: as many as take a tenth of a second.
     */
    public record Context(Nodes nodes, CommonSnapshot snapshot, Steps steps, Findings findings, ProgressBar progress, long chunkRows) {
    }

    private final Context context;
    private final Nodes nodes;
    private final CommonSnapshot snapshot;
    private final Findings findings;
    private final TableName table;
    private @Nullable TableLayout layout;
    /** False from the beginning of a step to its end, since the reason of a failure may be DDL. */
    private boolean isLayoutCurrent;
    private boolean hasSnapshots;
    private boolean isDone;
    private List<ChunkKey.Value> after = List.of();
    private long chunkRows;
    private int restarts;
    private int splitsLeft = SPLITS_PER_TABLE;
    /** The latest range that differs. It is reported when the next one does not continue it. */
    private @Nullable Compared unreported;

    public TableCheck(final Context context, final TableName table) {
        this.context = context;
        this.nodes = context.nodes();
        this.snapshot = context.snapshot();
        this.findings = context.findings();
        this.table = table;
    }

    public void run() throws Steps.Abandoned, InterruptedException {
        try {
            while (!isDone) {
                if (!context.steps().run("table " + table, this::compareChunk)) {
                    return;
                }
            }
            findings.countTable();
        } finally {
            report();
        }
    }

    private void compareChunk() throws StepFailure, InterruptedException {
        if (!isLayoutCurrent) {
            final Map<Server, Optional<TableDefinition>> definitions =
                snapshot.read(nodes.all(), null, node -> TableDefinition.read(node, table));
            if (!adopt(definitions, false)) {
                lock();
                snapshot.close();
                isLayoutCurrent = true;
                return;
            }
        }
        final TableLayout used = layout;
        if (isDone || used == null) {
            return;
        }
        isLayoutCurrent = false;
        final long beganNs = System.nanoTime();
        final Range range = new Range(after, chunkEnd(used));
        final Compared chunk = compare(used, range);
        adaptChunkRows(System.nanoTime() - beganNs);
        if (!chunk.differs() || confirm(used, chunk)) {
            final long rows = chunk.fullest().getValue().rows();
            findings.countRows(rows);
            context.progress().advance(rows);
            after = range.through();
            isDone = after.isEmpty();
        }
        isLayoutCurrent = true;
    }

    private List<ChunkKey.Value> chunkEnd(final TableLayout used) throws StepFailure, InterruptedException {
        final List<ChunkKey.Value> end = snapshot.read(List.of(nodes.all().getFirst()), table.name(),
            node -> used.boundary(node, new Range(after, List.of()), chunkRows)).values().iterator().next();
        return end.equals(after) ? List.of() : end; // a key that the server finds greater than itself must not make the check endless
    }

    private Compared compare(final TableLayout used, final Range range) throws StepFailure, InterruptedException {
        return new Compared(range, snapshot.read(nodes.all(), table.name(), node -> used.digest(node, range)));
    }

    private void adaptChunkRows(final long tookNs) {
        if (context.chunkRows() == 0) {
            chunkRows = Math.clamp(chunkRows * TIME_PER_CHUNK.toNanos() / Math.max(1, tookNs), 1,
                Math.min(FASTEST_GROWTH * chunkRows, MOST_CHUNK_ROWS));
        }
    }

    /** Compares a chunk again under the table's lock, and records what differs. Returns false if DDL has changed the layout. */
    private boolean confirm(final TableLayout used, final Compared suspect) throws StepFailure, InterruptedException {
        lock();
        final boolean isUnchanged = !isDone && used.equals(layout);
        if (isUnchanged) {
            final Compared chunk = compare(used, suspect.range());
            if (!hasSnapshots && chunk.differs() && !chunk.equals(suspect)) {
                throw new StepFailure(StepFailure.Kind.DISTURBED, null, "the table keeps changing, and its engine has no snapshots");
            }
            final Bisection bisection = new Bisection(nodes, snapshot, used, splitsLeft);
            bisection.narrow(chunk).forEach(this::record);
            splitsLeft = bisection.splitsLeft();
        }
        snapshot.close();
        return isUnchanged;
    }

    /** Opens a new snapshot with the table locked, and compares the definitions that the nodes have at its seqno. */
    private void lock() throws StepFailure, InterruptedException {
        adopt(snapshot.renew(node -> TableDefinition.lockAndRead(node, table)), true);
    }

    /**
     * Takes the layout from the nodes, or ends the table's check if there are no rows to compare. Definitions that differ are reported if
     * they were read at one seqno; otherwise this only returns false.
     */
    private boolean adopt(final Map<Server, Optional<TableDefinition>> definitions, final boolean isAtOneSeqno)
        throws StepFailure, InterruptedException {
        final List<List<Difference.Group>> variants = nodes.bySeries().stream().map(series -> variants(definitions, series))
            .filter(groups -> groups.size() > 1).toList();
        final List<String> engines = definitions.values().stream().map(each -> each.map(TableDefinition::engine).orElse("")).toList();
        final boolean hasRows = ENGINES_WITH_ROWS.containsAll(engines);
        final List<TableLayout> layouts = !hasRows ? List.of()
            : List.copyOf(snapshot.read(nodes.all(), null, node -> TableLayout.read(node, table)).values());
        final boolean isAlike = hasRows ? layouts.stream().map(TableLayout::columns).distinct().count() == 1
            : Set.copyOf(engines).size() == 1;
        if (!isAtOneSeqno && (!variants.isEmpty() || !isAlike || engines.contains(""))) {
            return false;
        }
        // Definitions of different series are never equal as text. They count if they have other columns, or if a table is missing.
        (variants.isEmpty() && !isAlike ? List.of(variants(definitions, nodes.all())) : variants)
            .forEach(groups -> findings.add(new Difference("table", table.database(), table.name(), null, groups)));
        if (hasRows && isAlike) {
            hasSnapshots = engines.stream().allMatch(INNODB::equals);
            use(Set.copyOf(layouts).size() == 1 ? layouts.getFirst() : new TableLayout(table, layouts.getFirst().columns(), ChunkKey.NONE));
            return true;
        }
        isDone = true;
        if (!isAlike && !engines.contains("")) {
            findings.unchecked("rows of " + table, "the nodes have different columns or engines");
        } else if (isAlike && !Set.of("", TableDefinition.SEQUENCE).contains(engines.getFirst())) {
            findings.note("The rows of " + table + " are not compared: its engine is " + engines.getFirst() + ".");
        }
        return true;
    }

    private static List<Difference.Group> variants(final Map<Server, Optional<TableDefinition>> definitions, final List<Server> some) {
        final Map<Server, Optional<TableDefinition>> chosen = new LinkedHashMap<>(definitions);
        chosen.keySet().retainAll(some);
        return Difference.groupsOf(chosen,
            (names, each) -> new Difference.Group(names, null, each.map(TableDefinition::text).orElse(null)));
    }

    private void use(final TableLayout current) {
        if (layout == null) {
            chunkRows = context.chunkRows() > 0 ? context.chunkRows()
                : current.hasLargeColumns() ? FIRST_CHUNK_ROWS_IF_LARGE : FIRST_CHUNK_ROWS;
        } else if (!layout.key().equals(current.key()) && !after.isEmpty()) {
            report();
            after = List.of();
            if (++restarts > MOST_RESTARTS) {
                findings.unchecked("table " + table, "DDL has changed its key " + restarts + " times during the check");
                isDone = true;
            }
        }
        layout = current;
    }

    private void record(final Compared next) {
        if (unreported != null && unreported.continuesWith(next)) {
            unreported = unreported.joinedWith(next);
        } else {
            report();
            unreported = next;
        }
    }

    private void report() {
        if (unreported != null && layout != null) {
            findings.add(new Difference("rows", table.database(), table.name(), layout.key().readableCondition(unreported.range()),
                unreported.groups()));
        }
        unreported = null;
    }
}
