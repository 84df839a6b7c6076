// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dependency graphs and the definition of a model say the same of every small history whose lists are read in the end. */
class BruteForceJudgeTest {
    private static final int HISTORIES = Integer.getInteger("carillon.fuzz.histories", 40_000);

    @Test
    @Tag("full")
    void graphsAndDefinitionsAgree() {
        final SmallHistories histories = new SmallHistories(7);
        final Map<Model, Integer> valid = new HashMap<>();
        for (int nth = 0; nth < HISTORIES; nth++) {
            final List<Transaction> history = histories.next(2 + nth % 4);
            final TransactionJudge judge = new TransactionJudge(new ListAppendDependencies(history));
            for (final Model model : Model.all()) {
                if (model.isolation() == Model.Isolation.SNAPSHOT_ISOLATION || model.isolation() == Model.Isolation.SERIALIZABLE) {
                    final HistoryVerdict verdict = judge.judge(model);
                    assertEquals(BruteForce.isValid(history, model), verdict.valid(), () -> model + " " + history + " " + verdict);
                    valid.merge(model, verdict.valid() ? 1 : 0, Integer::sum);
                }
            }
        }
        assertEquals(6, valid.size());
        valid.forEach((model, count) -> assertTrue(count > HISTORIES / 20 && count < HISTORIES - HISTORIES / 20, model + " " + count));
    }
}
