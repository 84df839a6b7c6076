// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RoutingTest {
    private static final ClusterMember OWN = member("own", NodeState.SYNCED, true, "", false);
    private static final ClusterMember B = member("b", NodeState.SYNCED, false, "b:4", false);
    private static final ClusterMember C = member("c", NodeState.SYNCED, false, "c:4", false);

    private static ClusterMember member(final String id, final NodeState state, final boolean isSelf, final String endpoint,
        final boolean isDraining) {
        return new ClusterMember(id, new UUID(0, id.hashCode()), id, "", 0, 1, state, "", isSelf, endpoint, isDraining);
    }

    private static ClusterView view(final String writer, final ClusterMember... members) {
        return new ClusterView(new UUID(1, 1), 1, true, List.of(members), writer);
    }

    @Test
    void theWriterIsWhoTheGroupNames() {
        assertEquals(B, Routing.writer(view("b", OWN, B)));
        assertEquals(OWN, Routing.writer(view("own", OWN, B)), "it needs no address");
        assertNull(Routing.writer(view("", OWN, B)));
        assertNull(Routing.writer(view("b", OWN, member("b", NodeState.SYNCED, false, "", false))), "nobody reaches it");
        assertNull(Routing.writer(new ClusterView(new UUID(1, 1), 1, false, List.of(OWN, B), "b")));
    }

    @Test
    void readsStayAtTheOwnServer() {
        assertEquals(OWN, Routing.reader(view("b", OWN, B, C)));
        assertEquals(OWN, Routing.reader(view("b", OWN, B, C), 7));
    }

    @Test
    void readsOfAServerThatIsDrainedOrBehindAreSpread() {
        for (final ClusterMember own : List.of(member("own", NodeState.SYNCED, true, "", true),
            member("own", NodeState.DONOR, true, "", false))) {
            final Set<String> readers = new TreeSet<>();
            for (long client = -4; client < 4; client++) {
                final ClusterMember reader = Routing.reader(view("b", own, B, C), client);
                assertEquals(reader, Routing.reader(view("b", own, B, C), client));
                readers.add(reader.id());
            }
            assertEquals(Set.of("b", "c"), readers);
        }
    }

    @Test
    void whereNobodyElseIsInSyncTheWriterAnswersReads() {
        final ClusterMember donor = member("own", NodeState.DONOR, true, "", false);
        assertEquals(donor, Routing.reader(view("own", donor, member("b", NodeState.JOINER, false, "b:4", false))));
        assertNull(Routing.reader(view("", member("own", NodeState.JOINER, true, "", false))));
    }

    @Test
    void sessionsLeaveALostServerWhereAnotherOneTakesThem() {
        final ClusterMember still = new ClusterMember("own", OWN.session(), "own", "", 0, 1, NodeState.SYNCED, "", true, "", false, true);
        assertEquals(B, Routing.reader(view("b", still, B)));
        assertTrue(Routing.isLost(view("b", still, B), OWN.session()));
        assertTrue(Routing.isLost(view("b", B), OWN.session()));
        assertTrue(Routing.isLost(view("own", OWN, member("b", NodeState.SYNCED, false, "", false)), B.session()), "nobody reaches it");
        assertFalse(Routing.isLost(view("b", OWN, B), OWN.session()));
        assertFalse(Routing.isLost(view("", still), OWN.session()), "it is the only one");
        assertFalse(Routing.isLost(ClusterView.NONE, OWN.session()));
    }
}
