// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.carillon.endpoint.protocol.Greeting;
import io.carillon.endpoint.protocol.LoginPacket;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * How a client logged in, for a login at another server in its name. With {@code mysql_native_password} the client's own answer gives the
 * secret for that, once the hash is known that servers store; it stays here, and is overwritten at the end.
 */
public final class Credentials {
    public static final String NATIVE = "mysql_native_password";
    private static final int HASH_LENGTH = 20;

    public final LoginPacket login;
    public final Transport transport;
    private final byte[] scramble;
    private final byte[] proof;
    private final boolean isNative;
    private byte @Nullable [] secret;

    /**
     * {@code proof} is what the client made of the password with {@code scramble}, by {@link #NATIVE} if {@code isNative}; empty: there is
     * no password.
     */
    public Credentials(final LoginPacket login, final Transport transport, final byte[] scramble, final byte[] proof,
        final boolean isNative) {
        this.transport = transport;
        this.isNative = isNative;
        this.login = login;
        this.scramble = scramble.clone();
        this.proof = proof.clone();
    }

    /** Tells whether another server can be logged into without asking for anything more. */
    boolean isKnown() {
        return isNative && proof.length == 0 || secret != null;
    }

    /** Tells whether another server can ever be logged into. */
    public boolean isReusable() {
        return isNative;
    }

    /** Tries a stored hash of the password's hash. False: it is another account's, or of another password. */
    boolean accept(final byte[] stored) {
        if (!isNative || stored.length != HASH_LENGTH || proof.length != HASH_LENGTH) {
            return false;
        }
        final byte[] candidate = xor(proof, sha1(scramble, stored));
        final boolean fits = MessageDigest.isEqual(sha1(candidate), stored);
        if (fits) {
            secret = candidate;
        }
        return fits;
    }

    /** Tells whether {@code stored} is the hash of the client's password, and keeps nothing of it. */
    boolean fits(final byte[] stored) {
        final Credentials trial = new Credentials(login, transport, scramble, proof, isNative);
        final boolean fits = trial.accept(stored);
        trial.forget();
        return fits;
    }

    /** The answer to another server's scramble. */
    byte[] answer(final byte[] otherScramble) {
        if (proof.length == 0) {
            return new byte[0];
        }
        final byte[] known = secret;
        if (known == null) {
            throw new IllegalStateException("the secret is not known yet");
        }
        return xor(known, sha1(Arrays.copyOf(otherScramble, Greeting.SCRAMBLE_LENGTH), sha1(known)));
    }

    /** A copy for one login, which must not send a wrong password if the session ends meanwhile. That would count against the account. */
    Credentials forOneLogin() {
        final Credentials copy = new Credentials(login, transport, scramble, proof, isNative);
        copy.secret = secret == null ? null : secret.clone();
        return copy;
    }

    /** The session ends. */
    public void forget() {
        Arrays.fill(proof, (byte) 0);
        if (secret != null) {
            Arrays.fill(secret, (byte) 0);
        }
    }

    private static byte[] xor(final byte[] one, final byte[] other) {
        final byte[] result = new byte[one.length];
        for (int i = 0; i < result.length; i++) {
            result[i] = (byte) (one[i] ^ other[i]);
        }
        return result;
    }

    private static byte[] sha1(final byte[]... parts) {
        try {
            final MessageDigest digest = MessageDigest.getInstance("SHA-1");
            for (final byte[] part : parts) {
                digest.update(part);
            }
            return digest.digest();
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
