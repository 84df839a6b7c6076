// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import io.carillon.group.MemberId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a node says of its group when a link is made.
 *
 * @param group the group that the node belongs to, or has chosen to join; all zero for none.
 * @param isPrimary the node is in a primary view.
 * @param isChanging the node has chosen {@code group}, and its log still is that of another group.
 * @param listing whether the node's own list of addresses has the receiver.
 */
public record GroupClaim(UUID group, boolean isPrimary, boolean isChanging, Listing listing) {
    /** Whom the sender's {@code gcomm://} lists. */
    public enum Listing {
        OTHERS, RECEIVER, NOBODY
    }

    private static final String MARK = "group";
    private static final int PRIMARY = 1;
    private static final int CHANGING = 2;
    private static final int LISTING_SHIFT = 2;

    /** A HELLO has the claim in the form of a known member at port 0. */
    LinkHello.Known asKnown() {
        final int flags = (isPrimary ? PRIMARY : 0) | (isChanging ? CHANGING : 0) | listing.ordinal() << LISTING_SHIFT;
        return new LinkHello.Known(new MemberId(group.getMostSignificantBits(), group.getLeastSignificantBits()),
            new PeerAddress(MARK + Integer.toHexString(flags), 0));
    }

    /** The claim in that form; null where {@code known} is a member. */
    static @Nullable GroupClaim of(final LinkHello.Known known) {
        final String host = known.address().host();
        if (known.address().port() != 0 || !host.matches(MARK + "[0-9ab]")) {
            return null;
        }
        final int flags = Character.digit(host.charAt(MARK.length()), 16);
        return new GroupClaim(new UUID(known.member().msb(), known.member().lsb()), (flags & PRIMARY) != 0, (flags & CHANGING) != 0,
            Listing.values()[flags >> LISTING_SHIFT]);
    }
}
