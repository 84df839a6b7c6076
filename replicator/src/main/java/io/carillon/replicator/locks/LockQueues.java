// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.locks;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which members wait for each name, as the order says. The first one has the name. A member that enters does not know the places from
 * before its view, so its queues are complete only when all others have named theirs.
 */
final class LockQueues {
    static final long NO_PLACE = -1;

    /** For each name the members by their places, which are indexes of the log. */
    private final Map<Long, TreeMap<Long, MemberId>> queues = new HashMap<>();
    /** The names that each member has restated so far. */
    private final Map<MemberId, Set<Long>> restated = new HashMap<>();
    private final Set<MemberId> unheard = new HashSet<>();
    /** Index of the view since which this member has followed the order; -1: it follows none. */
    private long followsSince = -1;

    /** Only {@code members} can have places from the view at {@code index} on. */
    void view(final long index, final Set<MemberId> members) {
        if (followsSince < 0) {
            followsSince = index;
            unheard.addAll(members);
        }
        unheard.retainAll(members);
        restated.clear();
        queues.values().removeIf(queue -> queue.values().retainAll(members) && queue.isEmpty());
    }

    /** This member may miss a part of the order. */
    void forget() {
        queues.clear();
        restated.clear();
        unheard.clear();
        followsSince = -1;
    }

    boolean follows() {
        return followsSince >= 0;
    }

    void ordered(final long index, final MemberId from, final Control.Lock message) {
        switch (message.step()) {
            case WANT -> place(message.name(), from, index);
            case LEAVE -> remove(message.name(), from);
            case PLACE -> {
                place(message.name(), from, message.number());
                restated.computeIfAbsent(from, _ -> new HashSet<>()).add(message.name());
            }
            case RESTATED -> dropUnnamed(from, message.number());
            case BUSY -> {
            }
        }
    }

    private void dropUnnamed(final MemberId member, final long viewIndex) {
        if (viewIndex < followsSince) {
            return;
        }
        final Set<Long> named = restated.getOrDefault(member, Set.of());
        queues.entrySet().removeIf(queue -> !named.contains(queue.getKey()) && queue.getValue().headMap(viewIndex).values().remove(member)
            && queue.getValue().isEmpty());
        restated.remove(member);
        unheard.remove(member);
    }

    private void place(final long name, final MemberId member, final long place) {
        remove(name, member);
        queues.computeIfAbsent(name, _ -> new TreeMap<>()).put(place, member);
    }

    private void remove(final long name, final MemberId member) {
        queues.computeIfPresent(name, (_, queue) -> queue.values().remove(member) && queue.isEmpty() ? null : queue);
    }

    /** Tells whether it is certain that nobody is before that place. */
    boolean isFirst(final long name, final long place) {
        return unheard.isEmpty() && queues.containsKey(name) && queues.get(name).firstKey() == place;
    }

    /** The last place in the queue of {@code name}, or {@link #NO_PLACE}. */
    long last(final long name) {
        return queues.containsKey(name) ? queues.get(name).lastKey() : NO_PLACE;
    }
}
