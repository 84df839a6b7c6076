// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;

/** What fuzz tests do to bytes that were right. */
public final class Damage {
    /** They begin lengths, texts and kinds of packets. */
    private static final byte[] TELLING = {0, 1, (byte) 0xFB, (byte) 0xFC, (byte) 0xFD, (byte) 0xFE, (byte) 0xFF};

    private Damage() {
    }

    /** A copy with up to three other bytes, and now and then of another length. */
    public static byte[] of(final byte[] right, final Random random) {
        final byte[] bytes = Arrays.copyOf(right, random.nextInt(4) == 0 ? 1 + random.nextInt(right.length + 8) : right.length);
        for (int changes = random.nextInt(4); changes > 0; changes--) {
            bytes[random.nextInt(bytes.length)] = random.nextBoolean() ? TELLING[random.nextInt(TELLING.length)] : (byte) random.nextInt();
        }
        return bytes;
    }

    /** Gives {@code bytes} in pieces, as a network may. */
    public static void cut(final byte[] bytes, final Random random, final Consumer<byte[]> piece) {
        int from = 0;
        while (from < bytes.length) {
            final int to = Math.min(bytes.length, from + 1 + random.nextInt(1 << random.nextInt(8)));
            piece.accept(Arrays.copyOfRange(bytes, from, to));
            from = to;
        }
    }
}
