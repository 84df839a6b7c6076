// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;

/**
 * How far a node is, in memory that its sidecar shares with other processes (docs/internals/formats.md, "Files"): a store for
 * the engine's thread, a load for whoever reads.
 *
 * <p><b>Threading:</b> one thread stores, any thread loads.
 */
public final class SharedPositions {
    private static final SharedFile FILE = new SharedFile("positions", 0x534F5043, 1, 192);
    /** The two numbers are apart, so that who reads one is not disturbed by the other. */
    private static final long CERTIFIED_OFFSET = 64;
    private static final long RELEASED_OFFSET = 128;
    /** A lease for reads: whose it is, the seqno that a fresh read must see, and when it ends by its reader's clock. */
    private static final long READER_OFFSET = 8;
    private static final long NEEDED_OFFSET = 16;
    private static final long LEASE_END_OFFSET = 24;
    private static final long BLOCKED_OFFSET = 32;
    private static final VarHandle SEQNO = ValueLayout.JAVA_LONG.withOrder(LITTLE_ENDIAN).varHandle();

    private final MemorySegment memory;

    private SharedPositions(final MemorySegment memory) {
        this.memory = memory;
    }

    /** Positions that nobody else sees, unknown at first. */
    public static SharedPositions unshared() {
        final SharedPositions positions = new SharedPositions(MemorySegment.ofArray(new long[FILE.length() / Long.BYTES]));
        positions.forget();
        return positions;
    }

    /**
     * To store in. Where an earlier process stored, its positions hold until there are others: the server that heard of them may go on.
     * Throws {@link IOException} naming the file that cannot be used.
     */
    public static SharedPositions create(final Path stateDirectory) throws IOException {
        return create(stateDirectory, SharedFile.MEMORY);
    }

    static SharedPositions create(final Path stateDirectory, final Path memory) throws IOException {
        return new SharedPositions(FILE.create(stateDirectory, memory,
            bytes -> bytes.putLong((int) CERTIFIED_OFFSET, Seqno.UNDEFINED).putLong((int) RELEASED_OFFSET, Seqno.UNDEFINED)));
    }

    /** Those that a sidecar with this state directory stores. Throws {@link IOException} when there are none, or of another version. */
    public static SharedPositions open(final Path stateDirectory) throws IOException {
        return new SharedPositions(FILE.open(stateDirectory, MapMode.READ_ONLY));
    }

    /** Last seqno whose verdict the server may have heard; -1 unknown. */
    public long certified() {
        return (long) SEQNO.getAcquire(memory, CERTIFIED_OFFSET);
    }

    /** To be called before the server can hear of {@code seqno}. */
    public void certified(final long seqno) {
        SEQNO.setRelease(memory, CERTIFIED_OFFSET, seqno);
    }

    /** Every seqno up to it is committed in the server; -1 unknown. */
    public long released() {
        return (long) SEQNO.getAcquire(memory, RELEASED_OFFSET);
    }

    public void released(final long seqno) {
        SEQNO.setRelease(memory, RELEASED_OFFSET, seqno);
    }

    /** No server has acknowledged anything from {@code seqno} on, because all still run that DDL statement; 0: that is not known. */
    public void blocked(final long seqno) {
        SEQNO.setRelease(memory, BLOCKED_OFFSET, seqno);
    }

    /** The leases that follow are those of {@code reader}. */
    public void reader(final long reader) {
        SEQNO.setRelease(memory, READER_OFFSET, reader);
    }

    /** Readers load the end first, and can see both numbers when this returns. */
    public void lease(final long neededSeqno, final long end) {
        SEQNO.setRelease(memory, NEEDED_OFFSET, neededSeqno);
        SEQNO.setVolatile(memory, LEASE_END_OFFSET, end);
    }

    /** The seqno that a fresh read of {@code reader} must see at {@code now}, as the provider finds it; -1 without a lease. */
    public long leased(final long reader, final long now) {
        final boolean holds = (long) SEQNO.getAcquire(memory, READER_OFFSET) == reader
            && now < (long) SEQNO.getVolatile(memory, LEASE_END_OFFSET);
        return holds ? (long) SEQNO.getAcquire(memory, NEEDED_OFFSET) : Seqno.UNDEFINED;
    }

    /** Nothing is known. */
    public void forget() {
        certified(Seqno.UNDEFINED);
        released(Seqno.UNDEFINED);
    }
}
