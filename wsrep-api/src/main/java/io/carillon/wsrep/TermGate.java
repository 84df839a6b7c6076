// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Which connections of endpoints may write on this node's server in its {@link WriterTerm}, in memory that the sidecar shares with the
 * endpoint beside it. So the sidecar can fence them while that endpoint hangs, and neither process ever waits for the other.
 *
 * <p>The sidecar opens and shuts the gate. The endpoint gives each connection a seat before its first statement of the term. The endpoint
 * takes the seat and then reads the gate; the sidecar shuts the gate and then reads the seats. So either the endpoint sees that the gate is
 * shut, or the sidecar sees the connection.
 *
 * <p><b>Threading:</b> in the sidecar the engine's thread; in the endpoint any thread.
 */
public final class TermGate {
    /** Connections at a time, of all endpoints together. */
    public static final int SEATS = 1 << 15;

    /** The number of the term; negative once it is shut; 0: there was none yet. */
    private static final long TERM_OFFSET = 64;
    private static final long SESSION_OFFSET = 128;
    private static final long IDENTITY_OFFSET = 144;
    private static final long SEATS_OFFSET = 192;
    private static final SharedFile FILE = new SharedFile("term", 0x4D525443, 1, (int) SEATS_OFFSET + SEATS * Long.BYTES);
    private static final VarHandle WORD = ValueLayout.JAVA_LONG.withOrder(LITTLE_ENDIAN).varHandle();

    // A seat has its state in the upper 2 bits, then the lower 30 bits of the term, then the connection's id. Seats are used from the
    // first one on, so the first that is 0 ends a search.
    private static final int STATE_SHIFT = 62;
    private static final long TERM_MASK = (1L << STATE_SHIFT - Integer.SIZE) - 1;
    private static final long FREE = 1;
    private static final long TAKEN = 2;
    /** The connection was closed while a statement of it may still run. */
    private static final long ABANDONED = 3;

    private final MemorySegment memory;

    private TermGate(final MemorySegment memory) {
        this.memory = memory;
    }

    /** A gate that no other process sees. */
    public static TermGate unshared() {
        return new TermGate(MemorySegment.ofArray(new long[FILE.length() / Long.BYTES]));
    }

    /** For the sidecar. What an earlier process has left in the file stays. Throws {@link IOException} naming the file. */
    public static TermGate create(final Path stateDirectory) throws IOException {
        return new TermGate(FILE.create(stateDirectory, SharedFile.MEMORY,
            bytes -> bytes.putLong((int) IDENTITY_OFFSET, ThreadLocalRandom.current().nextLong())));
    }

    /** Tells whether a sidecar has made a gate in {@code stateDirectory}. */
    public static boolean isIn(final Path stateDirectory) {
        return Files.exists(stateDirectory.resolve(FILE.name()), LinkOption.NOFOLLOW_LINKS);
    }

    /** For the endpoint. Throws {@link IOException} where no sidecar of this version has made the file. */
    public static TermGate open(final Path stateDirectory) throws IOException {
        return new TermGate(FILE.open(stateDirectory, MapMode.READ_WRITE));
    }

    /** Tells whether both are mappings of one file. */
    public boolean isSameAs(final TermGate other) {
        return load(IDENTITY_OFFSET) == other.load(IDENTITY_OFFSET);
    }

    /** The term in which connections may write; 0: none. */
    public long openTerm() {
        return Math.max(0, load(TERM_OFFSET));
    }

    // ---- the sidecar

    /** Connections may take seats in {@code term}, at the server that is known by {@code session}. */
    public void admit(final long term, final UUID session) {
        store(TERM_OFFSET, 0);
        store(SESSION_OFFSET, session.getMostSignificantBits());
        store(SESSION_OFFSET + Long.BYTES, session.getLeastSignificantBits());
        store(TERM_OFFSET, term);
    }

    /** The server of the last term. */
    public UUID session() {
        return new UUID(load(SESSION_OFFSET), load(SESSION_OFFSET + Long.BYTES));
    }

    /** Tells whether a connection has a seat in the open term. */
    public boolean isInUse() {
        final long taken = seat(TAKEN, openTerm(), 0) >>> Integer.SIZE;
        for (int nth = 0; nth < SEATS && seat(nth) != 0; nth++) {
            if (seat(nth) >>> Integer.SIZE == taken) {
                return true;
            }
        }
        return false;
    }

    /** Tells whether {@code connection} has a seat in the open term, and so belongs to a client of an endpoint. */
    public boolean hasSeat(final int connection) {
        final long taken = seat(TAKEN, openTerm(), connection);
        for (int nth = 0; nth < SEATS && seat(nth) != 0; nth++) {
            if (seat(nth) == taken) {
                return true;
            }
        }
        return false;
    }

    /** Ends the last term, unless it has ended. Gives the ids of the connections that have not left it in order. */
    public List<Long> shut() {
        final long term = Math.abs(load(TERM_OFFSET));
        store(TERM_OFFSET, -term);
        final List<Long> connections = new ArrayList<>();
        for (int nth = 0; term != 0 && nth < SEATS && seat(nth) != 0; nth++) {
            final long seat = seat(nth);
            if (seat >>> STATE_SHIFT != FREE && (seat >>> Integer.SIZE & TERM_MASK) == (term & TERM_MASK)) {
                connections.add(Integer.toUnsignedLong((int) seat));
            }
        }
        return connections;
    }

    // ---- the endpoint

    /** Gives seat {@code nth} to {@code connection}. False: {@code term} is not open, and the seat is free. */
    public boolean take(final int nth, final long term, final int connection) {
        seat(nth, seat(TAKEN, term, connection));
        if (openTerm() == term) {
            return true;
        }
        free(nth);
        return false;
    }

    /** The connection has no transaction, lock or statement, and begins none. */
    public void free(final int nth) {
        seat(nth, FREE << STATE_SHIFT);
    }

    /** The connection is closed. Nobody waits for it, but it is fenced when its term ends. */
    public void abandon(final int nth) {
        seat(nth, seat(nth) | ABANDONED << STATE_SHIFT);
    }

    /** Tells whether the seat was ever given to a connection. */
    public boolean wasUsed(final int nth) {
        return seat(nth) != 0;
    }

    public boolean isFree(final int nth) {
        return seat(nth) >>> STATE_SHIFT <= FREE;
    }

    private static long seat(final long state, final long term, final int connection) {
        return state << STATE_SHIFT | (term & TERM_MASK) << Integer.SIZE | Integer.toUnsignedLong(connection);
    }

    private long seat(final int nth) {
        return load(SEATS_OFFSET + (long) nth * Long.BYTES);
    }

    private void seat(final int nth, final long value) {
        store(SEATS_OFFSET + (long) nth * Long.BYTES, value);
    }

    private long load(final long offset) {
        return (long) WORD.getVolatile(memory, offset);
    }

    private void store(final long offset, final long value) {
        WORD.setVolatile(memory, offset, value);
    }
}
