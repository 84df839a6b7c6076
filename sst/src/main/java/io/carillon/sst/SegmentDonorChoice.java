// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sst;

import io.carillon.group.MemberId;
import io.carillon.wsrep.NodeState;
import java.util.ArrayList;
import java.util.List;

/**
 * Donor choice by Galera's rules: the names of {@code wsrep_sst_donor} first, in their order; then, unless the list
 * says that nobody else will do, whoever is synced: of the joiner's segment before others.
 *
 * <p>A list that does not end with a comma allows nobody else. Only a synced member of the joiner's kind is taken, named or not; the
 * joiner asks again later. Among several, one that runs no long DDL, and then the one whose clients write least: the others' writes wait
 * while a donor blocks its own. Ties go to the member that has released most, then to the greatest id: the lowest id is whom the ring
 * prefers for its own work.
 */
public final class SegmentDonorChoice implements DonorChoice {
    @Override
    public MemberId choose(final List<? extends TransferMember> members, final MemberId joiner, final String donors) {
        final List<String> names = names(donors);
        final TransferMember asks = find(members, joiner);
        for (final String name : names) {
            final TransferMember named = best(members, joiner, asks, name);
            if (named != null) {
                return named.id();
            }
        }
        final TransferMember best = isAnybodyAllowed(names, donors) ? best(members, joiner, asks, null) : null;
        return best == null ? MemberId.NONE : best.id();
    }

    @Override
    public boolean isHopeless(final List<? extends TransferMember> members, final MemberId joiner, final String donors) {
        final List<String> names = names(donors);
        final TransferMember asks = find(members, joiner);
        final List<? extends TransferMember> others = members.stream()
            .filter(member -> !member.id().equals(joiner) && member.hasServer()).toList();
        final boolean isAnybodyAllowed = isAnybodyAllowed(names, donors);
        return !(isAnybodyAllowed && others.isEmpty())
            && others.stream().noneMatch(member -> isOfKind(member, asks) && (isAnybodyAllowed || names.contains(member.name())));
    }

    private static boolean isOfKind(final TransferMember member, final TransferMember asks) {
        return asks == null || member.isStockMySql() == asks.isStockMySql();
    }

    private static boolean isAnybodyAllowed(final List<String> names, final String donors) {
        return names.isEmpty() || donors.trim().endsWith(",");
    }

    private static List<String> names(final String donors) {
        final List<String> names = new ArrayList<>();
        for (final String part : donors.split(",")) {
            if (!part.isBlank()) {
                names.add(part.trim());
            }
        }
        return names;
    }

    private static TransferMember best(final List<? extends TransferMember> members, final MemberId joiner, final TransferMember asks,
    final String name) {
        TransferMember best = null;
        for (final TransferMember member : members) {
            final boolean isFit = !member.id().equals(joiner) && member.state() == NodeState.SYNCED && isOfKind(member, asks)
                && (name == null || member.name().equals(name));
            if (isFit && (best == null || isBetter(member, best, asks == null ? 0 : asks.segment()))) {
                best = member;
            }
        }
        return best;
    }

    private static boolean isBetter(final TransferMember member, final TransferMember than, final int segment) {
        final boolean near = member.segment() == segment;
        if (near != (than.segment() == segment)) {
            return near;
        }
        if (member.runsDdl() != than.runsDdl()) {
            return than.runsDdl();
        }
        if (magnitude(member.writeRate()) != magnitude(than.writeRate())) {
            return member.writeRate() < than.writeRate();
        }
        if (member.released() != than.released()) {
            return member.released() > than.released();
        }
        return member.id().compareTo(than.id()) > 0;
    }

    /** Twice as many count, a few more do not. */
    private static int magnitude(final int rate) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(rate);
    }

    private static TransferMember find(final List<? extends TransferMember> members, final MemberId id) {
        for (final TransferMember member : members) {
            if (member.id().equals(id)) {
                return member;
            }
        }
        return null;
    }
}
