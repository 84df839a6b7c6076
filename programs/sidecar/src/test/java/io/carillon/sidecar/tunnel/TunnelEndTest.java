// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.tunnel;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TunnelEndTest {
    private final Random random = new Random(1);
    private final List<Runnable> underWay = new ArrayList<>();
    private long nowNs;
    private double loss;
    private final Side command = new Side(true);
    private final Side server = new Side(false);

    private final class Side implements TunnelEnd.Connection {
        final TunnelEnd end;
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        boolean isFull;
        boolean reads = true;
        boolean isClosed;

        Side(final boolean isCommand) {
            end = new TunnelEnd(7, isCommand, this, segment -> {
                for (int copies = random.nextDouble() < loss ? random.nextInt(2) * 2 : 1; copies > 0; copies--) {
                    underWay.add(() -> (isCommand ? server : command).take(TunnelSegment.decode(segment.encode())));
                }
            }, () -> nowNs);
        }

        void take(final TunnelSegment segment) {
            if (!end.isOver()) {
                end.onSegment(segment);
            }
        }

        @Override
        public boolean offer(final byte[] data) {
            if (!isFull) {
                received.writeBytes(data);
            }
            return !isFull;
        }

        @Override
        public void read(final boolean isWanted) {
            reads = isWanted;
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private void pass(final long timeNs) {
        for (final long endNs = nowNs + timeNs; nowNs < endNs; nowNs += TunnelEnd.REPEAT_NS / 4) {
            final List<Runnable> arriving = new ArrayList<>(underWay);
            underWay.clear();
            if (loss > 0) {
                Collections.shuffle(arriving, random);
            }
            arriving.forEach(Runnable::run);
            Stream.of(command, server).filter(side -> !side.end.isOver()).forEach(side -> side.end.tick());
        }
    }

    private byte[] bytes(final int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void bytesArriveOnceAndInOrderOverALinkThatLosesRepeatsAndReorders() {
        loss = 0.3;
        final byte[] query = bytes(10 * TunnelSegment.DATA_MAX + 1);
        final byte[] result = bytes(30 * TunnelSegment.DATA_MAX);
        command.end.write(query);
        pass(TunnelEnd.SILENCE_NS);
        server.end.write(result);
        server.end.end();
        pass(3 * TunnelEnd.SILENCE_NS);
        assertArrayEquals(query, server.received.toByteArray());
        assertArrayEquals(result, command.received.toByteArray());
        assertTrue(command.isClosed && server.end.isOver());
    }

    @Test
    void readerThatStallsStopsTheWriterAndLosesNothing() {
        final byte[] result = bytes(10 * TunnelSegment.DATA_MAX);
        command.isFull = true;
        server.end.write(result);
        pass(2 * TunnelEnd.SILENCE_NS);
        assertFalse(server.reads || server.end.isOver());
        command.isFull = false;
        pass(TunnelEnd.SILENCE_NS);
        assertArrayEquals(result, command.received.toByteArray());
        assertTrue(server.reads);
    }

    @Test
    void idleTunnelLastsOnlyWhileItsPeerLives() {
        command.end.write(new byte[0]);
        pass(3 * TunnelEnd.SILENCE_NS);
        assertFalse(command.end.isOver() || server.end.isOver());
        nowNs += TunnelEnd.SILENCE_NS + 1;
        server.end.tick();
        assertTrue(server.end.isOver());
    }

    @Test
    void memberThatNeverAnswersIsGivenUpSoon() {
        command.end.write(new byte[0]);
        nowNs += TunnelEnd.FIRST_SILENCE_NS + 1;
        command.end.tick();
        assertTrue(command.end.isOver() && !command.end.hasHeard());
    }
}
