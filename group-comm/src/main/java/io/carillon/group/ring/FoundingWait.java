// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.MemberId;
import io.carillon.group.message.Emptiness;
import io.carillon.group.message.GatherReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member's side of founding by count: whether it calls itself empty, and when it asks for a new decision
 * (docs/internals/ring.md, section 13). {@link FoundingDecision} is the representative's side.
 */
final class FoundingWait {
    private final RingMachine machine;
    /** What the owner knows of the server and of the addresses. */
    private @Nullable Emptiness offered;
    /** What this member's last STATE said, and to whom. */
    private @Nullable Emptiness stated;
    private List<MemberId> statedAmong = List.of();

    FoundingWait(final RingMachine machine) {
        this.machine = machine;
    }

    /** See {@link RingCore#emptiness}. */
    void offer(final @Nullable Emptiness emptiness) {
        offered = emptiness;
    }

    /** What this member says in the STATE that it makes now, for a ring of {@code members}. */
    @Nullable Emptiness state(final List<MemberId> members) {
        statedAmong = members;
        stated = among(members);
        return stated;
    }

    /** A linked peer outside of the ring has not said what it knows, and silence never counts as empty. */
    private @Nullable Emptiness among(final List<MemberId> members) {
        final boolean isEmpty = offered != null && machine.tail.end() == 0 && machine.history == null
            && machine.peers.all().stream().allMatch(peer -> members.contains(peer.id));
        return isEmpty ? offered : null;
    }

    /** When the same members could decide otherwise than they did. */
    long deadlineNs() {
        if (offered == null || machine.phase() != Phase.NOT_PRIMARY) {
            return Long.MAX_VALUE;
        }
        final Emptiness now = among(statedAmong);
        return now == null || now.equals(stated) ? Long.MAX_VALUE : machine.nowNs;
    }

    void onTimer() {
        if (deadlineNs() <= machine.nowNs) {
            stated = offered;
            // Members that agree on the ring that they are in would keep it, and decide nothing.
            machine.installer.dropRing();
            machine.gatherer.enter(GatherReason.STARTED);
        }
    }
}
