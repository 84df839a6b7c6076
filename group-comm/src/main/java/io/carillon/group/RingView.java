// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import java.util.List;
import java.util.UUID;

/**
 * A configuration of the group.
 *
 * @param group UUID of the group's history; all zero before it is known.
 * @param epoch ring that it belongs to.
 * @param index of its log entry; 0 when not primary.
 * @param seqno of its log entry; -1 when not primary.
 * @param number count of primary views in this history; -1 when not primary.
 * @param primary whether it may order.
 * @param reason why the configuration changed.
 * @param members sorted by id.
 */
public record RingView(UUID group, long epoch, long index, long seqno, long number, boolean primary, String reason,
    List<RingMember> members) {
    /** The reason of the first view of a group that empty members began. It is stored in logs, and compared. */
    public static final String FOUNDED_BY_COUNT = "all expected nodes are empty";

    public RingView {
        members = List.copyOf(members);
    }

    /**
     * Version of the protocol in this view, the newest that all its members speak: what came later is neither said in it nor understood
     * (docs/internals/formats.md, "Versions").
     */
    public int protocol() {
        return RingMember.protocolOf(members);
    }

    /** Names of those for whom it is not newer, though other members speak more. */
    public List<String> protocolHeldBy() {
        final int protocol = protocol();
        final boolean isHeld = members.stream().anyMatch(member -> member.speaks().newest() > protocol);
        return members.stream().filter(member -> isHeld && member.speaks().newest() == protocol).map(RingMember::name).toList();
    }

    /** Tells whether {@code id} is a member. */
    public boolean contains(final MemberId id) {
        for (final RingMember member : members) {
            if (member.id().equals(id)) {
                return true;
            }
        }
        return false;
    }
}
