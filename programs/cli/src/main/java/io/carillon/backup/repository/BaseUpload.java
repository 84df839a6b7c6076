// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Stores a stream as a base. Closing it without {@link #finish} removes what it has stored. For one thread. */
public final class BaseUpload extends OutputStream {
    private final Repository repository;
    private final Branch branch;
    private final String id = BaseManifest.newId(System.currentTimeMillis());
    private final MessageDigest digest = BaseManifest.newDigest();
    private final ByteBuffer content = ByteBuffer.allocate(Envelope.CONTENT_LENGTH_MAX);
    private int objects;
    private long bytes;
    private long storedBytes;
    private boolean mayHaveManifest;

    public BaseUpload(final Repository repository, final Branch branch) {
        this.repository = repository;
        this.branch = branch;
    }

    @Override
    public void write(final int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(final byte[] source, final int offset, final int length) throws IOException {
        digest.update(source, offset, length);
        bytes += length;
        for (int done = 0; done < length;) {
            final int count = Math.min(length - done, content.remaining());
            content.put(source, offset + done, count);
            done += count;
            if (!content.hasRemaining()) {
                store();
            }
        }
    }

    private void store() throws IOException {
        storedBytes += repository.put(BaseManifest.objectName(branch, id, objects), content.array(), content.position());
        objects++;
        content.clear();
    }

    /** Reads the whole base back, and then writes its manifest. */
    public BaseManifest finish(final BaseFacts facts) throws IOException {
        if (content.position() > 0) {
            store();
        }
        final BaseManifest manifest = new BaseManifest(branch, id, facts, System.currentTimeMillis(), objects, bytes, storedBytes,
            HexFormat.of().formatHex(digest.digest()), repository.keyId());
        try (InputStream stored = repository.openBase(manifest)) {
            stored.transferTo(OutputStream.nullOutputStream());
        }
        mayHaveManifest = true; // also if only the store's answer is lost
        repository.putJson(manifest.name(), manifest);
        return manifest;
    }

    @Override
    public void close() throws IOException {
        while (!mayHaveManifest && objects > 0) {
            repository.place().delete(BaseManifest.objectName(branch, id, --objects));
        }
    }
}
