// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Keeps what a server sent over a link. */
final class ReceivingHandler extends ChannelInboundHandlerAdapter {
    private static final long PATIENCE_S = 20;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final List<Throwable> failures = new ArrayList<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private long room;
    private Consumer<byte[]> onRead = any -> { };

    /** {@code action} runs with each piece, on the event loop. To be called there, before the first. */
    void onRead(final Consumer<byte[]> action) {
        onRead = action;
    }

    @Override
    public synchronized void channelRead(final ChannelHandlerContext context, final Object read) {
        final byte[] piece = ByteBufUtil.getBytes((ByteBuf) read);
        room += ((ByteBuf) read).capacity();
        ((ByteBuf) read).release();
        bytes.writeBytes(piece);
        onRead.accept(piece);
        notifyAll();
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        ended.countDown();
    }

    @Override
    public synchronized void exceptionCaught(final ChannelHandlerContext context, final Throwable failure) {
        failures.add(failure);
    }

    /** Waits for the first {@code length} bytes, and gives all that came. */
    synchronized byte[] await(final int length) throws InterruptedException {
        final long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        while (bytes.size() < length) {
            final long left = TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime());
            assertTrue(left > 0, () -> "only " + bytes.size() + " of " + length + " bytes arrived; " + failures);
            wait(left);
        }
        assertTrue(failures.isEmpty(), failures::toString);
        return bytes.toByteArray();
    }

    /** Capacity of all buffers that came. */
    synchronized long room() {
        return room;
    }

    synchronized int size() {
        return bytes.size();
    }

    void awaitEnd() throws InterruptedException {
        assertTrue(ended.await(PATIENCE_S, TimeUnit.SECONDS), "the connection did not end");
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }
}
