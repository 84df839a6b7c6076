// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.CipherInputStream;
import javax.crypto.CipherOutputStream;

/**
 * A file that is written once from beginning to end: a header, then ciphertext. Each file has a key of its own, derived from a
 * {@link LogKey} and a salt in the header. So a node can hand out the key of one file, and keep the secret that opens its log.
 */
public final class EncryptedFile {
    private static final byte[] MAGIC = "CARLENC1".getBytes(StandardCharsets.US_ASCII);
    private static final int SALT_LENGTH = 20;
    private static final int HEADER_LENGTH = MAGIC.length + Integer.BYTES + SALT_LENGTH;

    private EncryptedFile() {
    }

    /** Writes a header to {@code file}, and returns the stream that takes the content. */
    public static OutputStream encrypting(final OutputStream file, final LogKey key) throws IOException {
        final byte[] header = ByteBuffer.allocate(HEADER_LENGTH).put(MAGIC).putInt(key.id()).put(LogKey.randomBytes(SALT_LENGTH)).array();
        file.write(header);
        return new CipherOutputStream(file, cipher(Cipher.ENCRYPT_MODE, key.derive("file", header)));
    }

    /** Reads the header from the beginning of {@code file}. */
    public static byte[] readHeader(final InputStream file) throws IOException {
        return checked(file.readNBytes(HEADER_LENGTH));
    }

    /** The key of the file that has this header. */
    public static byte[] fileKey(final byte[] header, final LogKeys keys) throws IOException {
        return keys.require(ByteBuffer.wrap(checked(header)).getInt(MAGIC.length), "the file").derive("file", header);
    }

    /** The content of {@code file}, whose header has been read. */
    public static InputStream decrypting(final InputStream file, final byte[] fileKey) {
        return new CipherInputStream(file, cipher(Cipher.DECRYPT_MODE, fileKey));
    }

    private static byte[] checked(final byte[] header) throws IOException {
        if (header.length != HEADER_LENGTH || !Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw new IOException("the file is none that Carillon has encrypted. Their names end in .binlog.encrypted");
        }
        return header;
    }

    private static Cipher cipher(final int mode, final byte[] fileKey) {
        return ChaCha20.start(ChaCha20.create(), mode, ChaCha20.key(fileKey), new byte[ChaCha20.NONCE_LENGTH]);
    }
}
