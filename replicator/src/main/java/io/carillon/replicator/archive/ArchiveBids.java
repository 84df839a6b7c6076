// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.archive;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/** What the members have said since the last view about archiving. It is the same on all members at the same place of the order. */
final class ArchiveBids {
    /** Reach comes first: a member that lacks write sets would make a gap, although the others only wait for the store to return. */
    private static final Comparator<Control.ArchiveBid> BEST = Comparator.comparing(Control.ArchiveBid::reach)
        .thenComparingLong(Control.ArchiveBid::gaveUpAt).thenComparing(Control.ArchiveBid::fitness).thenComparing(bid -> !bid.claims());

    private final Map<MemberId, Control.ArchiveBid> bids = new HashMap<>();

    void clear() {
        bids.clear();
    }

    /** A claim counts only while no other member has one for that place. */
    void ordered(final MemberId from, final Control.ArchiveBid bid) {
        bids.remove(from);
        bids.put(from, bid.claiming(bid.claims() && !isClaimed(bid.place())));
    }

    Control.ArchiveBid of(final MemberId member) {
        return bids.getOrDefault(member, Control.ArchiveBid.NONE);
    }

    boolean isClaimed(final long place) {
        return bids.values().stream().anyMatch(bid -> bid.place() == place && bid.claims());
    }

    /** The member that should archive to {@code place}. */
    MemberId best(final long place) {
        return bids.keySet().stream().filter(member -> of(member).place() == place)
            .min(Comparator.comparing(this::of, BEST).thenComparing(Comparator.naturalOrder())).orElse(MemberId.NONE);
    }
}
