// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Passes binary log events on, in pieces that may end anywhere. The annotations of the plugin for MySQL become events that any reader may
 * ignore, because {@code mysqlbinlog} stops at their type.
 */
public final class AnnotationMask extends OutputStream {
    private final OutputStream out;
    /** An event's header and the first byte of its body. That byte is zero in the plugin's annotations, and never in MariaDB's. */
    private final ByteBuffer head = ByteBuffer.allocate(EventHeader.LENGTH + 1).order(LITTLE_ENDIAN);
    private long restOfEvent;

    public AnnotationMask(final OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(final int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int length) throws IOException {
        int at = offset;
        while (at < offset + length) {
            if (restOfEvent > 0) {
                final int count = (int) Math.min(restOfEvent, offset + length - at);
                out.write(bytes, at, count);
                restOfEvent -= count;
                at += count;
            } else {
                addToHead(bytes[at++]);
            }
        }
    }

    private void addToHead(final byte value) throws IOException {
        head.put(value);
        final long eventLength = Integer.toUnsignedLong(head.getInt(EventHeader.LENGTH_OFFSET));
        if (head.position() < (eventLength > EventHeader.LENGTH ? head.capacity() : EventHeader.LENGTH)) {
            return;
        }
        if (!head.hasRemaining() && head.get(EventHeader.TYPE_OFFSET) == (byte) EventType.ANNOTATE_ROWS && value == 0) {
            head.put(EventHeader.TYPE_OFFSET, (byte) EventType.IGNORABLE).put(EventHeader.FLAGS_OFFSET, EventHeader.MAY_BE_IGNORED);
        }
        out.write(head.array(), 0, head.position());
        restOfEvent = eventLength - head.position();
        head.clear();
    }
}
