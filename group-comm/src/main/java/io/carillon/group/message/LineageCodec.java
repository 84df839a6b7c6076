// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

import io.carillon.wsrep.DataContents;
import java.util.List;

/** {@link Lineage}, {@link Descent}, {@link Standing} and {@link Obstacle} as parts of protobuf messages. */
final class LineageCodec {
    private static final int NAMES_MAX = 255;
    private static final int NAME_LENGTH_MAX = 256;

    private LineageCodec() {
    }

    static RingMessages.Lineage message(final Lineage lineage) {
        final RingMessages.Lineage.Builder builder = RingMessages.Lineage.newBuilder().setSinceEpoch(lineage.sinceEpoch());
        for (final Lineage.Restart restart : lineage.restarts()) {
            builder.addRestarts(RingMessages.Restart.newBuilder().setEpoch(restart.epoch()).setSeqno(restart.seqno())
                .setStamp(restart.stamp()).setCause(restart.cause().ordinal()));
        }
        for (final Lineage.FormerVoter voter : lineage.formerVoters()) {
            builder.addFormerVoters(RingMessages.FormerVoter.newBuilder().setId(ConfigurationCodec.message(voter.id()))
                .setName(voter.name()).setAwaited(voter.awaited()));
        }
        return builder.build();
    }

    static Lineage of(final RingMessages.Lineage message) {
        ConfigurationCodec.require(message.getRestartsCount() <= Lineage.RESTARTS_MAX && message.getFormerVotersCount() <= NAMES_MAX);
        return new Lineage(message.getSinceEpoch(),
            message.getRestartsList().stream().map(restart -> new Lineage.Restart(restart.getEpoch(), restart.getSeqno(),
                restart.getStamp(), constant(Lineage.Cause.values(), restart.getCause(), Lineage.Cause.RETURN))).toList(),
            message.getFormerVotersList().stream().map(voter -> new Lineage.FormerVoter(ConfigurationCodec.of(voter.getId()),
                name(voter.getName()), voter.getAwaited())).toList());
    }

    static RingMessages.Descent message(final Descent descent) {
        return RingMessages.Descent.newBuilder().setName(descent.name()).setLineage(message(descent.lineage()))
            .setStableSeqno(descent.stableSeqno()).setLeads(descent.leads()).build();
    }

    static Descent of(final RingMessages.Descent message) {
        return new Descent(name(message.getName()), of(message.getLineage()), message.getStableSeqno(), message.getLeads());
    }

    static RingMessages.Standing message(final Standing standing) {
        final RingMessages.Standing.Builder builder = RingMessages.Standing.newBuilder().setStamp(standing.stamp())
            .setPatience(standing.patience().ordinal()).setStableSeqno(standing.stableSeqno()).addAllDiverged(standing.diverged())
            .setFormer(ConfigurationCodec.message(standing.former()));
        final Emptiness emptiness = standing.emptiness();
        if (emptiness != null) {
            builder.setExpected(emptiness.expected()).setData(emptiness.data().ordinal());
        }
        return builder.build();
    }

    static Standing of(final RingMessages.Standing message) {
        return new Standing(message.getStamp(), constant(Standing.Patience.values(), message.getPatience(), Standing.Patience.LIMITED),
            message.getStableSeqno(), names(message.getDivergedList()), ConfigurationCodec.of(message.getFormer()),
            message.getExpected() <= 0 ? null
                : new Emptiness(message.getExpected(), constant(DataContents.values(), message.getData(), DataContents.DATABASES)));
    }

    static RingMessages.Obstacle message(final Obstacle obstacle) {
        return RingMessages.Obstacle.newBuilder().setKind(obstacle.kind().ordinal())
            .addAllNames(obstacle.names().stream().limit(NAMES_MAX).toList()).build();
    }

    static Obstacle of(final RingMessages.Obstacle message) {
        return new Obstacle(constant(Obstacle.Kind.values(), message.getKind(), Obstacle.Kind.AWAITED), names(message.getNamesList()));
    }

    /** A later version may know more constants; these count as {@code unknown}. */
    private static <T> T constant(final T[] all, final int code, final T unknown) {
        return code >= 0 && code < all.length ? all[code] : unknown;
    }

    private static List<String> names(final List<String> names) {
        ConfigurationCodec.require(names.size() <= NAMES_MAX);
        return names.stream().map(LineageCodec::name).toList();
    }

    private static String name(final String name) {
        ConfigurationCodec.require(name.length() <= NAME_LENGTH_MAX);
        return name;
    }
}
