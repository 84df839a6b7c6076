// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sst;

import io.carillon.group.MemberId;
import io.carillon.wsrep.MySqlVersion;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Which members a MySQL joiner can clone, by their versions.
 *
 * <p>Only the joiner applies this rule. Its request names the other members among those to be passed over, and it asks only while one that
 * fits can be chosen. So members of earlier releases, which know no versions, choose the same donor as all others.
 */
final class CloneDonors {
    private final MemberId joiner;
    private final String donors;
    private final Optional<MySqlVersion> version;
    private final List<? extends TransferMember> unfit;
    /** With the joiner. */
    private final List<? extends TransferMember> fitting;

    /** {@code donors} is {@code wsrep_sst_donor}. */
    CloneDonors(final List<? extends TransferMember> members, final MemberId joiner, final String donors) {
        this.joiner = joiner;
        this.donors = donors;
        version = members.stream().filter(member -> member.id().equals(joiner)).findAny().flatMap(TransferMember::mySqlVersion);
        unfit = members.stream().filter(this::isUnfit).toList();
        fitting = members.stream().filter(member -> !isUnfit(member)).toList();
    }

    private boolean isUnfit(final TransferMember member) {
        return version.flatMap(own -> member.mySqlVersion().map(other -> !own.canClone(other))).orElse(false);
    }

    /** The members whose clone the joiner's server would refuse. */
    List<MemberId> unfit() {
        return unfit.stream().map(TransferMember::id).toList();
    }

    /** Tells whether a request would now get a donor whose version does not fit. */
    boolean wouldGetUnfit() {
        return unfit.stream().anyMatch(TransferMember::hasData)
            && new SegmentDonorChoice().choose(fitting, joiner, donors).equals(MemberId.NONE);
    }

    /** Tells whether the group would find a donor that fits beside the {@code failed} ones, or has no other to fall back on. */
    boolean canAvoid(final List<MemberId> failed) {
        final List<? extends TransferMember> left = fitting.stream().filter(member -> !failed.contains(member.id())).toList();
        return unfit.isEmpty() || !new SegmentDonorChoice().choose(left, joiner, donors).equals(MemberId.NONE);
    }

    /** Tells whether a member that fits, and that {@code wsrep_sst_donor} allows, is there; {@code withData}: and has data. */
    boolean isAnyFitting(final boolean withData) {
        final List<? extends TransferMember> candidates = fitting.stream()
            .filter(member -> member.id().equals(joiner) || member.isStockMySql() && (member.hasData() || !withData)).toList();
        return candidates.size() > 1 && !new SegmentDonorChoice().isHopeless(candidates, joiner, donors);
    }

    /** For the operator, where no member fits. */
    String whyNone() {
        final String others = unfit.stream().map(member -> member.name() + " (" + member.mySqlVersion().orElseThrow() + ")")
            .collect(Collectors.joining(", "));
        return "this server needs a snapshot, and " + version.orElseThrow() + " cannot clone " + others
            + (donors.isEmpty() ? "" : " (donors asked for: " + donors + ")") + ". Its data is unchanged. Give it the version of a member"
            + " that has data, or upgrade such a member to this version";
    }
}
