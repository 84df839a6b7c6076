// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

import io.carillon.wsrep.DdlInGroup;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.Member;
import io.carillon.wsrep.MySqlVersion;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.RejectReason;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.Room;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WsrepStatus;
import java.util.IntSummaryStatistics;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A server behind its provider, as the engine sees it: every event becomes a frame.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class ProviderFeed implements ReplicatedApplication {
    private static final int FRAGMENTS_OPEN_MAX = 4;

    private final FrameWriter out;
    private final Long2LongHashMap openFragments = new Long2LongHashMap(0);
    private long fed;
    private long consumed;
    private long unfinished;
    private boolean takesDdl;
    private boolean takesVersions;
    private boolean takesRoom;
    private boolean takesTakeover;
    private boolean takesLocks;
    private @Nullable Boolean areLocksKnown;
    private boolean runsEvents;
    private DdlInGroup ddl = DdlInGroup.NONE;
    /** Of the next write set; a length of -1: it has none. */
    private final ExpandableArrayBuffer names = new ExpandableArrayBuffer();
    private int namesLength = -1;

    ProviderFeed(final FrameWriter out) {
        this.out = out;
    }

    /** The provider consumed {@code bytes} of the feed in all. */
    void consumed(final long bytes) throws FrameFormatException {
        if (bytes < consumed || bytes > fed) {
            throw new FrameFormatException("PROGRESS: " + bytes + " feed bytes consumed, of " + fed + " sent and " + consumed
                + " reported before");
        }
        consumed = bytes;
    }

    /** A fragment of {@code call} came. */
    void fragmentOpened(final long call) throws FrameFormatException {
        final long open = openFragments.get(call) + 1;
        if (open > FRAGMENTS_OPEN_MAX) {
            throw new FrameFormatException("WS_FRAGMENT: call " + Long.toUnsignedString(call) + " has more than " + FRAGMENTS_OPEN_MAX
                + " fragments without FRAGMENT_DONE");
        }
        openFragments.put(call, open);
    }

    /** No more fragments of {@code call} count. */
    void fragmentsForgotten(final long call) {
        if (!openFragments.isEmpty()) {
            openFragments.remove(call);
        }
    }

    long fedBytes() {
        return fed;
    }

    long consumedBytes() {
        return consumed;
    }

    @Override
    public boolean isFeedFull() {
        // What a server that stands still does not read must wait in the log: here every pass would keep a buffer of its
        // own for it. And the provider counts a write set as consumed when it has all of it, so what was begun must be
        // finished: then only the socket holds us back.
        return !out.isWritable() || unfinished == 0 && fed - consumed >= Frames.FEED_CREDIT;
    }

    @Override
    public void onVerdict(final long call, final long seqno, final long dependsOn, final boolean commit, final long conflict) {
        fragmentsForgotten(call);
        fed += out.begin(Frames.VERDICT, 0, call).i64(seqno).i64(dependsOn).i32(commit ? 0 : 1).i64(conflict).end();
    }

    @Override
    public void onOutdated(final long call, final long seqno, final long dependsOn, final long conflict) {
        fragmentsForgotten(call);
        fed += out.begin(Frames.VERDICT, Frames.VERDICT_OUTDATED, call).i64(seqno).i64(dependsOn).i32(1).i64(conflict).end();
    }

    void takeLocks() {
        takesLocks = true;
        if (areLocksKnown != null) {
            onLocksKnown(areLocksKnown);
        }
    }

    @Override
    public void onLocksKnown(final boolean areKnown) {
        areLocksKnown = areKnown;
        if (takesLocks) {
            out.begin(Frames.LOCKS_KNOWN, 0, 0).u8(areKnown ? 1 : 0).end();
        }
    }

    @Override
    public void onLocksLost() {
        if (takesLocks) {
            out.begin(Frames.LOCKS_LOST, 0, 0).end();
        }
    }

    @Override
    public void onWriteSet(final long seqno, final long dependsOn, final int flags, final boolean certified, final UUID origin,
        final long trxId, final long connectionId, final long dataLength, final DirectBuffer data, final int offset, final int length) {
        final int first = Math.min(length, Frames.PART_LENGTH_MAX);
        unfinished = dataLength - first;
        beginWriteSet(0).i64(seqno).i64(dependsOn).i32(flags).i32(certified ? 1 : 0).uuid(origin).i64(trxId).i64(connectionId)
            .i64(dataLength);
        fed += putNames().raw(data, offset, first).end();
        onWriteSetPart(data, offset + first, length - first);
    }

    @Override
    public void onNames(final DirectBuffer section, final int offset, final int length) {
        if (takesDdl || takesLocks) {
            names.putBytes(0, section, offset, length);
            namesLength = length;
        }
    }

    private FrameWriter beginWriteSet(final int flags) {
        return out.begin(Frames.WRITE_SET, flags | (namesLength >= 0 ? Frames.WRITE_SET_NAMES : 0), 0);
    }

    private FrameWriter putNames() {
        final int length = namesLength;
        namesLength = -1;
        return length < 0 ? out : out.i32(length).raw(names, 0, length);
    }

    /** The provider wants DDL_IN_GROUP, and names in WRITE_SET. Stock MySQL's does not. */
    void takeDdl() {
        takesDdl = true;
        onDdlInGroup(ddl);
    }

    @Override
    public void onDdlInGroup(final DdlInGroup now) {
        ddl = now;
        if (takesDdl) {
            out.begin(Frames.DDL_IN_GROUP, 0, 0).i64(now.held()).i64(now.released()).i64(now.unanswered()).end();
        }
    }

    @Override
    public void onWriteSetPart(final DirectBuffer data, final int offset, final int length) {
        for (int done = 0; done < length;) {
            final int part = Math.min(length - done, Frames.PART_LENGTH_MAX);
            fed += out.begin(Frames.WRITE_SET_PART, 0, 0).raw(data, offset + done, part).end();
            done += part;
            unfinished -= part;
        }
    }

    @Override
    public boolean takesDataAhead() {
        return true;
    }

    @Override
    public void onDataAhead(final long stream, final DirectBuffer bytes, final int offset, final int length) {
        for (int done = 0; done < length;) {
            final int part = Math.min(length - done, Frames.PART_LENGTH_MAX);
            fed += out.begin(Frames.AHEAD, 0, stream).raw(bytes, offset + done, part).end();
            done += part;
        }
    }

    @Override
    public void onDataDropped(final long stream) {
        fed += out.begin(Frames.AHEAD_DROPPED, 0, stream).end();
    }

    @Override
    public void onWriteSetAhead(final long seqno, final long dependsOn, final int flags, final UUID origin, final long trxId,
        final long connectionId, final long dataLength, final long stream, final long dataPosition) {
        beginWriteSet(Frames.WRITE_SET_AHEAD).i64(seqno).i64(dependsOn).i32(flags).i32(1).uuid(origin).i64(trxId).i64(connectionId)
            .i64(dataLength).i64(stream).i64(dataPosition);
        fed += putNames().end();
    }

    @Override
    public void onSkip(final long seqno) {
        fed += out.begin(Frames.SKIP, 0, 0).i64(seqno).end();
    }

    @Override
    public void onGtidDomain(final int domain) {
        out.begin(Frames.GTID_DOMAIN, 0, 0).i32(domain).end();
    }

    void takeRoom() {
        takesRoom = true;
    }

    @Override
    public void onRoom(final Room room, final String nodes) {
        if (takesRoom) {
            out.begin(Frames.ROOM, 0, 0).i64(room.forWrites()).i64(room.forDeletes()).str(nodes).end();
        }
    }

    void takeTakeover() {
        takesTakeover = true;
    }

    @Override
    public void onTakeover() {
        if (takesTakeover) {
            out.begin(Frames.TAKEOVER, 0, 0).end();
        }
    }

    @Override
    public void runsEvents(final boolean isNamed) {
        if (takesTakeover && isNamed != runsEvents) {
            runsEvents = isNamed;
            out.begin(Frames.RUNS_EVENTS, 0, 0).u8(isNamed ? 1 : 0).end();
        }
    }

    /** The provider wants to know the versions of MySQL in each view. */
    void takeVersions() {
        takesVersions = true;
    }

    @Override
    public void onView(final View view, final ViewUse use) {
        if (view.status() == View.Status.DISCONNECTED) {
            return; // FINAL, which follows, means this view
        }
        final int flags = switch (use) {
            case CHANGE -> 0;
            case CONNECTED -> Frames.VIEW_CONNECTED;
            case CONNECTED_ONLY -> Frames.VIEW_CONNECTED | Frames.VIEW_NOT_CHANGED;
            case SYNTHETIC -> Frames.VIEW_SYNTHETIC;
        };
        final boolean hasVersions = takesVersions && !view.mySqlVersions().isEmpty();
        out.begin(Frames.VIEW, flags | (view.isMixed() ? Frames.VIEW_MIXED : 0) | (hasVersions ? Frames.VIEW_HAS_VERSIONS : 0), 0)
            .i64(view.stateId().seqno()).uuid(view.stateId().uuid()).i64(view.number())
            .i32(view.status().ordinal()).i32(Frames.CAPABILITIES).i32(view.ownIndex()).i32(view.protocol()).i32(view.members().size());
        for (final Member member : view.members()) {
            out.uuid(member.id()).str(member.name()).str(member.incoming());
        }
        if (hasVersions) {
            final IntSummaryStatistics versions = view.mySqlVersions().stream().mapToInt(MySqlVersion::number).summaryStatistics();
            out.i32(versions.getMin()).i32(versions.getMax());
        }
        fed += out.end();
    }

    @Override
    public void onStateRequestNeeded() {
        fed += out.begin(Frames.STATE_REQUEST, 0, 0).end();
    }

    @Override
    public void onDonate(final Gtid position, final byte[] request, final boolean bypass) {
        fed += out.begin(Frames.DONATE, 0, 0).i64(position.seqno()).uuid(position.uuid()).u8(bypass ? 1 : 0).bytes(request).end();
    }

    @Override
    public void onSynced() {
        fed += out.begin(Frames.SYNCED, 0, 0).end();
    }

    @Override
    public void onState(final NodeState state, final String comment) {
        fed += out.begin(Frames.STATE, 0, 0).i32(state.code()).str(comment).end();
    }

    @Override
    public void onFragmentOrdered(final long call, final int number) {
        final long open = openFragments.get(call);
        if (open > 1) {
            openFragments.put(call, open - 1);
        } else {
            fragmentsForgotten(call);
        }
        out.begin(Frames.FRAGMENT_DONE, 0, call).i32(number).end();
    }

    @Override
    public void onRejected(final long call, final RejectReason reason, final String text) {
        fragmentsForgotten(call);
        final int flags = reason == RejectReason.LOST ? Frames.REJECTED_LOST : 0;
        out.begin(Frames.REJECTED, flags, call).i32(reason.status().code()).str(text).end();
    }

    @Override
    public void onSyncPoint(final long call, final long seqno) {
        if (seqno >= 0) {
            onResult(call, WsrepStatus.OK, seqno, "");
        } else {
            onResult(call, WsrepStatus.TRX_FAIL, seqno, "the group cannot say what is committed: this node is not in a primary view");
        }
    }

    @Override
    public void onResult(final long call, final WsrepStatus status, final long value, final String text) {
        out.begin(Frames.RESULT, 0, call).i32(status.code()).i64(value).str(text).end();
    }

    @Override
    public void onOutcome(final long call, final byte[] outcome) {
        out.begin(Frames.RESULT, 0, call).i32(WsrepStatus.OK.code()).i64(0).bytes(outcome).end();
    }

    @Override
    public void onSuccessAgreed(final long seqno) {
        out.begin(Frames.SUCCESS_AGREED, 0, 0).i64(seqno).end();
    }

    @Override
    public void onInconsistent(final String reason) {
        fed += out.begin(Frames.INCONSISTENT, 0, 0).str(reason).end();
    }

    @Override
    public void onEvicted(final String reason) {
        fed += out.begin(Frames.INCONSISTENT, Frames.INCONSISTENT_EVICTED, 0).str(reason).end();
    }

    @Override
    public void onFinal() {
        fed += out.begin(Frames.FINAL, 0, 0).end();
    }
}
