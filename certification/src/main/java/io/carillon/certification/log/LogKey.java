// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * A secret of 256 bits that protects a node's write sets on the disk. The secret itself encrypts nothing: each use derives its own key with
 * HMAC-SHA256. Immutable.
 */
public final class LogKey {
    /** Bytes of a secret. */
    public static final int LENGTH = 32;
    /** The id in the header of a segment that is not encrypted. No key has it. */
    public static final int NO_ID = 0;

    private static final String HMAC = "HmacSHA256";

    private final SecretKey secret;
    private final SecretKey entryKey;
    private final int id;

    /** The key of these {@link #LENGTH} bytes. */
    public LogKey(final byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("a key of the log has " + LENGTH + " bytes, and this one has " + bytes.length);
        }
        secret = new SecretKeySpec(bytes, HMAC);
        entryKey = ChaCha20.key(derive("entries", new byte[0]));
        final int fingerprint = ByteBuffer.wrap(derive("id", new byte[0])).getInt();
        id = fingerprint == NO_ID ? 1 : fingerprint;
    }

    /** A key for files that end with this process. */
    public static LogKey random() {
        return new LogKey(randomBytes(LENGTH));
    }

    static byte[] randomBytes(final int length) {
        final byte[] bytes = new byte[length];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    /** An id as messages show it. */
    public static String nameOf(final int id) {
        return HexFormat.of().toHexDigits(id);
    }

    /** Names the key in the files that it encrypts, and tells nothing of the secret. */
    public int id() {
        return id;
    }

    SecretKey entryKey() {
        return entryKey;
    }

    /** A key of 256 bits for one purpose. */
    public byte[] derive(final String purpose, final byte[] salt) {
        try {
            final Mac mac = Mac.getInstance(HMAC);
            mac.init(secret);
            mac.update(purpose.getBytes(StandardCharsets.US_ASCII));
            return mac.doFinal(salt);
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no " + HMAC, e);
        }
    }

    @Override
    public String toString() {
        return nameOf(id);
    }
}
