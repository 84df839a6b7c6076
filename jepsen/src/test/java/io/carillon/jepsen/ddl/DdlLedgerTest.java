// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.ddl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.jepsen.ddl.Change.Effect;
import io.carillon.jepsen.workload.Finding;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A definition is wrong only if it contradicts an answer that a client had before the read began. */
class DdlLedgerTest {
    private static final Change ADD = new Change("t", Effect.ADDS, "column_1", "");
    private static final Change DROP = new Change("t", Effect.DROPS, "column_1", "");
    private static final String WITH = "CREATE TABLE `t` (`column_1` int)";
    private static final String WITHOUT = "CREATE TABLE `t` (`column_10` int)";

    private final DdlLedger ledger = new DdlLedger();

    @Test
    void acknowledgedStatementsMustShow() {
        acknowledge(ADD);
        assertEquals(List.of(), contradictions(WITH));
        assertEquals(List.of("t lacks column_1, whose ADD was acknowledged"), contradictions(WITHOUT));
        acknowledge(DROP);
        assertEquals(List.of(), contradictions(WITHOUT));
        assertEquals(List.of("t has column_1, whose DROP was acknowledged"), contradictions(WITH));
    }

    @Test
    void statementsWithoutAnAnswerMayShowOrNot() {
        ledger.sending(ADD);
        assertEquals(List.of(), contradictions(WITH));
        assertEquals(List.of(), contradictions(WITHOUT));
        acknowledge(DROP);
        assertEquals(List.of(), contradictions(WITH), "the ADD may have been ordered after the DROP");
    }

    @Test
    void statementsDuringAReadMayShowOrNot() {
        final DdlLedger.Acknowledged beforeAdd = ledger.acknowledged();
        acknowledge(ADD);
        assertEquals(List.of(), ledger.contradictions(beforeAdd, "t", WITHOUT));
        final DdlLedger.Acknowledged beforeDrop = ledger.acknowledged();
        ledger.sending(DROP);
        assertEquals(List.of(), ledger.contradictions(beforeDrop, "t", WITHOUT));
        ledger.done(DROP);
        assertEquals(List.of(), ledger.contradictions(beforeDrop, "t", WITH));
    }

    @Test
    void tablesDoNotGrowWithoutBound() {
        final Changes changes = new Changes(new Random(1), List.of("t"), ledger);
        for (int count = 0; count < 1000; count++) {
            final Change change = changes.next();
            acknowledge(change);
            assertTrue(ledger.droppable(change.table()).size() <= Changes.ADDED_MAX, change.sql());
        }
    }

    @Test
    void nodesThatEndDifferentlyAreSeen() {
        final DdlJudge judge = new DdlJudge(ledger, new Ballast(1), List.of("t"));
        judge.noteEnd("t", 0, WITH);
        judge.noteEnd("t", 1, WITH);
        assertTrue(judge.findings().stream().allMatch(Finding::kept));
        judge.noteEnd("t", 2, WITHOUT);
        assertEquals(1, judge.findings().stream().filter(finding -> !finding.kept()).count());
    }

    private void acknowledge(final Change change) {
        ledger.sending(change);
        ledger.done(change);
    }

    private List<String> contradictions(final String definition) {
        return ledger.contradictions(ledger.acknowledged(), "t", definition);
    }
}
