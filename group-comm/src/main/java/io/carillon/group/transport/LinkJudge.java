// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import io.carillon.group.MemberId;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of a handshake, which are the same over TCP and UDP: whether the peer speaks this node's protocol, belongs to its cluster
 * and group, and is no clone of a linked member.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
public final class LinkJudge {
    /**
     * The process with which a member is linked.
     *
     * @param ip from which it is linked.
     * @param answeredNs when the latest ping was sent that it has answered.
     */
    public record Linked(LinkHello hello, String ip, long answeredNs) {
    }

    /**
     * The other side of a handshake.
     *
     * @param dialled where this node called it; null: it has called.
     */
    public record Remote(LinkHello hello, String ip, @Nullable AddressEntry dialled) {
    }

    private final MeshIdentity identity;
    private final AddressBook book;
    private final Function<MemberId, @Nullable Linked> linked;
    private final CloneDetector clones = new CloneDetector();

    public LinkJudge(final MeshIdentity identity, final AddressBook book, final Function<MemberId, @Nullable Linked> linked) {
        this.identity = identity;
        this.book = book;
        this.linked = linked;
    }

    /** What this node claims when it calls {@code dialled}. */
    public @Nullable GroupClaim claimAt(final AddressEntry dialled, final long nowNs) {
        return identity.gate().claim(nowNs, dialled.isConfigured());
    }

    /** What this node claims in its answer to {@code remote}. */
    public @Nullable GroupClaim claimTo(final Remote remote, final long nowNs) {
        return identity.gate().claim(nowNs, isListed(remote));
    }

    private boolean isListed(final Remote remote) {
        final PeerAddress advertised = remote.hello.advertised();
        return remote.dialled != null && remote.dialled.isConfigured() || book.isConfigured(advertised)
            || book.isConfigured(advertised.at(remote.ip));
    }

    private LinkGate.Caller caller(final Remote remote) {
        return new LinkGate.Caller(remote.hello.member(), remote.hello.node(), remote.hello.claim(), isListed(remote));
    }

    /** What speaks against a link with {@code remote}; null if nothing does. */
    public @Nullable LinkRefusal objection(final Remote remote, final long nowNs) {
        final LinkRefusal plain = identity.objection(remote.hello);
        if (plain != null) {
            return plain;
        }
        final LinkRefusal clone = cloneObjection(remote, nowNs);
        return clone != null ? clone : identity.gate().judge(nowNs, caller(remote), book.hasTriedAll());
    }

    /** The part of {@link #objection} that another handshake may have changed since. */
    public @Nullable LinkRefusal cloneObjection(final Remote remote, final long nowNs) {
        final LinkHello hello = remote.hello;
        final Linked present = linked.apply(hello.member());
        if (present == null || present.hello.mesh() == hello.mesh()) {
            return null;
        }
        // Two processes cannot listen at one address, so the member was restarted.
        final boolean isSameAddress = present.ip.equals(remote.ip) && present.hello.advertised().equals(hello.advertised());
        return isSameAddress ? null : clones.judge(nowNs, hello.member(), hello.mesh(), present.answeredNs);
    }

    /** The node name of the running process that has the id of {@code member}. */
    public String nameOfTwin(final MemberId member) {
        final Linked present = linked.apply(member);
        return present == null ? identity.node() : present.hello.node();
    }

    /** Tells whether a refusal of the sender of {@code hello} is followed by this node's own HELLO, as the answer to its claim. */
    public static boolean explains(final LinkRefusal refusal, final @Nullable LinkHello hello) {
        return hello != null && hello.claim() != null
            && (refusal == LinkRefusal.CLONE || refusal == LinkRefusal.UNDECIDED || refusal == LinkRefusal.OTHER_GROUP);
    }

    /** {@code remote} refuses this node, and has sent its HELLO. From that, this node may choose its group, or learn that it is a copy. */
    public void onRefused(final LinkRefusal refusal, final String detail, final Remote remote, final long nowNs) {
        if (refusal == LinkRefusal.CLONE) {
            identity.gate().onRefusedAsClone(nowNs, caller(remote), detail);
        } else if (identity.objection(remote.hello) == null) {
            identity.gate().judge(nowNs, caller(remote), book.hasTriedAll());
        }
    }
}
