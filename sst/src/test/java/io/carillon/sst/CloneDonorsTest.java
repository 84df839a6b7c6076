// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sst;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.MemberId;
import io.carillon.wsrep.MySqlVersion;
import io.carillon.wsrep.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CloneDonorsTest {
    private static final MemberId JOINER = new MemberId(0, 9);

    private record Server(MemberId id, UUID session, String name, int segment, NodeState state, boolean hasServer, boolean hasData,
        int desyncCount, long released, int writeRate, long asOf, Optional<MySqlVersion> mySqlVersion) implements TransferMember {
        @Override
        public boolean isStockMySql() {
            return mySqlVersion.isPresent();
        }
    }

    private static Server member(final long id, final String product, final NodeState state) {
        return new Server(new MemberId(0, id), new UUID(1, id), "n" + id, 0, state, true, state != NodeState.JOINER, 0, 0, 0, 0,
            MySqlVersion.of(product));
    }

    private static Server synced(final long id, final String product) {
        return member(id, product, NodeState.SYNCED);
    }

    private static Server joiner(final String product) {
        return member(9, product, NodeState.JOINER);
    }

    private static CloneDonors among(final String donors, final Server... members) {
        return new CloneDonors(List.of(members), JOINER, donors);
    }

    private static boolean fits(final String joiner, final String donor) {
        return among("", synced(1, donor), joiner(joiner)).unfit().isEmpty();
    }

    @Test
    void cloneStaysWithinASeriesAndBefore8037WithinAPatchVersion() {
        assertTrue(fits("MySQL 8.0.33", "MySQL 8.0.33"));
        assertTrue(fits("MySQL 8.0.37", "MySQL 8.0.41"));
        assertTrue(fits("MySQL 8.4.6", "MySQL 8.4.2"));
        assertTrue(fits("MySQL 9.7.0", "MySQL 9.7.4"));
        assertFalse(fits("MySQL 8.0.33", "MySQL 8.0.32"));
        assertFalse(fits("MySQL 8.0.41", "MySQL 8.0.36"));
        assertFalse(fits("MySQL 8.4.2", "MySQL 8.0.41"));
        assertFalse(fits("MySQL 9.7.4", "MySQL 8.4.2"));
        assertFalse(fits("MySQL 8.4.2", "MySQL 9.7.4"));
    }

    @Test
    void otherKindsAreLeftToTheGroupsChoice() {
        assertTrue(fits("MariaDB 11.4.5", "MariaDB 10.11.9"));
        assertTrue(fits("MariaDB 11.4.5", "MySQL 8.4.2"));
        assertTrue(fits("MySQL 8.4.2", ""));
    }

    @Test
    void joinerAsksWhileAFittingMemberIsSynced() {
        final CloneDonors donors = among("", synced(1, "MySQL 9.7.4"), synced(2, "MySQL 8.4.2"), joiner("MySQL 9.7.4"));
        assertEquals(List.of(new MemberId(0, 2)), donors.unfit());
        assertFalse(donors.wouldGetUnfit());
        assertTrue(donors.canAvoid(List.of()));
        assertFalse(donors.canAvoid(List.of(new MemberId(0, 1))), "the group would fall back on all members, and might take n2");
    }

    @Test
    void joinerWaitsForAFittingMemberThatIsBusy() {
        final CloneDonors donors = among("", member(1, "MySQL 9.7.4", NodeState.DONOR), synced(2, "MySQL 8.4.2"), joiner("MySQL 9.7.4"));
        assertTrue(donors.wouldGetUnfit());
        assertTrue(donors.isAnyFitting(true));
    }

    @Test
    void anotherJoinerMayComeToFit() {
        final CloneDonors donors = among("", member(1, "MySQL 9.7.4", NodeState.JOINER), synced(2, "MySQL 8.4.2"), joiner("MySQL 9.7.4"));
        assertEquals(List.of(true, false), List.of(donors.isAnyFitting(false), donors.isAnyFitting(true)));
    }

    @Test
    void namedDonorMustFitToo() {
        final Server[] members = {synced(1, "MySQL 9.7.4"), synced(2, "MySQL 8.4.2"), synced(3, "MariaDB 11.4.5"), joiner("MySQL 9.7.4")};
        assertFalse(among("n2,", members).wouldGetUnfit());
        final CloneDonors named = among("n2", members);
        assertTrue(named.wouldGetUnfit());
        assertFalse(named.isAnyFitting(false));
        assertTrue(named.whyNone().contains("MySQL 9.7.4 cannot clone n2 (MySQL 8.4.2) (donors asked for: n2)"), named.whyNone());
    }

    @Test
    void withoutAnyDataTheRequestIsSentAsEver() {
        assertFalse(among("", member(1, "MySQL 8.4.2", NodeState.JOINER), joiner("MySQL 9.7.4")).wouldGetUnfit());
    }
}
