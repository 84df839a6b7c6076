// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.ProtocolRange;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DdlNotesTest {
    private static final long CALL = 9000;

    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();
    private final ToyServer b = cluster.joined("b");

    private List<Control> orderedNotes() {
        final List<Control> notes = new ArrayList<>();
        final LogEntry entry = new LogEntry();
        for (long index = 1; a.group.log.read(index, entry); index++) {
            final Control control = entry.kind != EntryKind.CONTROL ? null
                : new ControlCodec().decode(ProtocolRange.OWN.newest(), entry.payload, 0, entry.payload.capacity());
            if (control instanceof Control.DdlFailed || control instanceof Control.Altered) {
                notes.add(control);
            }
        }
        return notes;
    }

    @Test
    void aRepeatedCallIsOrderedOnceAndAnswered() {
        b.replicator.altered(CALL, "d", "ALTER TABLE t FORCE");
        b.replicator.altered(CALL, "d", "ALTER TABLE t FORCE");
        b.replicator.altered(CALL + 1, "d", "x".repeat(Control.Altered.LENGTH_MAX));
        cluster.settle();
        assertEquals(List.of(new Control.Altered("d", "ALTER TABLE t FORCE")), orderedNotes());
        assertEquals("OK", b.results.get(CALL));
        assertTrue(String.valueOf(b.results.get(CALL + 1)).startsWith("SIZE_EXCEEDED"));
    }

    @Test
    void onlyTheNoteOfAFailureWaitsForAPrimaryView() {
        cluster.joined("c");
        cluster.isolate(b.group);
        cluster.settle();
        b.replicator.ddlFailed(CALL, 3, 1060);
        b.replicator.altered(CALL + 1, "d", "ALTER TABLE t FORCE");
        cluster.heal(b.group);
        cluster.settle();
        assertEquals(List.of(new Control.DdlFailed(3, 1060)), orderedNotes());
        assertEquals("TRX_FAIL not in a primary view", b.results.get(CALL + 1));
    }
}
