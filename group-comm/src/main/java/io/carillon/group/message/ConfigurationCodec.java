// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingMember;
import io.carillon.group.TwoPartInfo;
import io.carillon.group.message.Configuration.OriginMark;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.agrona.DirectBuffer;

/** Payload of VIEW and CONFIG entries. */
public final class ConfigurationCodec {
    private static final int MEMBERS_MAX = 255;
    private static final int INFO_MAX = 4096;
    private static final int NAME_MAX = 256;

    private ConfigurationCodec() {
    }

    /** The payload of the entry. */
    public static byte[] encode(final Configuration configuration) {
        return message(configuration).toByteArray();
    }

    /** The configuration, or null when the bytes are not one. */
    public static Configuration decode(final long epoch, final long index, final DirectBuffer buffer, final int offset,
        final int length) {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        try {
            return of(epoch, index, RingMessages.Configuration.parseFrom(bytes));
        } catch (final InvalidProtocolBufferException | IllegalArgumentException malformed) {
            return null;
        }
    }

    public static RingMessages.Configuration message(final Configuration configuration) {
        final RingMessages.Configuration.Builder builder = RingMessages.Configuration.newBuilder()
            .setGroup(message(configuration.group()))
            .setNumber(configuration.number())
            .setFoundedEpoch(configuration.foundedEpoch())
            .setReason(configuration.reason());
        configuration.members().forEach(member -> builder.addMembers(message(member)));
        configuration.previous().forEach(electorate -> builder.addPrevious(message(electorate)));
        for (final OriginMark mark : configuration.marks()) {
            builder.addMarks(RingMessages.Mark.newBuilder().setOrigin(message(mark.origin())).setOriginSeq(mark.originSeq()));
        }
        final Lineage lineage = configuration.lineage();
        if (lineage != null) {
            builder.setLineage(LineageCodec.message(lineage));
        }
        return builder.build();
    }

    public static Configuration of(final long epoch, final long index, final RingMessages.Configuration message) {
        require(message.getMembersCount() <= MEMBERS_MAX && message.getPreviousCount() <= MEMBERS_MAX);
        final List<RingMember> members = new ArrayList<>(message.getMembersCount());
        MemberId last = MemberId.NONE;
        for (final RingMessages.Member member : message.getMembersList()) {
            final RingMember decoded = of(member);
            require(last.compareTo(decoded.id()) < 0);
            last = decoded.id();
            members.add(decoded);
        }
        final List<Electorate> previous = new ArrayList<>(message.getPreviousCount());
        message.getPreviousList().forEach(electorate -> previous.add(of(electorate)));
        final List<OriginMark> marks = new ArrayList<>(message.getMarksCount());
        message.getMarksList().forEach(mark -> marks.add(new OriginMark(of(mark.getOrigin()), mark.getOriginSeq())));
        return new Configuration(epoch, index, uuid(message.getGroup()), message.getNumber(), message.getFoundedEpoch(),
            message.getReason(), members, previous, marks, message.hasLineage() ? LineageCodec.of(message.getLineage()) : null);
    }

    public static RingMessages.Member message(final RingMember member) {
        return RingMessages.Member.newBuilder().setId(message(member.id())).setName(member.name())
            .setWeight(member.weight()).setInfo(ByteString.copyFrom(TwoPartInfo.first(member.info())))
            .setInfoMore(ByteString.copyFrom(TwoPartInfo.second(member.info())))
            .setProtocolOldest(member.speaks().oldest()).setProtocolNewest(member.speaks().newest()).build();
    }

    public static RingMember of(final RingMessages.Member member) {
        require(member.getInfo().size() <= INFO_MAX && member.getInfoMore().size() <= INFO_MAX && member.getName().length() <= NAME_MAX);
        require(member.getWeight() >= 0 && member.getWeight() <= 255);
        final int oldest = member.getProtocolOldest();
        final int newest = member.getProtocolNewest();
        require(oldest == 0 && newest == 0 || oldest >= 1 && oldest <= newest);
        return new RingMember(of(member.getId()), member.getName(), member.getWeight(),
            TwoPartInfo.of(member.getInfo().toByteArray(), member.getInfoMore().toByteArray()),
            newest == 0 ? ProtocolRange.FIRST : new ProtocolRange(oldest, newest));
    }

    public static RingMessages.Electorate message(final Electorate electorate) {
        final RingMessages.Electorate.Builder builder = RingMessages.Electorate.newBuilder()
            .setEpoch(electorate.epoch()).setIndex(electorate.index());
        for (final Electorate.Vote vote : electorate.votes()) {
            builder.addVotes(RingMessages.Vote.newBuilder()
                .setId(message(vote.id())).setWeight(vote.weight()).setName(vote.name()));
        }
        return builder.build();
    }

    public static Electorate of(final RingMessages.Electorate message) {
        require(message.getVotesCount() <= MEMBERS_MAX);
        final List<Electorate.Vote> votes = new ArrayList<>(message.getVotesCount());
        for (final RingMessages.Vote vote : message.getVotesList()) {
            require(vote.getWeight() > 0 && vote.getWeight() <= 255);
            votes.add(new Electorate.Vote(of(vote.getId()), vote.getWeight(), vote.getName()));
        }
        return new Electorate(message.getEpoch(), message.getIndex(), votes);
    }

    public static RingMessages.Id message(final MemberId id) {
        return RingMessages.Id.newBuilder().setMsb(id.msb()).setLsb(id.lsb()).build();
    }

    public static MemberId of(final RingMessages.Id id) {
        return new MemberId(id.getMsb(), id.getLsb());
    }

    public static RingMessages.Id message(final UUID id) {
        return RingMessages.Id.newBuilder().setMsb(id.getMostSignificantBits()).setLsb(id.getLeastSignificantBits()).build();
    }

    static UUID uuid(final RingMessages.Id id) {
        return new UUID(id.getMsb(), id.getLsb());
    }

    static void require(final boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("out of bounds");
        }
    }
}
