// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.group.RingView;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code evs.auto_evict}: evicts a member that drops out of the primary view again and again. Only a node that has stayed in that view
 * counts, so a node that was cut off never evicts the others. An eviction names one process, so a restart ends it.
 */
final class AutoEviction {
    private static final Logger LOG = LoggerFactory.getLogger(AutoEviction.class);

    /** One stay of a member in the group; {@code life} is the number of its mesh. */
    private record Stay(MemberId member, long life) {
    }

    private record Seen(Stay stay, String name, UUID session, String incoming) {
    }

    private record Losses(int count, long lastNs) {
    }

    private final ReplicatorContext node;
    /** The other members of the last primary view, while this node is in it. */
    private final Map<MemberId, Seen> present = new HashMap<>();
    private final Map<Stay, Losses> losses = new HashMap<>();
    /** The sessions of members that this node has evicted, by name and address, until they join again. */
    private final Map<List<String>, UUID> evicted = new LinkedHashMap<>();
    private long epoch;
    private int limit;
    private long keepNs;

    AutoEviction(final ReplicatorContext node) {
        this.node = node;
    }

    /** A member is evicted at its {@code lossesMax}th loss (0: never), unless {@code periodNs} have passed between two of them. */
    void configure(final int lossesMax, final long periodNs) {
        limit = lossesMax;
        keepNs = periodNs;
    }

    /** A primary view is stable, and the group's state has it. */
    void view(final RingView view) {
        // A member that leaves in order does so within the epoch.
        if (limit > 0 && view.epoch() != epoch && view.contains(node.self())) {
            present.values().stream().filter(member -> !view.contains(member.stay.member)).toList().forEach(this::lost);
        }
        epoch = view.epoch();
        present.clear();
        if (!view.contains(node.self())) {
            return;
        }
        for (final MemberState member : node.state.members()) {
            final long life = node.group.life(member.id());
            if (life != 0 && !member.id().equals(node.self())) {
                present.put(member.id(), new Seen(new Stay(member.id(), life), member.name(), member.session(), member.incoming()));
            }
            evicted.remove(List.of(member.name(), member.incoming()));
        }
    }

    private void lost(final Seen member) {
        final long nowNs = node.now();
        losses.values().removeIf(earlier -> nowNs - earlier.lastNs > keepNs);
        final int count = losses.getOrDefault(member.stay, new Losses(0, nowNs)).count + 1;
        losses.put(member.stay, new Losses(count, nowNs));
        if (count >= limit) {
            LOG.warn("evicting member {} at {} permanently from group: evs.auto_evict is {}, and it was lost that often. It can join again"
                + " after a restart of its server", member.name, member.incoming, limit);
            evicted.put(List.of(member.name, member.incoming), member.session);
            node.send(new Control.Evict(member.stay.member, member.stay.life), SubmissionQueue.NOBODY);
        }
    }

    /** This node is cut off, or has left: what it misses meanwhile is not the others' fault. */
    void primaryLost() {
        present.clear();
    }

    /** The value of {@code wsrep_evs_evict_list}. */
    String list() {
        return evicted.values().stream().map(UUID::toString).collect(Collectors.joining(","));
    }
}
