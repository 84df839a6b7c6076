// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.certification.Origin;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.Seqno;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.util.ArrayDeque;
import java.util.List;
import java.util.UUID;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Connections of this node's server that endpoints have given up. A statement of one may still wait in a socket, for a lock, or in a
 * server that stands still. It must not commit, since its client has done it again elsewhere.
 *
 * <p>Only the origin enforces that. Certification must not: a member of release 1.0.0 does not, and would come to other verdicts.
 */
final class Fences {
    private static final int CONNECTIONS_MAX = 1 << 16;

    private final ReplicatorContext node;
    private final Runnable rejectWaiting;
    private final LongHashSet connections = new LongHashSet();
    private final ArrayDeque<Long> byAge = new ArrayDeque<>();
    /** Of the server whose connections they are. */
    private UUID session = Gtid.UNDEFINED_UUID;
    /** Index of the view with which the node entered, until delivery is there; then -1. The stable cursor reads nothing before it. */
    private long unreadUntil = Long.MAX_VALUE;

    /** {@code rejectWaiting} rejects the write sets that are not sent yet and that {@link #refuse} names. */
    Fences(final ReplicatorContext node, final Runnable rejectWaiting) {
        this.node = node;
        this.rejectWaiting = rejectWaiting;
    }

    /** The node enters with the view at {@code index}. */
    void entered(final long index) {
        unreadUntil = index;
        if (node.handover != null) {
            node.handover.entered();
        }
    }

    /** Delivery is at {@code index}. Tells, once, that it has passed the fences from before the node entered. */
    boolean delivered(final long index) {
        if (unreadUntil < 0 || index < unreadUntil) {
            return false;
        }
        unreadUntil = -1;
        return true;
    }

    /** Tells whether all fences are read that hold without this node's confirmation. Until then no write set may be sent. */
    boolean areKnown() {
        return unreadUntil < 0 && node.state.view().epoch() == node.log().endEpoch();
    }

    /** A rollback passes: the servers hold the fragments of a streaming transaction, and their locks, until it comes. */
    boolean refuse(final long connection, final int flags) {
        return !connections.isEmpty() && connections.contains(connection) && (flags & WriteSetFlags.ROLLBACK) == 0 && isOwn(session);
    }

    /** Has {@code fence} ordered. If it is about this node's server, that is behind all that is ever sent of its connections. */
    void send(final Control.Fence fence) {
        enforce(fence);
        node.send(fence, SubmissionQueue.NOBODY);
    }

    /**
     * The {@code fence} of {@code from} is stable. Tells whether it holds from here on: its server's member has sent it, or is not in the
     * view. Otherwise that member confirms it by sending it again.
     */
    boolean ordered(final MemberId from, final Control.Fence fence) {
        final List<MemberId> hosts = node.state.members().stream().filter(member -> member.session().equals(fence.session()))
            .map(MemberState::id).toList();
        if (hosts.contains(node.self()) && !hosts.contains(from)) {
            send(fence);
        } else {
            enforce(fence);
        }
        return hosts.stream().allMatch(from::equals);
    }

    /** Sends nothing more of the connections of {@code fence}, if they are of this node's server. */
    void enforce(final Control.Fence fence) {
        if (isOwn(fence.session())) {
            keep(fence);
            node.syncPoints.includeOwnWriteSets();
            rejectWaiting.run();
        }
    }

    /** As {@link #enforce}, within a call of the ring, which takes no offer then. What waits is rejected by {@link #rejectWaiting}. */
    void note(final Control.Fence fence) {
        if (isOwn(fence.session())) {
            keep(fence);
        }
    }

    /** Rejects the write sets of fenced connections that are not sent yet. */
    void rejectWaiting() {
        rejectWaiting.run();
    }

    private void keep(final Control.Fence fence) {
        if (!session.equals(fence.session())) {
            session = fence.session();
            connections.clear();
            byAge.clear();
        }
        for (final long connection : fence.connections()) {
            if (connections.add(connection)) {
                byAge.add(connection);
            }
        }
        while (byAge.size() > CONNECTIONS_MAX) {
            connections.remove(byAge.remove());
        }
    }

    /**
     * The ring offers {@code writeSets} again behind the view at {@code viewIndex}. This process may have stood still while the others
     * went on without it. The ring can leave none of them out, so the fenced ones become transactions that every version finds too old.
     * So do those of a former server: the view need not name it, and then nobody waits for a confirmation.
     */
    void revise(final long viewIndex, final List<MutableDirectBuffer> writeSets) {
        readAhead(viewIndex);
        final Origin origin = new Origin();
        for (final MutableDirectBuffer writeSet : writeSets) {
            if (writeSet.capacity() < WriteSetLayout.HEADER_LENGTH + Origin.LENGTH || !origin.read(writeSet)) {
                continue;
            }
            final int flags = writeSet.getInt(WriteSetLayout.FLAGS_OFFSET, LITTLE_ENDIAN);
            if (!isOwn(new UUID(origin.sessionMsb, origin.sessionLsb))
                || refuse(writeSet.getLong(WriteSetLayout.CONNECTION_ID_OFFSET, LITTLE_ENDIAN), flags)) {
                writeSet.putInt(WriteSetLayout.FLAGS_OFFSET, flags & ~WriteSetFlags.ISOLATION, LITTLE_ENDIAN);
                writeSet.putLong(WriteSetLayout.LAST_SEEN_OFFSET, Seqno.UNDEFINED, LITTLE_ENDIAN);
            }
        }
    }

    /** The stable cursor comes to these entries only at the end of the pass, when the offers have left. */
    private void readAhead(final long viewIndex) {
        final LogEntry entry = new LogEntry();
        for (long index = node.progress.stateCursor + 1; index < viewIndex && node.log().read(index, entry); index++) {
            final Control control = entry.kind != EntryKind.CONTROL ? null
                : node.codec.decode(ProtocolRange.OWN.newest(), entry.payload, 0, entry.payload.capacity());
            if (control instanceof Control.Fence fence) {
                note(fence);
            } else if (control instanceof Control.Term term && node.handover != null && !node.isOwn(entry)) {
                node.handover.term().otherOrdered(term);
            }
        }
    }

    private boolean isOwn(final UUID other) {
        return node.local.session != null && node.local.session.session().equals(other);
    }
}
