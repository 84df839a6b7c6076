// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.repair;

import io.carillon.check.ClusterCheck;
import io.carillon.check.report.Difference;
import io.carillon.check.report.Findings;
import io.carillon.check.report.FindingsText;
import io.carillon.check.report.ProgressBar;
import io.carillon.check.rows.LocalTables;
import io.carillon.check.rows.RowCopy;
import io.carillon.check.rows.TableCheck;
import io.carillon.check.rows.TableLedger;
import io.carillon.check.rows.TableName;
import io.carillon.check.snapshot.CommonSnapshot;
import io.carillon.check.snapshot.Pace;
import io.carillon.check.snapshot.Steps;
import io.carillon.sql.NodeDiscovery;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import io.carillon.wsrep.Suspect;
import io.carillon.wsrep.text.Remedy;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The course of a repair: compare, show the plan, ask, repair, and compare again what had differed. Rows come before snapshots, so that a
 * donor is right in everything.
 */
public final class Repair {
    /** Each of them has a range in memory. */
    private static final int MOST_DIFFERENCES = 100_000;
    /** A client's cascade can spoil a repaired row again, but not time after time. */
    private static final int MOST_COPIES = 3;

    /** Whoever has started the repair. */
    public interface Operator {
        void tell(String line);

        /** Whether the plan that was just told is to be carried out. */
        boolean agrees();

        /** Restarts the server of a node that has left the cluster, or has somebody do that. */
        void restart(String node, boolean isMariaDb) throws StepFailure, InterruptedException;

        /** A comparison that began at that time has found the nodes equal in {@code suspects}; in everything if there are none. */
        void foundEqual(List<Suspect> suspects, List<String> nodes, long beganMs);
    }

    /** Logs in at all nodes. */
    public interface Connector {
        Nodes connect(NodeDiscovery.Listener listener) throws StepFailure, InterruptedException;
    }

    /**
     * What the operator has chosen.
     *
     * @param from the node that is right; null if the majority is.
     * @param saveTo the file for what is replaced.
     * @param patience how long a node may take to come back with its snapshot.
     */
    public record Settings(List<String> databases, List<String> tables, @Nullable String from, boolean allowsSnapshots, Path saveTo,
        Duration maxPause, int maxLoad, Duration timeout, Duration patience) {
    }

    private record Place(String node, TableName table) {
    }

    private final Settings settings;
    private final Connector connector;
    private final Operator operator;
    private final ProgressBar progress;
    private final SavedRows saved;
    /** Why rows cannot be copied to a place; empty if they can. */
    private final Map<Place, String> obstacles = new HashMap<>();
    private final Set<RepairPlan.Copy> agreedCopies = new HashSet<>();
    private final Set<String> agreedSnapshots = new HashSet<>();
    private final Set<String> replaced = new HashSet<>();
    private Nodes nodes = new Nodes(List.of());
    private Findings findings = newFindings();
    private TableLedger ledger = new TableLedger();
    private boolean hasAgreed;
    /** Why not all that a snapshot would replace was compared; empty if it was. */
    private String unknown = "";

    public Repair(final Settings settings, final Connector connector, final Operator operator, final ProgressBar progress) {
        this.settings = settings;
        this.connector = connector;
        this.operator = operator;
        this.progress = progress;
        saved = new SavedRows(settings.saveTo());
    }

    private static Findings newFindings() {
        return new Findings(MOST_DIFFERENCES, difference -> { });
    }

    /** The result says how the nodes are in the end. It is incomplete if the repair has failed. */
    public Findings.Result run() throws InterruptedException {
        try (saved) {
            return repair();
        } catch (final StepFailure | Steps.Abandoned failure) {
            return fail(String.valueOf(failure.getMessage()));
        } catch (final UncheckedIOException failure) {
            return fail("nothing is replaced before it is saved, and " + settings.saveTo() + " cannot be written ("
                + (failure.getCause() instanceof FileAlreadyExistsException ? "it exists" : Remedy.of(failure.getCause()))
                + "). Name another file with --save-to");
        } finally {
            nodes.close();
            if (saved.isOpen()) {
                tell("What was replaced is saved in " + settings.saveTo() + ".");
            }
        }
    }

    private Findings.Result fail(final String reason) {
        progress.clear();
        tell("The repair has stopped: " + reason + ".");
        return Findings.Result.INCOMPLETE;
    }

    private Findings.Result repair() throws StepFailure, Steps.Abandoned, InterruptedException {
        nodes = connector.connect(findings);
        if (settings.from() != null && !names().contains(settings.from())) {
            throw new StepFailure("--from names " + settings.from() + ", and the nodes are " + String.join(", ", names()));
        }
        final List<String> notesOnNodes = findings.notes();
        final long beganMs = System.currentTimeMillis();
        final boolean isWhole = settings.databases().isEmpty() && settings.tables().isEmpty();
        new ClusterCheck(context(), ledger, settings.databases(), settings.tables()).run();
        progress.clear();
        final boolean isComplete = findings.reasonsOfFailures().isEmpty();
        if (findings.differences().isEmpty()) {
            FindingsText.of(findings).lines().forEach(operator::tell);
            if (isWhole && isComplete && nodes.areOfOneSeries()) {
                operator.foundEqual(List.of(), names(), beganMs);
            }
            return findings.result();
        }
        notesOnNodes.forEach(note -> tell("Note: " + note));
        findings.reasonsOfFailures().forEach(reason -> tell("NOT COMPARED " + reason));
        final boolean isCapped = findings.hasOmittedDifferences();
        unknown = !isWhole ? "only the chosen tables were compared. Run the repair without --database and --table"
            : !isComplete ? "not everything could be compared"
            : !nodes.areOfOneSeries() ? "the servers are of different series. Finish the upgrade first"
            : isCapped ? "the nodes differ in too many places to save them. Run the repair again" : "";
        if (settings.from() == null && !hasAllMembers()) {
            throw new StepFailure("no majority can be told without all nodes. Name the node that is right with --from NODE");
        }
        for (int copies = 0; !findings.differences().isEmpty();) {
            final RepairPlan plan = new RepairPlan(findings.differences(), ledger, names(), settings.from(), replaced, this::obstacle);
            final boolean copiesRows = !plan.copies().isEmpty() && copies++ < MOST_COPIES;
            if (!agree(plan, copiesRows)) {
                return Findings.Result.DIFFERENT;
            }
            if (copiesRows) {
                copyRows(plan);
            } else {
                replaceNode(plan);
            }
            compareAgain();
        }
        tell(isComplete && !isCapped ? "The nodes are equal now in all that had differed."
            : "All that was found is repaired, but not everything was compared. Run the repair again.");
        return isComplete && !isCapped ? Findings.Result.EQUAL : Findings.Result.INCOMPLETE;
    }

    private boolean hasAllMembers() throws StepFailure {
        final Server first = nodes.all().getFirst();
        first.reset();
        return NodeDiscovery.addressesInView(first).size() <= nodes.all().size();
    }

    /** Shows the plan if it is new to the operator, or cannot be carried out. Returns whether its next step is to be taken. */
    private boolean agree(final RepairPlan plan, final boolean copiesRows) throws StepFailure {
        final String refusal = whyNoSnapshot(plan);
        final boolean isPossible = copiesRows || (!plan.snapshots().isEmpty() && refusal.isEmpty() && plan.copies().isEmpty());
        if (isPossible && hasAgreed && agreedCopies.containsAll(plan.copies().keySet())
            && (!refusal.isEmpty() || agreedSnapshots.containsAll(plan.snapshots()))) {
            return true;
        }
        tell(hasAgreed ? "This is left:" : "The nodes differ. This is the plan:");
        plan.text().forEach(this::tell);
        if (!refusal.isEmpty()) {
            tell("No snapshot is taken, because " + refusal + ".");
        } else if (!plan.snapshots().isEmpty()) {
            tell("The rows and definitions that differ are saved first, but no accounts, and no rows of tables that stay local.");
        }
        if (!isPossible || !operator.agrees()) {
            tell(hasAgreed ? "The nodes still differ." : "Nothing was changed.");
            return false;
        }
        saved.open();
        hasAgreed = true;
        agreedCopies.addAll(plan.copies().keySet());
        agreedSnapshots.addAll(refusal.isEmpty() ? plan.snapshots() : Set.of());
        return true;
    }

    /** It completes "because", and is empty if the plan has no snapshot, or if its snapshots may be taken. */
    private String whyNoSnapshot(final RepairPlan plan) throws StepFailure {
        if (plan.snapshots().isEmpty()) {
            return "";
        }
        if (!settings.allowsSnapshots()) {
            return "--rows-only forbids it";
        }
        if (!unknown.isEmpty()) {
            return unknown;
        }
        if (plan.hasUndecided() || plan.donors().isEmpty()) {
            return "no node is known to be right in everything. Choose one with --from NODE";
        }
        if (plan.snapshots().stream().anyMatch(replaced::contains)) {
            return "the node differs although it has just had one. A snapshot has no rows of MEMORY tables";
        }
        return NodeReplacement.obstacle(nodes, node(plan.snapshots().iterator().next()), plan.donors()).orElse("");
    }

    private String obstacle(final String name, final TableName table) throws StepFailure {
        String obstacle = obstacles.get(new Place(name, table));
        if (obstacle == null) {
            node(name).reset();
            obstacle = RowCopy.obstacle(node(name), table).orElse("");
            obstacles.put(new Place(name, table), obstacle);
        }
        return obstacle;
    }

    private void copyRows(final RepairPlan plan) throws StepFailure, Steps.Abandoned, InterruptedException {
        final Findings failures = new Findings();
        final TableCheck.Context context = context(failures);
        for (final Map.Entry<RepairPlan.Copy, List<RepairPlan.Item>> each : plan.copies().entrySet()) {
            final RepairPlan.Copy copy = each.getKey();
            tell("Rewriting rows of " + copy.table() + " on " + copy.target() + ".");
            try {
                RowCopy.run(context, node(copy.source()), node(copy.target()),
                    each.getValue().stream().map(item -> Objects.requireNonNull(item.rows())).toList(),
                    (condition, insert, rows) -> saved.addRows(copy.target(), copy.table(), condition, insert, rows));
            } catch (final RowCopy.Unfit unfit) {
                obstacles.put(new Place(copy.target(), copy.table()), String.valueOf(unfit.getMessage()));
            }
        }
        requireComplete(failures);
    }

    private void replaceNode(final RepairPlan plan) throws StepFailure, InterruptedException {
        final Server node = node(plan.snapshots().iterator().next());
        for (final RepairPlan.Item item : plan.itemsOf(node.name())) {
            node.reset();
            saved.add(node, item);
        }
        saved.force();
        replaced.add(node.name());
        nodes = new NodeReplacement(operator, connector, settings.patience()).run(nodes, node, plan.donors());
        tell(node.name() + " is back in the cluster.");
    }

    /** A table whose definitions had differed may have rows that could not be compared then. */
    private void compareAgain() throws StepFailure, Steps.Abandoned, InterruptedException {
        final List<Suspect> suspects = findings.differences().stream().map(Difference::suspect).distinct()
            .map(suspect -> Suspect.of(suspect.database(), suspect.table(), true)).toList();
        final long beganMs = System.currentTimeMillis();
        final Set<Suspect> repaired = findings.differences().stream().map(Difference::suspect)
            .collect(Collectors.toCollection(LinkedHashSet::new));
        findings = newFindings();
        ledger = new TableLedger();
        new ClusterCheck(context(), ledger, List.of(), List.of()).run(suspects);
        progress.clear();
        requireComplete(findings);
        findings.differences().stream().map(Difference::suspect).forEach(repaired::remove);
        if (!repaired.isEmpty()) {
            operator.foundEqual(List.copyOf(repaired), names(), beganMs);
        }
    }

    private static void requireComplete(final Findings some) throws StepFailure {
        final List<String> reasons = some.reasonsOfFailures();
        if (!reasons.isEmpty()) {
            throw new StepFailure(reasons.getFirst());
        }
    }

    private TableCheck.Context context() throws StepFailure, InterruptedException {
        return context(findings);
    }

    /** A table that the operator names is repaired even if it may stay local. */
    private TableCheck.Context context(final Findings into) throws StepFailure, InterruptedException {
        nodes.forEach(Server::reset);
        final CommonSnapshot snapshot = new CommonSnapshot(nodes, settings.maxPause(), new Pace(settings.maxLoad()), into);
        return new TableCheck.Context(nodes, snapshot, new Steps(nodes, snapshot, into, settings.timeout()), into, progress, 0,
            settings.databases().isEmpty() && !settings.tables().isEmpty() ? LocalTables.NONE : LocalTables.of(nodes));
    }

    private List<String> names() {
        return nodes.all().stream().map(Server::name).toList();
    }

    private Server node(final String name) throws StepFailure {
        return nodes.all().stream().filter(node -> node.name().equals(name)).findAny()
            .orElseThrow(() -> new StepFailure(name + " has left the cluster"));
    }

    private void tell(final String line) {
        operator.tell(FindingsText.printable(line));
    }
}
