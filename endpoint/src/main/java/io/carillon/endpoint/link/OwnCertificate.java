// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.KeyManagerFactorySpi;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A certificate with those between it and its authority, and its key.
 *
 * <p><b>Threading:</b> immutable.
 */
final class OwnCertificate {
    private final PrivateKey key;
    private final X509Certificate[] chain;

    OwnCertificate(final PrivateKey key, final X509Certificate[] chain) {
        this.key = key;
        this.chain = chain;
    }

    /** Reads both files, and fails where they do not belong together. */
    static OwnCertificate read(final Path certificate, final Path keyFile, final @Nullable Path passwordFile) throws IOException {
        final X509Certificate[] chain = PemReader.certificates(certificate).toArray(new X509Certificate[0]);
        final PrivateKey key = PemReader.key(keyFile, chain[0].getPublicKey(), passwordFile);
        if (!belongTogether(key, chain[0])) {
            throw new IOException(keyFile + " is not the key of the first certificate in " + certificate);
        }
        return new OwnCertificate(key, chain);
    }

    /** Whom it names, and until when, for the log. */
    @Override
    public String toString() {
        return "'" + chain[0].getSubjectX500Principal().getName() + "', valid until " + chain[0].getNotAfter().toInstant();
    }

    /** For contexts of TLS. No key store, which would encrypt the key in memory for tenths of a second; parsed once, not per client. */
    KeyManagerFactory keys() {
        return new OpenSslCachingX509KeyManagerFactory(new OneKeyFactory(new OneKey(key, chain)));
    }

    private static boolean belongTogether(final PrivateKey key, final X509Certificate certificate) throws IOException {
        try {
            final Signature signature = Signature.getInstance("SHA256with" + (key.getAlgorithm().equals("EC") ? "ECDSA" : "RSA"));
            final byte[] anything = {1, 2, 3};
            signature.initSign(key);
            signature.update(anything);
            final byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(anything);
            return signature.verify(signed);
        } catch (final java.security.InvalidKeyException | java.security.SignatureException e) {
            return false; // of another kind, curve or length
        } catch (final GeneralSecurityException e) {
            throw new IOException("keys of the kind " + key.getAlgorithm() + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static final class OneKeyFactory extends KeyManagerFactory {
        OneKeyFactory(final KeyManager key) {
            super(new KeyManagerFactorySpi() {
                @Override
                protected void engineInit(final KeyStore store, final char[] password) {
                    throw new UnsupportedOperationException("it has its key");
                }

                @Override
                protected void engineInit(final ManagerFactoryParameters parameters) {
                    throw new UnsupportedOperationException("it has its key");
                }

                @Override
                protected KeyManager[] engineGetKeyManagers() {
                    return new KeyManager[] {key};
                }
            }, null, "one key");
        }
    }

    /** Shows the one certificate to whoever takes its kind. */
    private static final class OneKey extends X509ExtendedKeyManager {
        private static final String ALIAS = "own";

        private final PrivateKey key;
        private final X509Certificate[] chain;

        OneKey(final PrivateKey key, final X509Certificate[] chain) {
            this.key = key;
            this.chain = chain;
        }

        private @Nullable String alias(final String... kinds) {
            for (final String kind : kinds) {
                if (kind.equals(key.getAlgorithm()) || kind.startsWith(key.getAlgorithm() + "_")) {
                    return ALIAS;
                }
            }
            return null;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(final String kind, final Principal @Nullable [] issuers, final SSLEngine engine) {
            return alias(kind);
        }

        @Override
        public @Nullable String chooseEngineClientAlias(final String[] kinds, final Principal @Nullable [] issuers,
            final SSLEngine engine) {
            return alias(kinds);
        }

        @Override
        public @Nullable String chooseServerAlias(final String kind, final Principal @Nullable [] issuers, final Socket socket) {
            return alias(kind);
        }

        @Override
        public @Nullable String chooseClientAlias(final String[] kinds, final Principal @Nullable [] issuers, final Socket socket) {
            return alias(kinds);
        }

        @Override
        public String @Nullable [] getServerAliases(final String kind, final Principal @Nullable [] issuers) {
            return alias(kind) == null ? null : new String[] {ALIAS};
        }

        @Override
        public String @Nullable [] getClientAliases(final String kind, final Principal @Nullable [] issuers) {
            return getServerAliases(kind, issuers);
        }

        @Override
        public X509Certificate[] getCertificateChain(final String alias) {
            return chain.clone();
        }

        @Override
        public PrivateKey getPrivateKey(final String alias) {
            return key;
        }
    }
}
