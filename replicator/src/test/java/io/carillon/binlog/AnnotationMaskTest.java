// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class AnnotationMaskTest {
    private static byte[] event(final int type, final int flags, final String body) {
        return ByteBuffer.allocate(19 + body.length()).order(LITTLE_ENDIAN).putInt(0).put((byte) type).putInt(0).putInt(19 + body.length())
            .putInt(0).putShort((short) flags).put(body.getBytes(StandardCharsets.US_ASCII)).array();
    }

    private static byte[] events(final int annotationType, final int annotationFlags) {
        final ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(event(160, 0, "UPDATE t SET a = 1"));
        all.writeBytes(event(3, 0, ""));
        all.writeBytes(event(annotationType, annotationFlags, "\0session\0"));
        all.writeBytes(event(2, 0, "\0"));
        return all.toByteArray();
    }

    @Test
    void onlyThePluginsAnnotationChangesWhereverThePiecesEnd() throws IOException {
        final byte[] given = events(160, 0);
        for (int cut = 0; cut <= given.length; cut++) {
            final ByteArrayOutputStream written = new ByteArrayOutputStream();
            try (AnnotationMask mask = new AnnotationMask(written)) {
                mask.write(given, 0, cut);
                mask.write(given, cut, given.length - cut);
            }
            assertArrayEquals(events(28, 0x80), written.toByteArray());
        }
    }
}
