// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * To which members the moving addresses are assigned: the same on all members at the same place of the order. {@link AddressLease} says
 * when a member may use an assignment (docs/internals/replication.md, "Moving addresses").
 */
public final class AddressRule {
    /** An address is with {@code holder} without a break since the change with this {@code number}. */
    public record Assignment(AddressPlan plan, MemberId holder, long number) {
    }

    private List<Assignment> assignments = List.of();
    private long numbers;

    /** By slot; empty while the writer holds no addresses. */
    public List<Assignment> assignments() {
        return assignments;
    }

    /** The members or the writer have changed. */
    void changed(final @Nullable MemberState writer, final List<MemberState> members) {
        final AddressPlan plan = writer == null ? AddressPlan.NONE : writer.addresses;
        final List<MemberId> holders = writer == null || plan.isNone() ? List.of() : holders(writer, members);
        final List<Assignment> next = new ArrayList<>();
        for (final MemberId holder : holders) {
            final Assignment before = next.size() < assignments.size() ? assignments.get(next.size()) : null;
            next.add(before != null && before.holder.equals(holder) && before.plan.equals(plan) ? before
                : new Assignment(plan, holder, ++numbers));
        }
        assignments = next;
    }

    /**
     * Reader addresses are spread evenly over the other members. Each address prefers the members in an order of its own, which depends on
     * their names alone, so a failure moves few addresses, and a member gets the same ones back.
     */
    private static List<MemberId> holders(final MemberState writer, final List<MemberState> members) {
        final List<MemberState> readers = members.stream()
            .filter(member -> member != writer && WriterRule.isFit(member) && member.addresses.equals(writer.addresses)).toList();
        final List<MemberId> holders = new ArrayList<>(List.of(writer.id));
        while (holders.size() < writer.addresses.slots()) {
            final int slot = holders.size();
            holders.add(readers.stream().min(Comparator.comparingInt((MemberState member) -> Collections.frequency(holders, member.id))
                .thenComparing(member -> UUID.nameUUIDFromBytes((slot + " " + member.name()).getBytes(StandardCharsets.UTF_8)))
                .thenComparing(MemberState::id)).orElse(writer).id);
        }
        return holders;
    }
}
