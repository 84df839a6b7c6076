// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Searches the roster's protocol by seeds. {@code -Dcarillon.roster.seeds=N} searches longer. */
@Tag("simulation")
final class RosterSeedsTest {
    private static final int SEEDS = Integer.getInteger("carillon.roster.seeds", 200);
    private static final int STEPS = 2000;

    @Test
    void tokensCountMembersAcceptEachOtherAndAllAgreeInTheEnd() {
        final long[] sums = new long[4];
        for (long seed = 0; seed < SEEDS; seed++) {
            final RosterRun run = new RosterRun(seed);
            assertDoesNotThrow(() -> run.run(STEPS), "seed " + seed);
            sums[0] += run.admissions;
            sums[1] += run.refusals;
            sums[2] += run.rotations;
            sums[3] += run.removals;
        }
        final String reached = "admissions, refusals, rotations and removals: " + Arrays.toString(sums);
        System.out.println(reached);
        assertTrue(LongStream.of(sums).allMatch(sum -> sum > SEEDS / 4), reached);
    }

    @Test
    @Tag("full")
    void findsWitnessesThatDoNotCount() {
        assertFinds("admitted too many", world -> world.onWrite = own -> {
            final Roster.Builder roster = own.getRoster().toBuilder();
            own.getRoster().getTokensMap().forEach((id, token) ->
                roster.putTokens(id, token.toBuilder().clearWitnesses().addWitnesses(own.getId()).build()));
            return own.hasRoster() ? own.toBuilder().setRoster(roster).build() : own;
        });
    }

    @Test
    @Tag("full")
    void findsAMemberThatSwitchesBeforeAllHaveItsKey() {
        assertFinds("refuse each other", world -> world.onWrite = own ->
            own.getRoster().getMembersOrDefault(own.getId(), RosterEntry.getDefaultInstance()).getStage() % Rosters.STEPS != 2 ? own
                : own.toBuilder().setLink(own.getLink().toBuilder().setCertificate(own.getAuthorities(1).getCertificate())).build());
    }

    private static void assertFinds(final String words, final Consumer<RosterWorld> bug) {
        final AssertionError found = assertThrows(AssertionError.class, () -> {
            for (long seed = 0; seed < SEEDS; seed++) {
                final RosterRun run = new RosterRun(seed);
                bug.accept(run.world);
                run.search(STEPS);
            }
        });
        assertTrue(found.getMessage().contains(words), found.getMessage());
    }
}
