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
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares one table: its definition, and then its rows chunk by chunk.
 *
 * <p>A snapshot does not protect from DDL: after TRUNCATE or RENAME one node can show another table than the next. So nothing is reported
 * before it was seen again in a new snapshot, in which each node has locked the table since that snapshot's seqno. And the ledger
 * learns which table each node really had under the name.
 */
public final class TableCheck {
    private static final Duration TIME_PER_CHUNK = Duration.ofMillis(100);
    private static final long FIRST_CHUNK_ROWS = 2000;
    private static final long FIRST_CHUNK_ROWS_IF_LARGE = 32;
    private static final long MOST_CHUNK_ROWS = 200_000;
    private static final int FASTEST_GROWTH = 4;
    private static final int SPLITS_PER_TABLE = 500;
    private static final int MOST_RESTARTS = 3;
    /** Counting more rows in one query would break the limit on the load. */
    private static final long MOST_COUNTED_ROWS = 2_000_000;
    /** These engines keep their rows in other tables or on other servers, or keep none. */
    private static final Set<String> ENGINES_WITHOUT_ROWS = Set.of("BLACKHOLE", "CONNECT", "EXAMPLE", "FEDERATED", "MRG_MYISAM", "OQGRAPH",
        "S3", "SPHINX", "SPIDER", TableDefinition.SEQUENCE);

    /**
     * What all tables of a check share.
     *
     * @param chunkRows 0: as many as take a tenth of a second.
     * @param localTables whose rows are left out.
     */
    public record Context(Nodes nodes, CommonSnapshot snapshot, Steps steps, Findings findings, ProgressBar progress, long chunkRows,
        LocalTables localTables) {
    }

    /**
     * What one node has under the table's name.
     *
     * @param definition empty if it has no such table.
     * @param layout empty if it has no rows to compare.
     */
    private record Found(Optional<TableDefinition> definition, Optional<TableLayout> layout) {
        String engine() {
            return definition.map(TableDefinition::engine).orElse("");
        }
    }

    private final Context context;
    private final Nodes nodes;
    private final CommonSnapshot snapshot;
    private final Findings findings;
    private final TableLedger ledger;
    private final TableName table;
    private final boolean withRows;
    private final Set<TableLedger.Entry> met = ConcurrentHashMap.newKeySet();
    /** What the chunks so far had on each node, and the seqnos of their snapshots. */
    private final Map<Server, Long> rowsByNode = new HashMap<>();
    private final Set<Long> seqnos = new HashSet<>();
    private @Nullable TableLayout layout;
    /** False from the beginning of a step to its end, since the reason of a failure may be DDL. */
    private boolean isLayoutCurrent;
    private boolean hasSnapshots;
    private boolean isDone;
    private boolean exists = true;
    private boolean trustsKey = true;
    private List<ChunkKey.Value> after = List.of();
    private long chunkRows;
    private int restarts;
    private int splitsLeft = SPLITS_PER_TABLE;
    /** The latest range that differs. It is reported when the next one does not continue it. */
    private @Nullable Compared unreported;

    public TableCheck(final Context context, final TableLedger ledger, final TableName table, final boolean withRows) {
        this.withRows = withRows;
        this.context = context;
        this.nodes = context.nodes();
        this.snapshot = context.snapshot();
        this.findings = context.findings();
        this.ledger = ledger;
        this.table = table;
    }

    public void run() throws Steps.Abandoned, InterruptedException {
        ledger.takePosition(table, nodes.all()).ifPresent(this::resume);
        try {
            while (!isDone) {
                if (!context.steps().run("table " + table, this::compareChunk)) {
                    ledger.addReported(table);
                    return;
                }
            }
            ledger.addCompared(met); // a table that was renamed away leaves another identity behind, and a dropped one does not
        } catch (final Steps.Abandoned abandoned) {
            if (layout != null && !after.isEmpty()) {
                ledger.keepPosition(new TableLedger.Position(layout, after, Set.copyOf(met)));
            }
            throw abandoned;
        } finally {
            if (exists) {
                findings.countTable(table.quoted(), rowsByNode.values().stream().max(Long::compare).orElse(0L), isDone);
            }
            report();
        }
    }

    private void resume(final TableLedger.Position position) {
        use(position.layout());
        after = position.after();
        met.addAll(position.met());
        seqnos.add(-1L); // the earlier chunks' rows are not counted
    }

    private void compareChunk() throws StepFailure, InterruptedException {
        if (!isLayoutCurrent) {
            if (!adopt(snapshot.read(nodes.all(), null, node -> describe(node, TableDefinition.lockAndRead(node, table))), false)) {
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
        final long seqno = snapshot.seqno();
        final boolean lacksRows = range.through().isEmpty() && !range.after().isEmpty() && lacksRows(used, chunk);
        if (!chunk.differs()) {
            report(); // the rest of the table may take hours
        }
        if (!chunk.differs() || confirm(used, chunk)) {
            chunk.digests().forEach((node, digest) -> rowsByNode.merge(node, digest.rows(), Long::sum));
            seqnos.add(seqno);
            context.progress().advance(chunk.fullest().getValue().rows());
            after = range.through();
            isDone = after.isEmpty() && !lacksRows;
            if (lacksRows) {
                trustsKey = false;
                restart();
                layout = used.asOneChunk();
            }
        }
        isLayoutCurrent = true;
    }

    /** Rows fall between chunks where an index sorts otherwise than the server compares. Only a count at the same seqno can tell. */
    private boolean lacksRows(final TableLayout used, final Compared last) throws StepFailure, InterruptedException {
        if (!seqnos.equals(Set.of(snapshot.seqno())) || rowsByNode.values().stream().anyMatch(rows -> rows > MOST_COUNTED_ROWS)) {
            return false;
        }
        final Map<Server, Long> counts = snapshot.read(nodes.all(), table.name(), used::count);
        return last.digests().entrySet().stream().anyMatch(
            each -> !Objects.equals(counts.get(each.getKey()), rowsByNode.getOrDefault(each.getKey(), 0L) + each.getValue().rows()));
    }

    private List<ChunkKey.Value> chunkEnd(final TableLayout used) throws StepFailure, InterruptedException {
        final List<ChunkKey.Value> end = snapshot.read(List.of(nodes.all().getFirst()), table.name(),
            node -> used.boundary(node, new Range(after, List.of()), chunkRows)).values().iterator().next();
        return end.equals(after) ? List.of() : end; // a key that the server finds greater than itself must not make the check endless
    }

    private Compared compare(final TableLayout used, final Range range) throws StepFailure, InterruptedException {
        return new Compared(range, snapshot.read(nodes.all(), table.name(), node -> {
            final TableLayout.Digest digest = used.digest(node, range);
            met.addAll(ledger.identify(node, List.of(table)));
            return digest;
        }));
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
        final Map<Server, Optional<TableDefinition>> definitions = snapshot.renew(node -> {
            final Optional<TableDefinition> definition = TableDefinition.lockAndRead(node, table);
            if (definition.isEmpty()) { // no lock keeps a table that was renamed away from coming back afterwards
                met.addAll(ledger.identify(node, List.of(table)));
            }
            return definition;
        });
        adopt(snapshot.read(nodes.all(), null, node -> describe(node, Objects.requireNonNull(definitions.get(node)))), true);
    }

    /** The node's session must have the table's metadata lock. */
    private Found describe(final Server node, final Optional<TableDefinition> definition) throws StepFailure {
        met.addAll(ledger.identify(node, List.of(table)));
        final boolean hasRows = withRows && definition.isPresent() && !context.localTables().has(table, definition.get().engine())
            && !ENGINES_WITHOUT_ROWS.contains(definition.get().engine().toUpperCase(Locale.ROOT));
        return new Found(definition, hasRows ? Optional.of(TableLayout.read(node, table, definition.get())) : Optional.empty());
    }

    /**
     * Takes the layout from the nodes, or ends the table's check if there are no rows to compare. Definitions that differ are reported if
     * they were read at one seqno; otherwise this only returns false.
     */
    private boolean adopt(final Map<Server, Found> found, final boolean isAtOneSeqno) {
        final List<List<Difference.Group>> variants = nodes.bySeries().stream().map(series -> variants(found, series))
            .filter(groups -> groups.size() > 1).toList();
        final List<String> engines = found.values().stream().map(Found::engine).toList();
        final List<TableLayout> layouts = found.values().stream().flatMap(each -> each.layout().stream()).toList();
        final boolean hasRows = layouts.size() == found.size();
        final boolean isAlike = hasRows ? layouts.stream().map(TableLayout::columns).distinct().count() == 1
            : Set.copyOf(engines).size() == 1;
        if (!isAtOneSeqno && (!variants.isEmpty() || !isAlike || engines.contains(""))) {
            return false;
        }
        // Definitions of different series are never equal as text. They count if they have other columns, or if a table is missing.
        (variants.isEmpty() && !isAlike ? List.of(variants(found, nodes.all())) : variants)
            .forEach(groups -> findings.add(new Difference("table", table.database(), table.name(), null, groups)));
        found.forEach((node, each) -> each.definition().ifPresent(definition -> noteWhatIsLeftOut(node, definition)));
        if (hasRows && isAlike) {
            hasSnapshots = engines.stream().allMatch(TableDefinition.INNODB::equals);
            use(trustsKey && Set.copyOf(layouts).size() == 1 ? layouts.getFirst() : layouts.getFirst().asOneChunk());
            return true;
        }
        isDone = true;
        exists = !engines.stream().allMatch(String::isEmpty);
        if (!isAlike) {
            ledger.addReported(table);
        }
        if (!isAlike && !engines.contains("")) {
            findings.unchecked("rows of " + table, Findings.OTHER_COLUMNS);
        } else if (!exists) {
            findings.note("The table " + table + " was listed, but no node had it when its turn came.");
        } else if (withRows && isAlike && !TableDefinition.SEQUENCE.equals(engines.getFirst())) {
            findings.note("The rows of " + table + " are not compared: " + (context.localTables().has(table, engines.getFirst())
                ? "carillon.local_tables lets it stay local." : "its engine is " + engines.getFirst() + "."));
        }
        return true;
    }

    private void noteWhatIsLeftOut(final Server node, final TableDefinition definition) {
        if (definition.isVersioned()) {
            findings.note("The history of " + table + " is not compared, only its current rows.");
        }
        if (StoredConstants.hidesMembers(node, definition.text())) {
            findings.note("MySQL prints a member of an ENUM or SET of " + table + " with a question mark, which may stand for another "
                + "character. That member is compared only in the rows that have it.");
        }
    }

    private static List<Difference.Group> variants(final Map<Server, Found> found, final List<Server> some) {
        final Map<Server, Optional<TableDefinition>> chosen = new LinkedHashMap<>();
        some.forEach(node -> chosen.put(node, Objects.requireNonNull(found.get(node)).definition()));
        return Difference.groupsOf(chosen,
            (names, each) -> new Difference.Group(names, null, each.map(TableDefinition::text).orElse(null)));
    }

    private void use(final TableLayout current) {
        if (layout == null) {
            chunkRows = context.chunkRows() > 0 ? context.chunkRows()
                : current.hasLargeColumns() ? FIRST_CHUNK_ROWS_IF_LARGE : FIRST_CHUNK_ROWS;
        } else if (!layout.key().equals(current.key()) && !after.isEmpty()) {
            restart();
            if (++restarts > MOST_RESTARTS) {
                findings.unchecked("table " + table, "DDL has changed its key " + restarts + " times during the check");
                ledger.addReported(table);
                isDone = true;
            }
        }
        layout = current;
    }

    private void restart() {
        report();
        after = List.of();
        rowsByNode.clear();
        seqnos.clear();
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
            final Difference difference = new Difference("rows", table.database(), table.name(),
                layout.key().readableCondition(unreported.range()), unreported.groups());
            if (findings.add(difference)) {
                ledger.addRows(difference, new DifferingRows(layout, unreported.range(), unreported.fullest().getValue().rows()));
            }
        }
        unreported = null;
    }
}
