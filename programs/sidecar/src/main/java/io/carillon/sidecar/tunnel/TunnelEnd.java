// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.tunnel;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One end of a tunnel. It makes a stream of segments that may be lost: the receiver takes only the next one, and the sender repeats all
 * that are not acknowledged. Few bytes are under way at a time, since the ring's packets share the link.
 */
final class TunnelEnd {
    static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(250);
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(20);
    /** A sidecar of an earlier release never answers. */
    static final long FIRST_SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int WINDOW = 4;
    private static final byte[] NOTHING = {};

    /** The connection of the command, or the one to the server. */
    interface Connection {
        /** False if the connection takes no more now; the data then comes again. */
        boolean offer(byte[] data);

        /** Whether the connection is to read, and to call {@link TunnelEnd#write}. */
        void read(boolean isWanted);

        /** Closes after what was offered. */
        void close();
    }

    private record Unacknowledged(TunnelSegment.Type type, int number, byte[] data) {
    }

    private final long tunnel;
    private final boolean isCommandSide;
    private final Connection connection;
    private final Consumer<TunnelSegment> link;
    private final LongSupplier clock;
    private final Deque<Unacknowledged> unacknowledged = new ArrayDeque<>();
    private int next;
    private int sent;
    private int expected;
    private long heardNs;
    private long spokeNs;
    private long repeatAtNs;
    private boolean hasHeard;
    private boolean isEnding;
    private boolean isOver;

    TunnelEnd(final long tunnel, final boolean isCommandSide, final Connection connection, final Consumer<TunnelSegment> link,
        final LongSupplier clock) {
        this.tunnel = tunnel;
        this.isCommandSide = isCommandSide;
        this.connection = connection;
        this.link = link;
        this.clock = clock;
        heardNs = clock.getAsLong();
        spokeNs = heardNs;
    }

    /** Takes what the connection has read. Empty data makes a segment, too. */
    void write(final byte[] data) {
        int from = 0;
        do {
            final int to = Math.min(data.length, from + TunnelSegment.DATA_MAX);
            add(TunnelSegment.Type.DATA, Arrays.copyOfRange(data, from, to));
            from = to;
        } while (from < data.length);
    }

    /** The connection has closed. */
    void end() {
        add(TunnelSegment.Type.END, NOTHING);
        isEnding = true;
    }

    private void add(final TunnelSegment.Type type, final byte[] data) {
        if (!isEnding && !isOver) {
            repeatAtNs = unacknowledged.isEmpty() ? clock.getAsLong() + REPEAT_NS : repeatAtNs;
            unacknowledged.addLast(new Unacknowledged(type, next++, data));
            sendWindow();
        }
    }

    private void sendWindow() {
        for (final Unacknowledged segment : unacknowledged.stream().limit(WINDOW).toList()) {
            if (segment.number - sent >= 0) {
                sent = segment.number + 1;
                send(segment.type, segment.number, segment.data);
            }
        }
        connection.read(unacknowledged.size() < WINDOW);
    }

    private void send(final TunnelSegment.Type type, final int number, final byte[] data) {
        spokeNs = clock.getAsLong();
        link.accept(new TunnelSegment(tunnel, isCommandSide, type, number, expected, data));
    }

    void onSegment(final TunnelSegment segment) {
        heardNs = clock.getAsLong();
        hasHeard = true;
        while (!unacknowledged.isEmpty() && unacknowledged.getFirst().number - segment.expected() < 0) {
            unacknowledged.removeFirst();
            repeatAtNs = heardNs + REPEAT_NS;
        }
        final boolean isNext = segment.number() == expected;
        switch (segment.type()) {
            case DATA -> {
                expected += isNext && (isEnding || connection.offer(segment.data())) ? 1 : 0;
                send(TunnelSegment.Type.ACKNOWLEDGEMENT, next, NOTHING);
            }
            case END -> {
                expected += isNext ? 1 : 0;
                isOver |= isNext;
                send(TunnelSegment.Type.ACKNOWLEDGEMENT, next, NOTHING);
            }
            case RESET -> isOver = true;
            case ACKNOWLEDGEMENT -> {
                // It has only the number that was used above.
            }
        }
        isOver |= isEnding && unacknowledged.isEmpty();
        if (isOver) {
            connection.close();
        } else {
            sendWindow();
        }
    }

    /** To be called several times in {@link #REPEAT_NS}. */
    void tick() {
        final long nowNs = clock.getAsLong();
        if (nowNs - heardNs > (hasHeard ? SILENCE_NS : FIRST_SILENCE_NS)) {
            isOver = true;
        } else if (!unacknowledged.isEmpty() && nowNs - repeatAtNs >= 0) {
            repeatAtNs = nowNs + REPEAT_NS;
            sent = unacknowledged.getFirst().number;
            sendWindow();
        } else if (nowNs - spokeNs > KEEP_ALIVE_NS) {
            send(TunnelSegment.Type.ACKNOWLEDGEMENT, next, NOTHING);
        }
    }

    /** Nothing passes any more. After a {@link #tick}, the caller closes the connection. */
    boolean isOver() {
        return isOver;
    }

    boolean hasHeard() {
        return hasHeard;
    }
}
