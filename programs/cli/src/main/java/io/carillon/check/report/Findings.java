// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.report;

import io.carillon.sql.NodeDiscovery;
import io.carillon.sql.Server;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** What a check has compared and found so far. Only the main thread uses it. */
public final class Findings implements NodeDiscovery.Listener {
    /** Further differences are only counted, so that memory does not grow with the damage. */
    private static final int MOST_DIFFERENCES = 1000;

    /** Why the rows of a table are not compared, whose definitions differ. */
    public static final String OTHER_COLUMNS = "the nodes have different columns or engines";

    /** The outcome of the whole check. */
    public enum Result {
        EQUAL(0), DIFFERENT(1), INCOMPLETE(3);

        private final int exitStatus;

        Result(final int exitStatus) {
            this.exitStatus = exitStatus;
        }

        public int exitStatus() {
            return exitStatus;
        }
    }

    /** Something that should have been compared, and was not. */
    record Unchecked(String what, String reason) {
    }

    private final int mostDifferences;
    private final Consumer<Difference> listener;
    final List<Server> nodes = new ArrayList<>();
    final Set<Difference> differences = new LinkedHashSet<>();
    final Set<Unchecked> unchecked = new LinkedHashSet<>();
    final Set<String> notes = new LinkedHashSet<>();
    private final Map<String, Long> rowsByTable = new HashMap<>();
    private final Set<String> wholeTables = new HashSet<>();
    long differencesOmitted;
    long definitions;
    long firstSeqno = -1;
    long lastSeqno = -1;
    long longestPauseMs;
    private final long beganNs = System.nanoTime();

    public Findings() {
        this(MOST_DIFFERENCES, difference -> { });
    }

    /** {@code listener} hears of every difference at once, also of those that are only counted. */
    public Findings(final int mostDifferences, final Consumer<Difference> listener) {
        this.mostDifferences = mostDifferences;
        this.listener = listener;
    }

    @Override
    public void found(final List<Server> all) {
        nodes.addAll(all);
    }

    /** Returns false if the difference is only counted. */
    public boolean add(final Difference difference) {
        listener.accept(difference);
        final boolean hasRoom = differences.size() < mostDifferences;
        if (hasRoom) {
            differences.add(difference);
        } else {
            differencesOmitted++;
        }
        return hasRoom;
    }

    public List<Difference> differences() {
        return List.copyOf(differences);
    }

    public boolean hasOmittedDifferences() {
        return differencesOmitted > 0;
    }

    /** Makes the check incomplete. */
    @Override
    public void unchecked(final String what, final String reason) {
        unchecked.add(new Unchecked(what, reason));
    }

    public List<String> reasonsOfUnchecked() {
        return unchecked.stream().map(each -> each.what() + ": " + each.reason()).toList();
    }

    /** The same without the rows of tables whose definitions are reported as different. */
    public List<String> reasonsOfFailures() {
        return unchecked.stream().filter(each -> !each.reason().equals(OTHER_COLUMNS)).map(each -> each.what() + ": " + each.reason())
            .toList();
    }

    /** Says what is left out on purpose. */
    @Override
    public void note(final String text) {
        notes.add(text);
    }

    public List<String> notes() {
        return List.copyOf(notes);
    }

    public void countDefinitions(final long count) {
        definitions += count;
    }

    /** A table that is compared again counts once. */
    public void countTable(final String name, final long rows, final boolean isWhole) {
        rowsByTable.put(name, rows);
        if (isWhole) {
            wholeTables.add(name);
        }
    }

    long tables() {
        return wholeTables.size();
    }

    long rows() {
        return rowsByTable.values().stream().mapToLong(Long::longValue).sum();
    }

    public void snapshotAt(final long seqno) {
        firstSeqno = firstSeqno < 0 ? seqno : firstSeqno;
        lastSeqno = seqno;
    }

    public void paused(final long milliseconds) {
        longestPauseMs = Math.max(longestPauseMs, milliseconds);
    }

    public Result result() {
        return !differences.isEmpty() || differencesOmitted > 0 ? Result.DIFFERENT : unchecked.isEmpty() ? Result.EQUAL : Result.INCOMPLETE;
    }

    double seconds() {
        return Math.round((System.nanoTime() - beganNs) / 1e7) / 100.0;
    }
}
