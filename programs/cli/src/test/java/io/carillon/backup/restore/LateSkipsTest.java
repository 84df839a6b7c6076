// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.FeedRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LateSkipsTest {
    private static ArchiveCursor.Source archiveWhereSeqno20(final boolean commits) {
        final FeedRecord head = new FeedRecord.WriteSet(20, 19, 0, commits, new UUID(0, 0), 0, 0, new byte[0], new byte[0], 0, new byte[0]);
        return new ArchiveCursor.Source(_ -> new DdlOutcomesTest.ListReader(List.of(head).iterator()), false, () -> { },
            new StepProgress(new PrintWriter(Writer.nullWriter()), false));
    }

    @Test
    void aRestoreStopsOnlyIfItHasAppliedWhatTheClusterSkipped() throws IOException {
        final FeedRecord.Skipped skip = new FeedRecord.Skipped(25, 20);
        final RestoreState state = RestoreState.of(RestoreDirectoryTest.base(1), Set.of());
        LateSkips.requireLeftOut(skip, state, archiveWhereSeqno20(false));
        assertTrue(assertThrows(RestoreHalt.class, () -> LateSkips.requireLeftOut(skip, state, archiveWhereSeqno20(true))).getMessage()
            .contains("--skip 20"));
        state.skipped.add(20L);
        LateSkips.requireLeftOut(skip, state, archiveWhereSeqno20(true));
    }
}
