// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What {@code carillon status} prints of a long DDL statement. */
final class DdlTextTest {
    private static final Map<String, String> OBSTACLES = Map.of("n3", "the table is partitioned", "n7", "it waits for a lock");

    private static Map<String, Object> node(final String name, final String state, final long runningMs, final long connection,
        final int heldClients, final long stoppedAt) {
        return Map.of("name", name, "state", state, "runningMs", runningMs, "obstacle", OBSTACLES.getOrDefault(name, ""),
            "connection", connection, "heldClients", heldClients, "stoppedAt", stoppedAt);
    }

    @Test
    void eachNodeHasALineWithItsStateAndWhoWaitsThere() {
        final Map<String, Object> ddl = Map.of("seqno", 100, "statement", "ALTER TABLE t", "since", "2026-03-01T12:00:02Z",
            "nodes", List.of(node("n1", "ended", 4_200, 7, 2, -1), node("n2", "passing", 8_000, -1, 1, 121),
                node("n3", "blocking", 3_000, -1, 0, -1), node("n4", "repeating", 500, -1, 0, -1), node("n5", "ended", -1, -1, 0, -1),
                node("n6", "pending", -1, -1, 0, -1), node("n7", "passing", 8_000, -1, 0, -1)));
        assertEquals("""
            DDL       ALTER TABLE t (seqno 100), since 2026-03-01T12:00:02Z
                n1               ended after 4.2 s; waiting: its client (connection 7), 2 writers
                n2               running for 8.0 s, writes to other tables pass; waiting: 1 writer, write set 121 and all after it
                n3               running for 3.0 s, all writes wait because the table is partitioned
                n4               running again after a crash, for 0.5 s
                n5               ended
                n6               not begun
                n7               running for 8.0 s, writes to other tables pass; it waits for a lock
            """, DdlText.of(new ObjectMapper().valueToTree(ddl)));
    }
}
