// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.RecordReader;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.View;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DdlOutcomesTest {
    private static final long DDL = 20;
    private static final FeedNews.ApplyFailure DUPLICATE = new FeedNews.ApplyFailure(DDL, "Error_code: 1062;");

    private final RestoreState state = RestoreState.of(RestoreDirectoryTest.base(1), Set.of());
    private final List<FeedRecord> records = new ArrayList<>();
    private final ArchiveCursor.Source archive = new ArchiveCursor.Source(_ -> new ListReader(records.iterator()), false, () -> { },
        new StepProgress(new PrintWriter(Writer.nullWriter()), false));
    private final DdlOutcomes outcomes = new DdlOutcomes(state, archive);

    record ListReader(Iterator<FeedRecord> rest) implements RecordReader {
        @Override
        public FeedRecord.ViewChange view() {
            return new FeedRecord.ViewChange(new View(Gtid.UNDEFINED, 1, View.Status.PRIMARY, -1, 4, List.of()), List.of());
        }

        @Override
        public @Nullable FeedRecord next() {
            return rest.hasNext() ? rest.next() : null;
        }

        @Override
        public void close() {
        }
    }

    DdlOutcomesTest() throws RestoreHalt {
    }

    private FeedRecord.FailedDdl failsInCluster(final int afterMinutes, final int error) {
        for (int minute = 1; minute <= afterMinutes; minute++) {
            records.add(new FeedRecord.Mark(DDL + minute, DDL + minute, minute * 60_000L));
        }
        final FeedRecord.FailedDdl failed = new FeedRecord.FailedDdl(DDL + afterMinutes, DDL, error);
        records.add(failed);
        return failed;
    }

    @Test
    void findsTheSameFailureLongAfterALongStatement() throws IOException {
        final FeedRecord.FailedDdl failed = failsInCluster(60, 1062);
        outcomes.ran(Duration.ofMinutes(10), DUPLICATE);
        outcomes.confirm();
        outcomes.requireFailed(failed);
        assertNull(state.unconfirmed);
    }

    @Test
    void stopsAtAnotherErrorOrNoneUntilItIsAccepted() throws IOException {
        outcomes.ran(Duration.ZERO, DUPLICATE);
        assertThrows(RestoreHalt.class, outcomes::confirm);
        failsInCluster(1, 106);
        assertThrows(RestoreHalt.class, outcomes::confirm);
        state.accepted.add(DDL);
        outcomes.confirm();
        assertEquals(List.of(DDL), state.failedDdl);
    }

    @Test
    void findsBeyondTheTargetThatASuccessWasAFailure() throws IOException {
        failsInCluster(5, 1062);
        outcomes.ran(Duration.ZERO, null);
        outcomes.lookBeyond(DDL - 1, archive.at(DDL));
        assertThrows(RestoreHalt.class, () -> outcomes.lookBeyond(DDL, archive.at(DDL)));
    }
}
