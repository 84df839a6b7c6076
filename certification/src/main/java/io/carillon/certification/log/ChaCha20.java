// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The JDK's cipher for all that a node stores. The sidecar runs with the C1 compiler alone, which does not use the processor's AES
 * instructions, so AES would be five times slower.
 */
final class ChaCha20 {
    static final int NONCE_LENGTH = 12;

    private static final String NAME = "ChaCha20";

    private ChaCha20() {
    }

    static SecretKey key(final byte[] bytes) {
        return new SecretKeySpec(bytes, NAME);
    }

    static Cipher create() {
        try {
            return Cipher.getInstance(NAME);
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no " + NAME, e);
        }
    }

    /** Makes {@code cipher} ready for one message, and returns it. */
    static Cipher start(final Cipher cipher, final int mode, final SecretKey key, final byte[] nonce) {
        try {
            cipher.init(mode, key, new ChaCha20ParameterSpec(nonce, 0));
            return cipher;
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(NAME + " refuses its key or nonce", e);
        }
    }
}
