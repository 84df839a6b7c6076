// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.Control.Term.Step;
import java.util.Arrays;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupStateTest {
    private static final UUID GROUP = new UUID(7, 7);
    private static final MemberId WRITER = new MemberId(0, 1);
    private static final MemberId OTHER = new MemberId(0, 2);
    private static final MemberId LEAVER = new MemberId(0, 3);

    private final GroupState state = new GroupState(null);

    /** None of its members says that it claims a term. */
    private static RingView view(final long epoch, final long index, final MemberId... members) {
        return new RingView(GROUP, epoch, index, index, index, true, "",
            Arrays.stream(members).map(id -> new RingMember(id, id.toString(), 1, new byte[0])).toList());
    }

    @BeforeEach
    void termBeginsAfterTheRingWasFormed() {
        state.view(view(1, 10, WRITER, OTHER, LEAVER));
        assertTrue(state.term(WRITER, new Control.Term(Step.BEGIN, 10, 10)));
    }

    @Test
    void termGoesOnWhenAnotherMemberLeavesInOrder() {
        state.view(view(1, 20, WRITER, OTHER));
        assertFalse(state.term(OTHER, new Control.Term(Step.BEGIN, 20, 20)));
        assertTrue(state.term(WRITER, new Control.Term(Step.CONTINUE, 10, 20)));
    }

    @Test
    void termEndsWhenItsHolderLeavesInOrder() {
        state.view(view(1, 20, OTHER, LEAVER));
        assertTrue(state.term(OTHER, new Control.Term(Step.BEGIN, 20, 20)));
    }

    @Test
    void termIsClaimedInANewRingOnlyByWhatMembersSay() {
        state.view(view(2, 20, WRITER, OTHER));
        assertTrue(state.term(OTHER, new Control.Term(Step.BEGIN, 20, 20)));
    }
}
