// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import io.carillon.wsrep.DataContents;
import io.carillon.wsrep.NodePhase;
import java.util.List;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Membership of one process in a group, as the layer above uses it.
 *
 * <p><b>Threading:</b> the engine's thread only.
 */
public interface Group {
    /**
     * Joins.
     *
     * @param clusterName peers of another name are refused.
     * @param addresses host:port of whom to look for; others are learnt from them. None: whoever was in the last primary view.
     * @param found start a new group (or continue the own log alone).
     * @param wantedSeqno first seqno that the server lacks, or -1.
     * @param info what the layer above says about this member.
     */
    void join(String clusterName, List<String> addresses, boolean found, long wantedSeqno, byte[] info);

    /**
     * For the next {@link #join}: the group that the server's data is of, null where it has none. Who founds without entries of its own
     * continues that history behind its log's base.
     */
    void history(UUID group);

    /** For the next {@link #join}: what a server has whose data was never in a group; null for any other server. */
    default void withoutHistory(final @Nullable DataContents data) {
    }

    /** For the next {@link #join}: the server kept running while its sidecar was replaced, so this node's state is no old copy. */
    default void serverRanOn() {
    }

    /** Tells whether enough members are here, and wait for the others after a total outage, or for an operator's choice. */
    default boolean isObstructed() {
        return false;
    }

    /** Before the layer above gives the log up, outside of a group: saves the write sets after that seqno, and reports their loss. */
    default void abandonLog(final long afterSeqno, final String why) {
    }

    /** Who keeps the reports of losses. */
    default LossListener losses() {
        return LossListener.NOBODY;
    }

    /** As {@link #abandonLog}, but reports no loss: the group is not known to lack these write sets. */
    default void saveLog(final long afterSeqno) {
    }

    /** Sets who decides which groups this node may join; once, before {@link #join}. */
    default void guard(final DataGuard guard) {
    }

    /** The group of the newest configuration in the log; null if there is none, and before {@link #join}. */
    default @Nullable UUID loggedGroup() {
        return null;
    }

    /** The nodes of other groups that this node has refused for some seconds. */
    default List<Stranger> strangers() {
        return List.of();
    }

    /** {@code pc.bootstrap}: makes the members that are here a primary view. No effect in one. */
    default void bootstrap() {
        throw new UnsupportedOperationException("this group takes no commands of an operator");
    }

    /** Ends the membership without order, as a crash would; the listener hears nothing. */
    default void abandon() {
        throw new UnsupportedOperationException("this group takes no commands of an operator");
    }

    /** Outside of a group: empties the log and takes a new id, so that the next {@link #join} is that of a member without a vote. */
    void startOver();

    /** See {@link io.carillon.group.ring.RingCore#isMajorityAway}. */
    boolean isMajorityAway();

    /** See {@link io.carillon.group.ring.RingCore#begin}. */
    void begin();

    /** See {@link io.carillon.group.ring.RingCore#renew}. */
    void renew();

    /** See {@link io.carillon.group.ring.RingCore#offer}. */
    long offer(EntryKind kind, DirectBuffer buffer, int offset, int length);

    /** See {@link io.carillon.group.ring.RingCore#barrier}. */
    long barrier();

    /** See {@link io.carillon.group.ring.RingCore#leaseAtAnyDistance}. */
    default void leaseAtAnyDistance(final long askedAt) {
    }

    /** See {@link io.carillon.group.ring.RingCore#lease}. */
    default void lease(final long askedAt) {
    }

    /** See {@link io.carillon.group.ring.RingCore#promote}. */
    void promote();

    /** See {@link io.carillon.group.ring.RingCore#weight}. */
    void weight(int weight);

    /** See {@link io.carillon.group.ring.RingCore#info}. */
    void info(byte[] info);

    /** See {@link io.carillon.group.ring.RingCore#watch}. */
    void watch(MemberId member);

    /** Leaves in order; {@link GroupListener#onLeft} follows. {@link #join} may be called again. */
    void leave();

    /**
     * Number of the present life of {@code member}, by which all know its process; 0 where this node, if it is another one, has no link to
     * it.
     */
    long life(MemberId member);

    /**
     * Makes no link any more with that life of {@code member}, and closes the one that there is as soon as it has had the time to leave in
     * order: so the ring goes on without it, whatever it does.
     */
    void evict(MemberId member, long life);

    /** Own incarnation. */
    MemberId self();

    /** The ordered log. Read only. */
    RingLog log();

    /** Last view reported, primary or not; null before the first. */
    RingView view();

    /**
     * Seqno at which the present primary ring began: what this member's log lacks up to there is on its way. -1 outside of such a ring, and
     * while the log is replaced by another one's.
     */
    long startSeqno();

    /** The layer above goes on from one phase of its life to the next: for the black box. */
    default void phase(final NodePhase before, final NodePhase now) {
    }

    /** Why there is no primary view yet, for people: which addresses do not answer, and what to do. */
    default String whyNotPrimary() {
        return "no member in wsrep_cluster_address answers, or those that answer have no majority";
    }

    /** Round-trip and traffic figures, states of ring and links, for people: one line each. */
    List<String> describe();
}
