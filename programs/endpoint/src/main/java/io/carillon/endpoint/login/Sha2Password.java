// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import javax.crypto.Cipher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's part of {@code caching_sha2_password} for a client without TLS. Such a client encrypts its password with an RSA key that it
 * asks for, but a server expects the clear password at its Unix socket. So the endpoint answers with a key of its own, and decrypts.
 *
 * <p><b>Threading:</b> any thread. The work takes too long for an event loop, and runs on a thread of its own.
 */
public final class Sha2Password {
    public static final String PLUGIN = "caching_sha2_password";
    /** The client's request for the public key. */
    public static final int KEY_REQUEST = 2;
    /** The server's word that an OK follows. */
    public static final int FAST_PATH = 3;
    /** The server's request for the password itself. */
    public static final int FULL_AUTHENTICATION = 4;
    private static final Logger LOG = LoggerFactory.getLogger(Sha2Password.class);
    private static final int KEY_BITS = 2048;
    private static final int PEM_COLUMNS = 64;
    private static final Executor WORKER = Executors.newSingleThreadExecutor(Thread.ofPlatform().name("endpoint-rsa").daemon().factory());
    /** Made when the class is first used, since few installations of MariaDB have such accounts. */
    private static final CompletableFuture<KeyPair> KEYS = CompletableFuture.supplyAsync(Sha2Password::newKeys, WORKER);

    private Sha2Password() {
    }

    /** Begins to make the key, which takes a cold and busy process seconds that no login should wait for. */
    public static void prepare() {
        final CompletableFuture<?> _ = publicKey().thenRun(() -> LOG.info("The RSA key for logins without TLS is ready"));
    }

    private static KeyPair newKeys() {
        try {
            final KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(KEY_BITS);
            return generator.generateKeyPair();
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot make an RSA key", e);
        }
    }

    /** The payload that answers {@link #KEY_REQUEST}: the mark of further authentication data, and the key in PEM form. */
    public static CompletableFuture<byte[]> publicKey() {
        return KEYS.thenApply(keys -> ("\1-----BEGIN PUBLIC KEY-----\n"
            + Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'}).encodeToString(keys.getPublic().getEncoded())
            + "\n-----END PUBLIC KEY-----\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** The password with its closing zero, as a client with TLS would send it. Fails where the client used another key. */
    public static CompletableFuture<byte[]> decrypt(final byte[] encrypted, final byte[] scramble) {
        return KEYS.thenApplyAsync(keys -> {
            try {
                final Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
                cipher.init(Cipher.DECRYPT_MODE, keys.getPrivate());
                final byte[] password = cipher.doFinal(encrypted);
                for (int i = 0; i < password.length; i++) {
                    password[i] ^= scramble[i % scramble.length];
                }
                return password;
            } catch (final GeneralSecurityException e) {
                throw new IllegalArgumentException("the password was not encrypted with this endpoint's key", e);
            }
        }, WORKER);
    }
}
