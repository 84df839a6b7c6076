// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.PositionStore.Origin;
import io.carillon.wsrep.SavedPosition;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a node does with its log when its server comes back with less than the log has. */
final class RestoredDataTest {
    private final ToyCluster cluster = new ToyCluster();
    private final ToyServer a = cluster.seed();

    /** A data directory with the record that an operator has written for it. */
    private static final class Directory implements PositionStore {
        private SavedPosition saved;
        private Origin origin;

        Directory(final Gtid position, final Origin origin) {
            saved = new SavedPosition(position.uuid(), position.seqno(), true, false, false);
            this.origin = origin;
        }

        @Override
        public Origin origin() {
            return origin;
        }

        @Override
        public void adopt() {
            origin = Origin.OWN;
        }

        @Override
        public boolean isKept() {
            return true;
        }

        @Override
        public SavedPosition read() {
            return saved;
        }

        @Override
        public void write(final SavedPosition position) {
            saved = position;
        }

        @Override
        public void note(final SavedPosition position) {
            saved = position;
        }
    }

    private Gtid write(final String key) {
        a.write(key, "1");
        cluster.settle();
        return a.position;
    }

    /** Kills the server, and starts it with {@code rows} at {@code position}. */
    private ToyServer comeBack(final ToyServer server, final Map<String, String> rows, final Gtid position, final Origin origin,
        final String address) {
        cluster.crash(server.group);
        cluster.settle();
        if (server == a && origin != Origin.OWN) {
            cluster.forget();
        }
        final ToyServer again = cluster.restarted(server);
        again.rows.clear();
        again.rows.putAll(rows);
        again.position = position;
        final Directory directory = new Directory(position, origin);
        again.replicator.attach(new NodeSession(again.session, again.name, "", directory, position, -1, -1, new long[0]), again);
        again.connect(address);
        cluster.settle();
        assertEquals(Origin.OWN, directory.origin);
        return again;
    }

    @Test
    void restoredFounderGoesOnFromItsData() {
        final Gtid backup = write("kept");
        write("mistake");
        final ToyServer again = comeBack(a, Map.of("kept", "1"), backup, Origin.BACKUP, "gcomm://");
        assertEquals(Map.of("kept", "1"), again.rows);
        assertEquals(new Gtid(backup.uuid(), backup.seqno() + 1), again.position);
    }

    @Test
    void crashedFounderGetsItsCommitsBack() {
        final Gtid flushed = write("kept");
        write("acknowledged");
        assertEquals(Map.of("kept", "1", "acknowledged", "1"), comeBack(a, Map.of("kept", "1"), flushed, Origin.OWN, "gcomm://").rows);
    }

    @Test
    void restoredJoinerGivesUpItsVoteAndCatchesUpFromTheGroup() {
        final ToyServer b = cluster.joined("b");
        final Gtid backup = write("kept");
        write("later");
        final ToyServer again = comeBack(b, Map.of("kept", "1"), backup, Origin.REPLACED, "gcomm://a");
        assertTrue(again.group.hasStartedOver);
        assertEquals(a.rows, again.rows);
    }

    @Test
    void emptiedJoinerKeepsItsLogAndItsVote() {
        final ToyServer b = cluster.joined("b");
        write("kept");
        final ToyServer again = comeBack(b, Map.of(), Gtid.UNDEFINED, Origin.REPLACED, "gcomm://a");
        assertFalse(again.group.hasStartedOver);
        assertEquals(a.rows, again.rows);
    }
}
