// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** A Unix socket whose reads and writes have a timeout, and which another thread can close. It offers what the JDBC driver uses. */
final class UnixSocket extends Socket {
    /** Closing a channel does not wake a selector, so a thread that waits tries the channel again after this time. */
    private static final int LONGEST_SELECT_MS = 100;

    private final String path;
    private final String member;
    private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    private volatile int timeoutMs;

    /** {@code member} is as in {@link ServerAddress}. */
    UnixSocket(final String path, final String member) throws IOException {
        this.path = path;
        this.member = member;
    }

    /** Never waits: the kernel accepts the connection, or refuses it because the server's backlog is full. */
    @Override
    public void connect(final SocketAddress unused, final int timeout) throws IOException {
        channel.configureBlocking(false);
        channel.connect(UnixDomainSocketAddress.of(path));
        if (!member.isEmpty()) {
            getOutputStream().write((member + '\n').getBytes(StandardCharsets.UTF_8));
        }
    }

    @Override
    public boolean isConnected() {
        return channel.isConnected();
    }

    @Override
    public void setSoTimeout(final int timeout) {
        timeoutMs = timeout;
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                final byte[] one = new byte[1];
                return read(one) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(final byte[] bytes, final int offset, final int length) throws IOException {
                return length == 0 ? 0 : transfer(SelectionKey.OP_READ, ByteBuffer.wrap(bytes, offset, length));
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(final int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            @Override
            public void write(final byte[] bytes, final int offset, final int length) throws IOException {
                final ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length);
                while (rest.hasRemaining()) {
                    transfer(SelectionKey.OP_WRITE, rest);
                }
            }
        };
    }

    /** Reads or writes at least one byte. Returns their number, or -1 at the end of the stream. */
    private int transfer(final int operation, final ByteBuffer bytes) throws IOException {
        final int limitMs = timeoutMs;
        final long beganNs = System.nanoTime();
        while (true) {
            final int count = operation == SelectionKey.OP_READ ? channel.read(bytes) : channel.write(bytes);
            if (count != 0) {
                return count;
            }
            final long leftMs = limitMs == 0 ? Long.MAX_VALUE : limitMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
            if (leftMs <= 0) {
                throw new SocketTimeoutException("the server did not answer for " + limitMs + " ms");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("the wait for the server was interrupted");
            }
            try (Selector selector = Selector.open()) {
                channel.register(selector, operation);
                selector.select(Math.min(leftMs, LONGEST_SELECT_MS));
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            super.close();
        }
    }
}
