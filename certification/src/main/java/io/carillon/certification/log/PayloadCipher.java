// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.nio.ByteBuffer;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.ShortBufferException;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encrypts payloads one by one. The stored form is a nonce, followed by the ciphertext.
 *
 * <p>The nonce cannot come from an entry's index or place: a log that was cut writes other entries there. So it is a counter that each
 * instance begins at a random value of 96 bits.
 *
 * <p><b>Threading:</b> one thread.
 */
public final class PayloadCipher {
    /** Bytes by which the stored form is longer than the payload. */
    public static final int OVERHEAD = ChaCha20.NONCE_LENGTH;

    private static final int PIECE_LENGTH = 16 << 10;

    private final Cipher cipher = ChaCha20.create();
    private final ByteBuffer counter = ByteBuffer.wrap(LogKey.randomBytes(OVERHEAD));
    private final byte[] nonce = new byte[OVERHEAD];
    private final byte[] input = new byte[PIECE_LENGTH];
    private final byte[] output = new byte[PIECE_LENGTH];

    /** Writes the stored form of a payload of {@code length} bytes to {@code to}. */
    public void encrypt(final LogKey key, final DirectBuffer from, final int offset, final int length, final MutableDirectBuffer to,
        final int toOffset) {
        counter.putLong(0, counter.getLong(0) + 1);
        to.putBytes(toOffset, counter.array());
        ChaCha20.start(cipher, Cipher.ENCRYPT_MODE, key.entryKey(), counter.array());
        transform(from, offset, length, to, toOffset + OVERHEAD);
    }

    /** Writes the payload of a stored form of {@code storedLength} bytes to {@code to}. */
    public void decrypt(final LogKey key, final DirectBuffer from, final int offset, final int storedLength, final MutableDirectBuffer to,
        final int toOffset) {
        decrypt(key.entryKey(), from, offset, storedLength, to, toOffset);
    }

    /** The same with a {@link LogKey#entryKey}. */
    void decrypt(final SecretKey entryKey, final DirectBuffer from, final int offset, final int storedLength, final MutableDirectBuffer to,
        final int toOffset) {
        from.getBytes(offset, nonce);
        ChaCha20.start(cipher, Cipher.DECRYPT_MODE, entryKey, nonce);
        transform(from, offset + OVERHEAD, storedLength - OVERHEAD, to, toOffset);
    }

    private void transform(final DirectBuffer from, final int offset, final int length, final MutableDirectBuffer to, final int toOffset) {
        try {
            for (int done = 0; done < length; done += PIECE_LENGTH) {
                final int piece = Math.min(PIECE_LENGTH, length - done);
                from.getBytes(offset + done, input, 0, piece);
                to.putBytes(toOffset + done, output, 0, cipher.update(input, 0, piece, output, 0));
            }
        } catch (final ShortBufferException e) {
            throw new IllegalStateException("a stream cipher has made more bytes than it was given", e);
        }
    }
}
