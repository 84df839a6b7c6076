// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.message.AwaitedView;
import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.Emptiness;
import io.carillon.group.message.Obstacle;
import io.carillon.wsrep.DataContents;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of the representative's decision that lets empty members begin a group (docs/internals/ring.md, section 13). */
final class FoundingDecision {
    private final List<ControlMessage.State> states;

    FoundingDecision(final List<ControlMessage.State> states) {
        this.states = states;
    }

    /** The member whose data the new group begins with; null if these members begin none. */
    ControlMessage.@Nullable State founder() {
        final long names = states.stream().map(state -> state.member().name()).distinct().count();
        if (!states.stream().allMatch(state -> isEmpty(state, names))) {
            return null;
        }
        return states.stream().filter(state -> dataOf(state) != DataContents.NO_SERVER)
            .min(Comparator.comparing(FoundingDecision::dataOf).reversed().thenComparing(state -> state.member().name())).orElse(null);
    }

    private boolean isEmpty(final ControlMessage.State state, final long names) {
        final Emptiness emptiness = state.standing().emptiness();
        return emptiness != null && emptiness.data() != DataContents.DATABASES && names >= emptiness.expected()
            && isNeverFounded(state.awaited());
    }

    /** A member that was told of a view has a group to wait for, unless the voters of that view are here and know nothing of it. */
    private boolean isNeverFounded(final @Nullable AwaitedView awaited) {
        return awaited == null || awaited.voters().votes().stream()
            .allMatch(vote -> states.stream().anyMatch(state -> state.member().name().equals(vote.name())));
    }

    /** What an operator has to resolve before these members can begin a group; null if there is nothing. */
    @Nullable Obstacle obstacle() {
        final List<String> names = states.stream().filter(state -> dataOf(state) == DataContents.DATABASES)
            .map(state -> state.member().name()).toList();
        return names.isEmpty() ? null : new Obstacle(Obstacle.Kind.UNREPLICATED_DATA, names);
    }

    private static DataContents dataOf(final ControlMessage.State state) {
        final Emptiness emptiness = state.standing().emptiness();
        return emptiness == null ? DataContents.NO_SERVER : emptiness.data();
    }
}
