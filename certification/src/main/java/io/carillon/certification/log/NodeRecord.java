// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.group.MemberId;
import io.carillon.group.message.AwaitedView;
import io.carillon.group.message.Electorate;
import io.carillon.group.ring.RingState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * What the file {@code node.state} says.
 *
 * @param state of the member; where {@code isRelied} is false, only what is true of the log (docs/internals/ring.md, section 8).
 * @param group group that the node last was in.
 * @param durability under which the node acknowledged.
 * @param boot boot of the machine in which this was written.
 * @param logId the log that belongs to it.
 * @param cleanEnd last index of the log at an orderly end or when an fsync failed, else -1.
 * @param failedAt checksum of the entry {@code cleanEnd} where an fsync failed, else null: since then what is read of the log may be in
 *     memory only. It is at the end of the record, where older versions do not look. For a {@linkplain #doubted doubted} record it is 0.
 */
record NodeRecord(RingState state, boolean isRelied, UUID group, Durability durability, UUID boot, long logId, long cleanEnd,
    Integer failedAt) {
    private static final int VERSION = 1;
    private static final int LENGTH_MAX = 4000;
    /** Of records that say of an awaited view the epoch only. */
    private static final int FORMER_LENGTH = 104;
    private static final int RELIED = 1;
    private static final int COUNTED_IN = 2;
    private static final int FAILED = 4;
    /** The record ends with the member's former id. */
    private static final int FORMER_ID = 8;
    /** What may follow the awaited view: the checksum of a failure, and the former id. */
    private static final int END_LENGTH = 20;
    private static final int AWAITED_LENGTH = 28;
    private static final int VOTE_LENGTH = 24;

    /** The same after an fsync that failed when the process was gone: nobody knows what it had acknowledged. */
    NodeRecord doubted() {
        return new NodeRecord(state, false, group, durability, boot, logId, -1, 0);
    }

    boolean isDoubted() {
        return failedAt != null && cleanEnd < 0;
    }

    byte[] encode() {
        final boolean hasFormerId = !state.former().equals(MemberId.NONE);
        final ByteBuffer bytes = ByteBuffer.allocate(LENGTH_MAX).order(LITTLE_ENDIAN);
        bytes.putInt(VERSION).putInt(durability.ordinal());
        bytes.putLong(state.self().msb()).putLong(state.self().lsb()).putLong(state.promisedEpoch()).putLong(state.stableIndex());
        bytes.putLong(group.getMostSignificantBits()).putLong(group.getLeastSignificantBits());
        bytes.putLong(boot.getMostSignificantBits()).putLong(boot.getLeastSignificantBits());
        bytes.putLong(logId).putLong(cleanEnd)
            .putInt((isRelied ? RELIED : 0) | (state.countedIn() ? COUNTED_IN : 0) | (failedAt != null ? FAILED : 0)
                | (hasFormerId ? FORMER_ID : 0));
        bytes.putLong(state.givenUpEpoch()).putLong(state.keepsSince());
        if (state.awaited() != null) {
            put(bytes, state.awaited());
        }
        if (failedAt != null) {
            bytes.putInt(failedAt);
        }
        if (hasFormerId) {
            bytes.putLong(state.former().msb()).putLong(state.former().lsb());
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** One with too many voters for the record is kept as one that nobody can bring back: an operator has to decide then. */
    private static void put(final ByteBuffer bytes, final AwaitedView awaited) {
        final List<byte[]> names = awaited.voters().votes().stream().map(vote -> vote.name().getBytes(StandardCharsets.UTF_8)).toList();
        final int length = Integer.BYTES + names.stream().mapToInt(name -> VOTE_LENGTH + name.length).sum();
        final boolean fits = length <= bytes.remaining() - AWAITED_LENGTH - END_LENGTH;
        bytes.putLong(awaited.group().getMostSignificantBits()).putLong(awaited.group().getLeastSignificantBits());
        bytes.putLong(awaited.voters().index()).putInt(fits ? names.size() : -1);
        for (int i = 0; fits && i < names.size(); i++) {
            final Electorate.Vote vote = awaited.voters().votes().get(i);
            bytes.putLong(vote.id().msb()).putLong(vote.id().lsb()).putInt(vote.weight()).putInt(names.get(i).length).put(names.get(i));
        }
    }

    private static AwaitedView awaited(final ByteBuffer bytes, final long epoch) {
        final UUID group = new UUID(bytes.getLong(), bytes.getLong());
        final long index = bytes.getLong();
        final int count = bytes.getInt();
        final List<Electorate.Vote> votes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            final MemberId id = new MemberId(bytes.getLong(), bytes.getLong());
            final int weight = bytes.getInt();
            final byte[] name = new byte[bytes.getInt()];
            bytes.get(name);
            votes.add(new Electorate.Vote(id, weight, new String(name, StandardCharsets.UTF_8)));
        }
        return new AwaitedView(group, new Electorate(epoch, index, count < 0 ? List.of(new Electorate.Vote(MemberId.NONE, 1, "")) : votes));
    }

    /** Null when it is none of ours. */
    static NodeRecord decode(final byte[] record) {
        if (record == null || record.length < FORMER_LENGTH) {
            return null;
        }
        final ByteBuffer bytes = ByteBuffer.wrap(record).order(LITTLE_ENDIAN);
        final int version = bytes.getInt();
        final int durability = bytes.getInt();
        if (version != VERSION || durability < 0 || durability >= Durability.values().length) {
            return null;
        }
        final MemberId self = new MemberId(bytes.getLong(), bytes.getLong());
        final long promisedEpoch = bytes.getLong();
        final long stableIndex = bytes.getLong();
        final UUID group = new UUID(bytes.getLong(), bytes.getLong());
        final UUID boot = new UUID(bytes.getLong(), bytes.getLong());
        final long logId = bytes.getLong();
        final long cleanEnd = bytes.getLong();
        final int flags = bytes.getInt();
        final long givenUpEpoch = bytes.getLong();
        final boolean isFormer = record.length == FORMER_LENGTH;
        final long keepsSince = isFormer ? givenUpEpoch : bytes.getLong();
        final AwaitedView awaited = givenUpEpoch == 0 ? null
            : isFormer ? new AwaitedView(group, new Electorate(givenUpEpoch, 0, List.of())) : awaited(bytes, givenUpEpoch);
        final Integer failedAt = (flags & FAILED) != 0 ? bytes.getInt() : null;
        final MemberId formerId = (flags & FORMER_ID) != 0 ? new MemberId(bytes.getLong(), bytes.getLong()) : MemberId.NONE;
        final RingState state = new RingState(self, promisedEpoch, stableIndex, awaited, keepsSince, (flags & COUNTED_IN) != 0, formerId);
        return new NodeRecord(state, (flags & RELIED) != 0, group, Durability.values()[durability], boot, logId, cleanEnd, failedAt);
    }
}
