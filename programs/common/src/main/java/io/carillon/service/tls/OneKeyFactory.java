// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.tls;

import io.carillon.wsrep.tls.CertifiedKey;
import io.carillon.wsrep.tls.OwnKey;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import java.security.KeyStore;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.KeyManagerFactorySpi;
import javax.net.ssl.ManagerFactoryParameters;

/** Hands one key to a TLS context. A key store would encrypt that key in memory, which takes tenths of a second. */
public final class OneKeyFactory extends KeyManagerFactory {
    private OneKeyFactory(final KeyManager key) {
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

    /** BoringSSL parses the key once with this factory, and not for each connection. */
    public static KeyManagerFactory of(final CertifiedKey own) {
        return of(new OwnKey(own.key(), own.chain()));
    }

    /** Each new key of {@code keys} needs a new alias. */
    public static KeyManagerFactory of(final KeyManager keys) {
        return new OpenSslCachingX509KeyManagerFactory(new OneKeyFactory(keys));
    }
}
