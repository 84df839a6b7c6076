// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.checker;

import static io.carillon.jepsen.checker.InnoDbLevel.READ_COMMITTED;
import static io.carillon.jepsen.checker.InnoDbLevel.REPEATABLE_READ;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.jepsen.history.HistoryReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The levels allow the anomalies that one server shows, and no others. */
class InnoDbLevelTest {
    private static final List<InnoDbLevel> BOTH = List.of(READ_COMMITTED, REPEATABLE_READ);

    @Test
    void lostUpdatesAndWriteSkewAreAllowed() throws IOException {
        assertEquals(BOTH, allowing(atOnce("[:r 1 nil] [:append 1 1]", "[:r 1 nil] [:append 1 2] [:r 1 [1 2]]")));
        assertEquals(BOTH, allowing(atOnce("[:r 1 nil] [:append 2 1]", "[:r 2 nil] [:append 1 1]")));
    }

    @Test
    void onlyReadCommittedAllowsReadsOfSeveralStates() throws IOException {
        assertEquals(List.of(READ_COMMITTED), allowing(atOnce("[:append 1 1] [:append 2 1]", "[:r 1 nil] [:r 2 [1]]")));
        assertEquals(List.of(READ_COMMITTED), allowing(atOnce("[:append 1 1]", "[:r 1 nil] [:r 1 [1]]")));
    }

    @Test
    void snapshotsDoNotFork() throws IOException {
        assertEquals(List.of(READ_COMMITTED),
            allowing(atOnce("[:append 1 1]", "[:append 2 1]", "[:r 1 nil] [:r 2 [1]]", "[:r 2 nil] [:r 1 [1]]")));
    }

    @Test
    void noReadIsStale() throws IOException {
        assertEquals(List.of(), allowing(atOnce("[:append 1 1]") + atOnce("[:r 1 nil]")));
    }

    @Test
    void writesHaveOneOrder() throws IOException {
        assertEquals(List.of(), allowing(atOnce("[:append 1 1] [:append 2 1]", "[:append 1 2] [:append 2 2]")
            + atOnce("[:r 1 [1 2]] [:r 2 [2 1]]")));
    }

    /** Committed transactions, all of which begin before the first one ends. */
    private static String atOnce(final String... transactions) {
        return Stream.of("invoke", "ok").flatMap(type -> IntStream.range(0, transactions.length).mapToObj(process ->
            "{:type :" + type + ", :f :txn, :process " + process + ", :value [" + transactions[process] + "]}\n"))
            .collect(Collectors.joining());
    }

    private static List<InnoDbLevel> allowing(final String history) throws IOException {
        final List<Transaction> transactions = Transaction.of(HistoryReader.read(new StringReader(history), false));
        return BOTH.stream().filter(level ->
            new TransactionJudge(new ListAppendDependencies(level.parts(transactions))).judge(InnoDbLevel.OF_PARTS).valid()).toList();
    }
}
