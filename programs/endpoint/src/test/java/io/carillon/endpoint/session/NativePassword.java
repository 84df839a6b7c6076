// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.protocol.Greeting;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** {@code mysql_native_password}, as clients and servers compute it. */
final class NativePassword {
    private NativePassword() {
    }

    /** What a server stores. */
    static String stored(final String password) {
        return password.isEmpty() ? "" : "*" + HexFormat.of().withUpperCase().formatHex(sha1(sha1(bytes(password))));
    }

    /** A client's answer. */
    static byte[] answer(final String password, final byte[] scramble) {
        if (password.isEmpty()) {
            return new byte[0];
        }
        final byte[] once = sha1(bytes(password));
        final byte[] mask = sha1(Arrays.copyOf(scramble, Greeting.SCRAMBLE_LENGTH), sha1(once));
        for (int i = 0; i < once.length; i++) {
            once[i] ^= mask[i];
        }
        return once;
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] sha1(final byte[]... parts) {
        try {
            final MessageDigest digest = MessageDigest.getInstance("SHA-1");
            for (final byte[] part : parts) {
                digest.update(part);
            }
            return digest.digest();
        } catch (final NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
