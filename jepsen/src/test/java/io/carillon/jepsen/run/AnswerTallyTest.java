// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.Refusal.Outcome;
import org.junit.jupiter.api.Test;

class AnswerTallyTest {
    private final AnswerTally tally = new AnswerTally();

    @Test
    void everyKindOfErrorCountsAndIsListedApart() {
        tally.succeeded(7_000_000);
        tally.refused(new Refusal(Outcome.GIVEN_UP, "the client gave it up"), 0);
        tally.refused(new Refusal(Outcome.FAILED, "1020 (conn=7) Record has changed in table 't1'"), 0);
        tally.refused(new Refusal(Outcome.FAILED, "1213 (conn=7) Deadlock"), 0);
        tally.refused(new Refusal(Outcome.FAILED, "1213 (conn=18) Deadlock"), 0);
        tally.refused(new Refusal(Outcome.UNKNOWN, "-1 (conn=9) Socket error"), 0);
        tally.refused(new Refusal(Outcome.FAILED, "1927 (conn=9) n2 answers with error 1047"), 0);
        tally.notConnected(new Refusal(Outcome.CLOSED, "10.77.0.1:3307: 1047 no server"), 9_000_000);
        assertEquals("""
            6 of 8 answers, 75.0000 %; the slowest answer took 9 ms
              unknown outcomes: 1, 12.5000 %
                1 x -1 Socket error
              failed transactions: 1, 12.5000 %
                1 x 1927 n# answers with error 1047
              refused connections: 1, 12.5000 %
                1 x 1047 no server
              conflicts (1213, 1020), which a lone server has too: 3, 37.5000 %
                2 x 1213 Deadlock
                1 x 1020 Record has changed in table 't#'""", tally.text());
    }

    @Test
    void withoutAnswersThereIsNoError() {
        assertEquals("0 of 0 answers, 0.0000 %; the slowest answer took 0 ms", tally.text());
    }

    @Test
    void messagesThatAreNotShownStillCount() {
        for (char letter = 'a'; letter <= 'z'; letter++) {
            tally.refused(new Refusal(Outcome.FAILED, "reason " + letter), 0);
        }
        assertTrue(tally.text().startsWith("26 of 26 answers") && tally.text().endsWith("other messages: 6"), tally.text());
    }
}
