// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

import io.carillon.jepsen.checker.Anomaly;
import io.carillon.jepsen.workload.Finding;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the nodes with what clients were told, and in the end with each other.
 *
 * <p><b>Threading:</b> any thread.
 */
final class DdlJudge {
    private static final int SHOWN_MAX = 20;

    private final DdlLedger ledger;
    private final Ballast ballast;
    private final List<String> tables;
    private final Set<String> lostDdl = new LinkedHashSet<>();
    private final List<String> lostRows = new ArrayList<>();
    /** By subject, what each node has of it in the end. */
    private final Map<String, Map<String, String>> ends = new LinkedHashMap<>();

    DdlJudge(final DdlLedger ledger, final Ballast ballast, final List<String> tables) {
        this.ledger = ledger;
        this.ballast = ballast;
        this.tables = tables;
    }

    /** Returns the node's definitions by table. A later DROP hides a lost ADD, so this is also called while the run goes on. */
    Map<String, String> checkDefinitions(final int node, final Statement statement) throws SQLException {
        final DdlLedger.Acknowledged before = ledger.acknowledged();
        final Map<String, String> definitions = new LinkedHashMap<>();
        for (final String table : tables) {
            try (ResultSet found = statement.executeQuery("SHOW CREATE TABLE " + table)) {
                found.next();
                definitions.put(table, found.getString(2).replaceFirst(" AUTO_INCREMENT=\\d+", "")); // each node has its own next value
            }
            ledger.contradictions(before, table, definitions.get(table)).forEach(words -> lost(node, words));
        }
        return definitions;
    }

    synchronized void lost(final int node, final String words) {
        lostDdl.add("on " + name(node) + " " + words);
    }

    /** Reads a node when nobody writes any more. */
    synchronized void readEnd(final int node, final Statement statement) throws SQLException {
        checkDefinitions(node, statement).forEach((table, definition) -> noteEnd("the definition of " + table, node, definition));
        final Ballast.Contents contents = ballast.read(statement);
        noteEnd("the contents of " + Ballast.TABLE, node, contents.digest());
        if (!contents.lost().isEmpty()) {
            lostRows.add(name(node) + " lacks " + contents.lost().size() + " acknowledged rows, the first with k = "
                + contents.lost().first());
        }
    }

    synchronized void noteEnd(final String subject, final int node, final String value) {
        ends.computeIfAbsent(subject, absent -> new LinkedHashMap<>()).put(name(node), value);
    }

    synchronized List<Finding> findings() {
        final List<Finding> findings = new ArrayList<>();
        findings.add(finding("every acknowledged DDL statement is there", "lost-ddl", List.copyOf(lostDdl)));
        if (!ends.isEmpty()) { // otherwise the nodes have not come back, which is a finding of its own
            findings.add(finding("every acknowledged row of the ballast is there", "lost", lostRows));
            findings.add(finding("all nodes have the same definitions and the same ballast", "nodes-differ", ends.entrySet().stream()
                .filter(end -> Set.copyOf(end.getValue().values()).size() > 1).map(end -> end.getKey() + ": " + end.getValue()).toList()));
        }
        return findings;
    }

    static Finding finding(final String promise, final String anomaly, final List<String> wrong) {
        return new Finding(promise, wrong.isEmpty(),
            wrong.stream().limit(SHOWN_MAX).map(words -> new Anomaly(anomaly, words, List.of())).toList());
    }

    private static String name(final int node) {
        return "n" + (node + 1);
    }
}
