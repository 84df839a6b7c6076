// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.place.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/** The objects of a base as one stream. */
final class BaseDownload extends InputStream {
    private final BaseManifest base;
    private final ReadAhead ahead;
    private final MessageDigest digest = BaseManifest.newDigest();
    private ByteBuffer content = ByteBuffer.allocate(0);
    private int requested;
    private int taken;

    BaseDownload(final Repository repository, final BaseManifest base) {
        this.base = base;
        ahead = new ReadAhead(repository);
    }

    @Override
    public int read() throws IOException {
        return fill() ? content.get() & 0xFF : -1;
    }

    @Override
    public int read(final byte[] target, final int offset, final int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        final int count = Math.min(length, content.remaining());
        content.get(target, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        while (!content.hasRemaining() && taken < base.objects()) {
            while (requested < base.objects() && ahead.request(base.objectName(requested), ObjectStore.OBJECT_LENGTH_MAX)) {
                requested++;
            }
            final byte[] next = ahead.take(base.objectName(taken));
            digest.update(next);
            if (taken == base.objects() - 1 && !HexFormat.of().formatHex(digest.digest()).equals(base.sha256())) {
                throw Envelope.damaged(base.name(), "the objects of this base do not have the hash that it names");
            }
            taken++;
            content = ByteBuffer.wrap(next);
        }
        return content.hasRemaining();
    }

    @Override
    public void close() {
        ahead.clear();
    }
}
