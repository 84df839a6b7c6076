// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.cluster.TermSeats;
import io.carillon.endpoint.protocol.Packets;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The place of one connection to the endpoint's own server in that server's term as the writer.
 *
 * <p><b>Threading:</b> the connection's event loop.
 */
final class TermSeat {
    /** The packet's header and the version of the protocol. The server's version follows up to a zero, and then the id. */
    private static final int BEFORE_VERSION = Packets.HEADER_LENGTH + 1;

    private final ClusterSource cluster;
    private int skipped;
    private boolean isAfterVersion;
    private int idBytes;
    private int id;
    private long term;
    /** Null: the connection has no seat. */
    private @Nullable TermSeats seats;
    private int seat;

    TermSeat(final ClusterSource cluster) {
        this.cluster = cluster;
    }

    /** The server has sent {@code bytes}; the first ones are its greeting, which has the id by which the sidecar knows the connection. */
    void read(final ByteBuf bytes) {
        for (int index = bytes.readerIndex(); idBytes < Integer.BYTES && index < bytes.writerIndex(); index++) {
            if (skipped < BEFORE_VERSION) {
                skipped++;
            } else if (isAfterVersion) {
                id |= bytes.getUnsignedByte(index) << Byte.SIZE * idBytes++;
            } else {
                isAfterVersion = bytes.getByte(index) == 0;
            }
        }
    }

    /** The term that the connection has joined; 0: none. */
    long term() {
        return term;
    }

    /** False: {@code number} is not the open term of this server. Beside a sidecar of an earlier version nothing is refused. */
    boolean join(final long number) {
        if (term != 0) {
            return term == number;
        }
        final TermSeats all = cluster.seats();
        if (all != null) {
            seat = idBytes < Integer.BYTES ? TermSeats.REFUSED : all.take(number, id);
            if (seat == TermSeats.REFUSED) {
                return false;
            }
            seats = all;
        }
        term = number;
        return true;
    }

    /** Tells whether the term has ended with the connection in it: the sidecar has fenced it, and another server may be the writer. */
    boolean isFenced() {
        return seats != null && seats.openTerm() != term;
    }

    void leave() {
        if (seats != null) {
            seats.free(seat);
        }
        seats = null;
        term = 0;
    }

    /** The connection has ended. */
    void closed() {
        if (seats != null) {
            seats.abandon(seat);
        }
        seats = null;
    }
}
