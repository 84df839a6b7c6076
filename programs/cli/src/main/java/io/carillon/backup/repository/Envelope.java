// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdException;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import io.carillon.backup.place.ObjectStore;
import io.carillon.backup.place.UnreadableObjectException;
import io.carillon.certification.log.LogKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Compresses and encrypts the content of an object, and ties it to the object's name. */
final class Envelope {
    /** It leaves room for what compression and encryption add to random bytes. */
    static final int CONTENT_LENGTH_MAX = ObjectStore.OBJECT_LENGTH_MAX - (128 << 10);

    private static final byte[] MAGIC = "CARLBKUP".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int HEADER_LENGTH = 28;
    private static final int SEGMENT_LENGTH = 4096;

    private final List<LogKey> keys;
    private final boolean allowsClear;

    /** The last of the {@code keys} encrypts. */
    Envelope(final List<LogKey> keys, final boolean allowsClear) {
        this.keys = keys;
        this.allowsClear = allowsClear || keys.isEmpty();
    }

    int keyId() {
        return keys.isEmpty() ? LogKey.NO_ID : keys.getLast().id();
    }

    byte[] seal(final String name, final byte[] content, final int length) throws IOException {
        if (length > CONTENT_LENGTH_MAX) {
            throw new IOException(name + " would have " + length + " bytes, and an object holds at most " + CONTENT_LENGTH_MAX);
        }
        final byte[] packed = new byte[(int) Zstd.compressBound(length)];
        final int packedLength;
        try (ZstdCompressCtx zstd = new ZstdCompressCtx()) {
            packedLength = zstd.setLevel(1).setChecksum(true).compressByteArray(packed, 0, packed.length, content, 0, length);
        }
        final ByteBuffer header = ByteBuffer.allocate(HEADER_LENGTH).put(MAGIC).putInt(VERSION).putInt(keyId()).putInt(length)
            .putInt(checksum(name));
        header.putInt(checksum(header.array(), header.position()));
        final ByteArrayOutputStream object = new ByteArrayOutputStream(packedLength + packedLength / 128 + 128);
        object.write(header.array());
        try (OutputStream body = keys.isEmpty() ? object : cipher(keys.getLast()).newEncryptingStream(object, bytes(name))) {
            body.write(packed, 0, packedLength);
        } catch (final GeneralSecurityException e) {
            throw new IOException("this Java runtime cannot encrypt the backup: " + e.getMessage(), e);
        }
        return object.toByteArray();
    }

    byte[] open(final String name, final byte[] object) throws UnreadableObjectException {
        if (object.length < HEADER_LENGTH || !Arrays.equals(object, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw new UnreadableObjectException(name, "is damaged, or is a foreign file that Carillon has not written");
        }
        final ByteBuffer header = ByteBuffer.wrap(object).position(MAGIC.length);
        final int version = header.getInt();
        final int keyId = header.getInt();
        final int length = header.getInt();
        final int nameChecksum = header.getInt();
        if (header.getInt() != checksum(object, HEADER_LENGTH - Integer.BYTES)) {
            throw damaged(name, "its header has a wrong checksum");
        }
        if (version != VERSION) {
            throw new UnreadableObjectException(name, "has the format " + version + ". Use the newer Carillon that has written it");
        }
        if (nameChecksum != checksum(name)) {
            throw new UnreadableObjectException(name, "is foreign: it was written under another name, and then renamed or copied");
        }
        final LogKey key = key(name, keyId);
        final InputStream body = new ByteArrayInputStream(object, HEADER_LENGTH, object.length - HEADER_LENGTH);
        try (InputStream packed = key == null ? body : cipher(key).newDecryptingStream(body, bytes(name))) {
            final byte[] content = Zstd.decompress(packed.readAllBytes(), Math.clamp(length, 0, CONTENT_LENGTH_MAX));
            if (content.length != length) {
                throw new EOFException();
            }
            return content;
        } catch (final IOException | GeneralSecurityException | ZstdException e) {
            throw damaged(name, "it is cut off, or its content has a wrong checksum");
        }
    }

    private @Nullable LogKey key(final String name, final int id) throws UnreadableObjectException {
        if (id == LogKey.NO_ID) {
            if (!allowsClear) { // whoever can write to the place could have made it
                throw new UnfitKeyException(name, "is not encrypted, although there is a key. "
                    + "If the cluster had no key at that time, add --allow-unencrypted");
            }
            return null;
        }
        return keys.stream().filter(key -> key.id() == id).findAny().orElseThrow(() -> new UnfitKeyException(name,
            "is encrypted with the key " + LogKey.nameOf(id) + (keys.isEmpty() ? ". Name the file that has this key with --key-file, or "
                + "with carillon.backup.key_file" : ", and the key file has only " + keys + ". Add that key to the key file")));
    }

    static UnreadableObjectException damaged(final String name, final String how) {
        return new UnreadableObjectException(name,
            "is damaged: " + how + ". Put back a copy of it, or restore a point that does not need it");
    }

    private static AesGcmHkdfStreaming cipher(final LogKey key) throws GeneralSecurityException {
        return new AesGcmHkdfStreaming(key.derive("backup", new byte[0]), "HmacSha256", LogKey.LENGTH, SEGMENT_LENGTH, 0);
    }

    private static byte[] bytes(final String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    private static int checksum(final String name) {
        return checksum(bytes(name), bytes(name).length);
    }

    private static int checksum(final byte[] bytes, final int length) {
        final CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }
}
