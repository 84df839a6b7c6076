// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.ControlCodec;
import io.carillon.replicator.message.FlatReader;
import io.carillon.replicator.message.FlatWriter;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What endpoints go by, as a member says of itself in a view. Members of earlier versions do not tell.
 *
 * @param endpoint address at which other members' endpoints reach its server; empty: they do not.
 * @param isDraining whether its server is to get no more clients, by an operator's word.
 * @param isLost whether its server's process is gone, or stands still, or has not caught up since, or it rejects queries.
 * @param inSyncSince index of the order since which it has been in sync, donations included; -1: it is not.
 * @param writer by its knowledge; {@link MemberId#NONE}: nobody, or it does not know.
 * @param isReadOnly whether its server has {@code read_only} set, or leaves the writes to others during a backup's lock.
 * @param claimsTerm whether a term of it may have begun, and may not have ended ({@link Terms}).
 * @param addresses the moving addresses that it can hold. {@link MemberInfo} encodes them, since they came later than its other fields.
 */
public record RoutingFacts(String endpoint, boolean isDraining, boolean isLost, long inSyncSince, MemberId writer, boolean isReadOnly,
    boolean claimsTerm, AddressPlan addresses) {
    /** Of a member that says nothing. */
    public static final RoutingFacts UNKNOWN = new RoutingFacts("", false, false, -1, MemberId.NONE, false, false, AddressPlan.NONE);

    private static final int DRAINING = 1;
    private static final int LOST = 2;
    private static final int READ_ONLY = 4;
    private static final int CLAIMS_TERM = 8;

    RoutingFacts with(final AddressPlan plan) {
        return new RoutingFacts(endpoint, isDraining, isLost, inSyncSince, writer, isReadOnly, claimsTerm, plan);
    }

    byte[] encode() {
        final int flags = (isDraining ? DRAINING : 0) | (isLost ? LOST : 0) | (isReadOnly ? READ_ONLY : 0) | (claimsTerm ? CLAIMS_TERM : 0);
        return new FlatWriter().str(endpoint).u8(flags).i64(inSyncSince).i64(writer.msb()).i64(writer.lsb()).copy();
    }

    /** Reads what is known here, from {@code offset} on; more may follow. */
    static RoutingFacts of(final byte[] bytes, final int offset) {
        try {
            final FlatReader in = new FlatReader().wrap(new UnsafeBuffer(bytes), offset, bytes.length - offset);
            final String endpoint = in.str(ControlCodec.ENDPOINT_MAX);
            final int flags = in.u8();
            return new RoutingFacts(endpoint, (flags & DRAINING) != 0, (flags & LOST) != 0, in.i64(), new MemberId(in.i64(), in.i64()),
                (flags & READ_ONLY) != 0, (flags & CLAIMS_TERM) != 0, AddressPlan.NONE);
        } catch (final FlatReader.Malformed absent) {
            return UNKNOWN;
        }
    }
}
