// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.session.SessionFigure;
import io.carillon.endpoint.session.SessionStatus;
import io.carillon.wsrep.SessionGroup;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What Prometheus gets. The names are released. */
final class EndpointMetricsTest {
    @Test
    void valuesAreThoseOfTheEndpoint() {
        final FakeEndpoint endpoint = new FakeEndpoint();
        endpoint.figures = Map.of(SessionFigure.STATEMENTS.shownAs(), 42L, SessionFigure.CLIENTS.shownAs(), 2L);
        endpoint.sessions = List.of(new SessionStatus(7, "app", "", "n1", "", "", 0, 0, 0, 0),
            new SessionStatus(8, "app", "", "n1", "", "a \"lock\"\n", 0, 0, 0, 0));
        final List<String> lines = new String(EndpointMetrics.of(endpoint).body(), StandardCharsets.UTF_8).lines().toList();
        for (final String line : List.of("info{version=\"1.2\"} 1", "primary 1.0", "draining 0.0", "statements_total 42.0", "clients 2.0",
            "clients_by_server{server=\"n1\"} 2.0", "pinned_by_reason{reason=\"a \\\"lock\\\"\\n\"} 1.0")) {
            assertTrue(lines.contains("carillon_endpoint_" + line), line + " is not in " + lines);
        }
    }

    @Test
    void thousandsOfSessionsBecomeFewGroupsWithTheSameSum() {
        final List<SessionGroup> groups = SessionGroups.of(IntStream.range(0, 2000)
            .mapToObj(id -> new SessionStatus(id, "user" + id % 500, "", "n" + id % 2, "", id == 77 ? "lock" : "", 0, 0, 0, 0)).toList());
        assertEquals(new SessionGroup("n1", "user77", "lock", 1), groups.getFirst());
        assertEquals(14, groups.size());
        assertEquals(2000, groups.stream().mapToInt(SessionGroup::count).sum());
    }
}
