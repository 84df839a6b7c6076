// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.message;

import io.carillon.group.MemberId;
import io.carillon.sst.TransferMessage;
import io.carillon.wsrep.DdlOutcome;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.Room;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Flat encoding of {@link Control}: version of the protocol that it needs, type, fields. Reused; one thread. */
public final class ControlCodec {
    /** Longest donor list, bytes. */
    static final int DONORS_MAX = 4096;
    /** Longest request of a server, bytes. */
    static final int REQUEST_MAX = 64 << 10;

    /** Longest address of an endpoint, bytes. */
    public static final int ENDPOINT_MAX = 300;
    private static final int MEMBERS_MAX = 255;
    private static final int WINDOW_MAX = 64 << 10;

    private static final int STATE_REQUEST = 1;
    /** 2 was another form of it. */
    private static final int JOINED = 15;
    private static final int SYNCED = 3;
    private static final int DESYNC = 4;
    /** 5 was a vote before protocol 5. */
    private static final int POSITION = 6;
    private static final int STATE_IS = 7;
    private static final int WITHDRAW = 8;
    private static final int VERDICTS_REQUEST = 9;
    private static final int VERDICTS = 10;
    private static final int FLOW = 11;
    private static final int VOTE_RESULT = 12;
    /** 13 was another form of it. */
    private static final int GIVES = 14;
    private static final int BEHIND = 16;
    private static final int SLOW = 18;
    private static final int EVICT = 19;
    private static final int DRAIN = 20;
    private static final int SERVES = 21;
    private static final int FENCE = 22;
    private static final int TERM = 23;
    private static final int READ_ONLY = 24;
    private static final int DDL = 25;
    private static final int DDL_RELEASE = 26;
    private static final int ADDRESSES = 27;
    private static final int ROUND_VOTE = 28;
    private static final int ARCHIVED = 29;
    private static final int ARCHIVE_BID = 30;
    private static final int DDL_FAILED = 31;
    private static final int ALTERED = 32;
    private static final int OUTCOME = 33;
    private static final int FAILED = 34;
    private static final int DISKS = 45;
    private static final int LOCK = 46;
    /** The same of a member of version 1, which does not say which life. */
    private static final int EVICT_ANY = 17;

    private final FlatWriter out = new FlatWriter();
    private final FlatReader in = new FlatReader();

    /** Encodes {@code control}; the bytes are valid until the next call. */
    public FlatWriter encode(final Control control) {
        out.reset().u8(control.since());
        return switch (control) {
            case Control.Transfer(TransferMessage.StateRequest c) ->
                members(out.u8(STATE_REQUEST).uuid(c.stateUuid()).i64(c.position()).str(c.donors()), c.failed()).bytes(c.request());
            case Control.Transfer(TransferMessage.Joined c) -> member(out.u8(JOINED).i32(c.code()), c.joiner()).uuid(c.session());
            case Control.Synced c -> out.u8(SYNCED);
            case Control.Behind c -> out.u8(BEHIND);
            case Control.Slow c -> out.u8(SLOW).u8(c.on() ? 1 : 0);
            case Control.Evict c -> member(out.u8(EVICT), c.member()).i64(c.life());
            case Control.Drain c -> member(out.u8(DRAIN), c.member()).u8(c.on() ? 1 : 0);
            case Control.Serves c -> out.u8(SERVES).str(c.endpoint()).i32(c.clients()).u8(c.isLost() ? 1 : 0);
            case Control.Fence c -> connections(out.u8(FENCE).uuid(c.session()), c.connections());
            case Control.Term c -> out.u8(TERM).u8(c.step().ordinal()).i64(c.number()).i64(c.asOf());
            case Control.Addresses c -> out.u8(ADDRESSES).i32(c.plan());
            case Control.ReadOnly c -> out.u8(READ_ONLY).u8(c.on() ? 1 : 0);
            case Control.Ddl c -> ddl(out.u8(DDL).i64(c.asOf()), c.ddl());
            case Control.DdlRelease c -> out.u8(DDL_RELEASE).i64(c.seqno());
            case Control.Archived c -> out.u8(ARCHIVED).i64(c.place()).i64(c.stored()).i64(c.stable()).i64(c.clockMs());
            case Control.ArchiveBid c -> out.u8(ARCHIVE_BID).i64(c.place()).u8(c.reach().ordinal()).i64(c.gaveUpAt())
                .u8(c.fitness().ordinal()).u8(c.claims() ? 1 : 0);
            case Control.DdlFailed c -> out.u8(DDL_FAILED).i64(c.seqno()).i32(c.error());
            case Control.Altered c -> out.u8(ALTERED).str(c.database()).str(c.statement());
            case Control.Outcome(DdlOutcome c) -> out.u8(OUTCOME).i64(c.seqno()).u8(c.hasFailed() ? 1 : 0).bytes(c.bytes());
            case Control.Failed c -> out.u8(FAILED).i64(c.seqno()).str(c.reason());
            case Control.Disks c -> out.u8(DISKS).i64(c.room().forWrites()).i64(c.room().forDeletes());
            case Control.Lock c -> out.u8(LOCK).u8(c.step().ordinal()).i64(c.name()).i64(c.number());
            case Control.Desync c -> out.u8(DESYNC).u8(c.on() ? 1 : 0);
            case Control.Position c -> out.u8(POSITION).i64(c.released());
            case Control.StateIs c -> out.u8(STATE_IS).u8(c.state().code()).i32(c.desyncCount());
            case Control.Withdraw c -> out.u8(WITHDRAW).i64(c.call());
            case Control.Transfer(TransferMessage.VerdictsRequest c) -> out.u8(VERDICTS_REQUEST);
            case Control.Transfer(TransferMessage.Verdicts c) -> present(member(out.u8(VERDICTS), c.joiner()).bytes(c.window()),
                c.present());
            case Control.Flow c -> out.u8(FLOW).i32(c.queueLength()).i32(c.leaseMs());
            case Control.Transfer(TransferMessage.Gives c) -> member(out.u8(GIVES), c.joiner()).uuid(c.session()).i32(c.outcome());
            case Control.RoundVote c -> out.u8(ROUND_VOTE).i64(c.asOf()).i64(c.seqno()).i64(c.result()).u8(c.isDecision() ? 1 : 0);
            case Control.VoteResult c -> out.u8(VOTE_RESULT).i64(c.seqno()).i64(c.result());
        };
    }

    /**
     * Decodes what was ordered in a view whose members speak the version {@code protocol}. Null when the bytes are none, or need a newer
     * one, having been on their way when an older member came: that has no effect on anybody, so that all remain alike.
     */
    public Control decode(final int protocol, final DirectBuffer buffer, final int offset, final int length) {
        try {
            in.wrap(buffer, offset, length);
            if (in.u8() > protocol) {
                return null;
            }
            final Control control = read(in.u8());
            in.end();
            return control;
        } catch (final FlatReader.Malformed e) {
            return null;
        }
    }

    private Control read(final int type) {
        return switch (type) {
            case STATE_REQUEST -> new Control.Transfer(new TransferMessage.StateRequest(in.uuid(), in.i64(), in.str(DONORS_MAX), members(),
                in.bytes(REQUEST_MAX)));
            case JOINED -> new Control.Transfer(new TransferMessage.Joined(in.i32(), member(), in.uuid()));
            case SYNCED -> new Control.Synced();
            case BEHIND -> new Control.Behind();
            case SLOW -> new Control.Slow(in.u8() != 0);
            case EVICT -> new Control.Evict(member(), in.i64());
            case EVICT_ANY -> new Control.Evict(member(), Control.Evict.ANY_LIFE);
            case DRAIN -> new Control.Drain(member(), in.u8() != 0);
            case SERVES -> new Control.Serves(in.str(ENDPOINT_MAX), in.i32(), in.u8() != 0);
            case FENCE -> new Control.Fence(in.uuid(), connections());
            case TERM -> new Control.Term(oneOf(Control.Term.Step.values()), in.i64(), in.i64());
            case ADDRESSES -> new Control.Addresses(in.i32());
            case READ_ONLY -> new Control.ReadOnly(in.u8() != 0);
            case DDL -> new Control.Ddl(in.i64(), ddl());
            case DDL_RELEASE -> new Control.DdlRelease(in.i64());
            case ARCHIVED -> new Control.Archived(in.i64(), in.i64(), in.i64(), in.i64());
            case ARCHIVE_BID -> new Control.ArchiveBid(in.i64(), oneOf(Control.ArchiveBid.Reach.values()), in.i64(),
                oneOf(Control.ArchiveBid.Fitness.values()), in.u8() != 0);
            case DDL_FAILED -> new Control.DdlFailed(in.i64(), in.i32());
            case ALTERED -> new Control.Altered(in.str(Control.Altered.LENGTH_MAX), in.str(Control.Altered.LENGTH_MAX));
            case OUTCOME -> new Control.Outcome(new DdlOutcome(in.i64(), in.u8() != 0, in.bytes(DdlOutcome.LENGTH_MAX)));
            case FAILED -> new Control.Failed(in.i64(), in.str(Control.Failed.REASON_MAX));
            case DISKS -> new Control.Disks(new Room(in.i64(), in.i64()));
            case LOCK -> new Control.Lock(oneOf(Control.Lock.Step.values()), in.i64(), in.i64());
            case DESYNC -> new Control.Desync(in.u8() != 0);
            case POSITION -> new Control.Position(in.i64());
            case STATE_IS -> new Control.StateIs(state(), in.i32());
            case WITHDRAW -> new Control.Withdraw(in.i64());
            case VERDICTS_REQUEST -> new Control.Transfer(new TransferMessage.VerdictsRequest());
            case VERDICTS -> new Control.Transfer(new TransferMessage.Verdicts(member(), in.bytes(WINDOW_MAX), present()));
            case FLOW -> new Control.Flow(in.i32(), in.i32());
            case GIVES -> new Control.Transfer(new TransferMessage.Gives(member(), in.uuid(), in.i32()));
            case ROUND_VOTE -> new Control.RoundVote(in.i64(), in.i64(), in.i64(), in.u8() != 0);
            case VOTE_RESULT -> new Control.VoteResult(in.i64(), in.i64());
            default -> throw new FlatReader.Malformed("control type " + type);
        };
    }

    private static FlatWriter member(final FlatWriter out, final MemberId id) {
        return out.i64(id.msb()).i64(id.lsb());
    }

    private <T extends Enum<T>> T oneOf(final T[] values) {
        final int code = in.u8();
        if (code >= values.length) {
            throw new FlatReader.Malformed(values[0].getDeclaringClass().getSimpleName() + " " + code);
        }
        return values[code];
    }

    private static FlatWriter ddl(final FlatWriter out, final LongDdl ddl) {
        return out.i64(ddl.seqno()).u8(ddl.phase().ordinal()).i64(ddl.runningMs()).str(ddl.statement()).str(ddl.obstacle())
            .i64(ddl.promised()).i64(ddl.connection()).i64(ddl.stoppedAt()).i32(ddl.heldClients());
    }

    private LongDdl ddl() {
        final long seqno = in.i64();
        final int phase = in.u8();
        if (phase >= LongDdl.Phase.values().length) {
            throw new FlatReader.Malformed("phase " + phase + " of a DDL statement");
        }
        return new LongDdl(seqno, LongDdl.Phase.values()[phase], in.i64(), in.str(LongDdl.TEXT_MAX), in.str(LongDdl.TEXT_MAX), in.i64(),
            in.i64(), in.i64(), in.i32());
    }

    private NodeState state() {
        final int code = in.u8();
        if (code > NodeState.ERROR.code()) {
            throw new FlatReader.Malformed("node state " + code);
        }
        return NodeState.of(code);
    }

    private static FlatWriter members(final FlatWriter out, final List<MemberId> ids) {
        out.i32(ids.size());
        ids.forEach(id -> member(out, id));
        return out;
    }

    private List<MemberId> members() {
        final int count = memberCount();
        final List<MemberId> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(member());
        }
        return ids;
    }

    private static FlatWriter connections(final FlatWriter out, final List<Long> ids) {
        out.i32(ids.size());
        ids.forEach(out::i64);
        return out;
    }

    private List<Long> connections() {
        final int count = in.i32();
        if (count < 0 || count > Control.Fence.CONNECTIONS_MAX) {
            throw new FlatReader.Malformed(count + " connections");
        }
        final List<Long> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(in.i64());
        }
        return ids;
    }

    private int memberCount() {
        final int count = in.i32();
        if (count < 0 || count > MEMBERS_MAX) {
            throw new FlatReader.Malformed(count + " members");
        }
        return count;
    }

    private static FlatWriter present(final FlatWriter out, final Map<MemberId, Long> present) {
        out.i32(present.size());
        present.forEach((id, since) -> member(out, id).i64(since));
        return out;
    }

    private Map<MemberId, Long> present() {
        final int count = memberCount();
        final Map<MemberId, Long> present = new HashMap<>();
        for (int i = 0; i < count; i++) {
            present.put(member(), in.i64());
        }
        return present;
    }

    private MemberId member() {
        return new MemberId(in.i64(), in.i64());
    }
}
