// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What a write set's annotation says (docs/internals/formats.md).
 *
 * @param account such as {@code app@%}; empty for a thread of the server, such as a replica's.
 * @param host from which the client has connected.
 */
record WriteSetAuthor(long timeMs, String account, String host) {
    private static final int VERSION = 1;
    private static final int TEXTS_OFFSET = 1 + Long.BYTES;

    /** Empty for a write set of a release that writes no annotation, or another one. */
    static Optional<WriteSetAuthor> of(final byte[] annotation) {
        if (annotation.length < TEXTS_OFFSET || annotation[0] != VERSION) {
            return Optional.empty();
        }
        final long timeMs = ByteBuffer.wrap(annotation).order(ByteOrder.LITTLE_ENDIAN).getLong(1);
        final String[] texts =
            new String(annotation, TEXTS_OFFSET, annotation.length - TEXTS_OFFSET, StandardCharsets.UTF_8).split("\0", -1);
        return Optional.of(texts.length < 3 || (texts[0] + texts[1]).isEmpty() ? new WriteSetAuthor(timeMs, "", "")
            : new WriteSetAuthor(timeMs, texts[0] + "@" + texts[1], texts[2].isEmpty() ? "localhost" : texts[2]));
    }
}
