// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.log.DiskSpace;
import io.carillon.group.MemberId;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Room;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the server how large a write set may be, so that disks do not fill up (docs/internals/log.md, "A full disk"). A write set needs
 * room on this node, and on a majority. A minority that is full falls behind, and stops nobody.
 */
public final class ClusterRoom {
    /** Whose disks make this node refuse writes. */
    public enum Shortage {
        NONE,
        /** Other nodes take writes. */
        OF_NODE,
        /** No majority has room, so no node takes writes. */
        OF_CLUSTER
    }

    private static final Logger LOG = LoggerFactory.getLogger(ClusterRoom.class);
    /** The server is told so often even without a change, because it may be a new one. */
    private static final long REPEAT_NS = 1_000_000_000L;
    /** The others hear of a change by this part. */
    private static final int STEP_PART = 8;

    private final ReplicatorContext node;
    private final Map<MemberId, Room> ofMembers = new HashMap<>();
    private Room own = Room.AMPLE;
    /** What the members of this view have been sent; null if nothing. */
    private @Nullable Room announced;
    private @Nullable Room toldServer;
    private long toldServerNs;
    private Shortage shortage = Shortage.NONE;

    ClusterRoom(final ReplicatorContext node) {
        this.node = node;
    }

    /** To be called several times a second with the disks of the log and of the data. */
    public void measured(final List<DiskSpace> disks) {
        own = disks.stream().filter(disk -> disk.total() > 0).map(this::roomOn).reduce(Room.AMPLE, Room::least);
        if (node.isActive() && node.state.protocol() >= Control.Disks.SINCE && isNews()) {
            announced = own;
            node.send(new Control.Disks(own), SubmissionQueue.NOBODY);
        }
        decide();
    }

    public Shortage shortage() {
        return shortage;
    }

    /** Tells whether this node and a majority can store so many bytes in order to make room. */
    boolean spares(final long bytes) {
        return Math.min(own.forDeletes(), ofMajority(Room::forDeletes)) >= bytes;
    }

    /** A write set takes its size twice: in the log and in the tables, or in the log and in the file from which it is applied. */
    private Room roomOn(final DiskSpace disk) {
        final long reserve = disk.reserve();
        // Without the margin, the writer would move back and forth at the limit.
        final boolean refuses = disk.free() < (own.refusesWrites() ? reserve + reserve / 8 : reserve);
        return new Room(refuses ? 0 : (disk.free() - reserve / 2) / 2, Math.max(0, disk.free() - reserve / 4) / 2);
    }

    private boolean isNews() {
        final Room known = announced == null ? ofMembers.getOrDefault(node.self(), Room.AMPLE) : announced;
        return announced == null && !own.equals(Room.AMPLE) || own.equals(Room.AMPLE) != known.equals(Room.AMPLE)
            || differs(own.forWrites(), known.forWrites()) || differs(own.forDeletes(), known.forDeletes());
    }

    private static boolean differs(final long now, final long before) {
        return Math.abs(now - before) > before / STEP_PART;
    }

    /**
     * New members have not heard what was said before, and one that was restarted has forgotten what it said. Those of an earlier version
     * cannot hear it, so then each node minds only itself.
     */
    void view() {
        announced = null;
        ofMembers.clear();
    }

    void ordered(final MemberId from, final Room room) {
        ofMembers.put(from, room);
        decide();
    }

    private void decide() {
        final Room ofMajority = new Room(ofMajority(Room::forWrites), ofMajority(Room::forDeletes));
        final Room room = own.least(ofMajority);
        final Shortage before = shortage;
        shortage = ofMajority.refusesWrites() ? Shortage.OF_CLUSTER : own.refusesWrites() ? Shortage.OF_NODE : Shortage.NONE;
        if (shortage == Shortage.NONE && before != Shortage.NONE) {
            LOG.info("There is room on the disks again, and this node takes writes");
        } else if (shortage != Shortage.NONE && before == Shortage.NONE) {
            LOG.warn("This node refuses writes, because the disk is almost full on {}. Make room there: DROP, TRUNCATE and DELETE still"
                + " work", nodesWithAtMost(0));
        }
        if (node.application != null && (!room.equals(toldServer) || node.now() - toldServerNs >= REPEAT_NS)) {
            toldServer = room;
            toldServerNs = node.now();
            node.application.onRoom(room, room.equals(Room.AMPLE) ? "" : nodesWithAtMost(room.forWrites()));
        }
    }

    private Room of(final MemberState member) {
        return member.id().equals(node.self()) ? own : ofMembers.getOrDefault(member.id(), Room.AMPLE);
    }

    /** The most that members with more than half of the votes have. */
    private long ofMajority(final ToLongFunction<Room> bytes) {
        final List<MemberState> members = node.state.members();
        long lacking = members.stream().mapToLong(MemberState::weight).sum() / 2 + 1;
        for (final MemberState member : members.stream().sorted(Comparator.comparingLong(one -> -bytes.applyAsLong(of(one)))).toList()) {
            lacking -= member.weight();
            if (lacking <= 0) {
                return bytes.applyAsLong(of(member));
            }
        }
        return Room.AMPLE_BYTES;
    }

    private String nodesWithAtMost(final long bytes) {
        final String names = node.state.members().stream().filter(member -> of(member).forWrites() <= bytes).map(MemberState::name)
            .sorted().collect(Collectors.joining(", "));
        return names.isEmpty() ? "this node" : names;
    }
}
