// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import io.carillon.setup.certificate.Encodings;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.wsrep.tls.CertifiedKey;
import java.io.IOException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the certificate that the member has at the time of each handshake, whichever process has renewed it. Nothing has to be reloaded.
 *
 * <p><b>Threading:</b> any thread that may read a file.
 */
public final class CurrentKey extends X509ExtendedKeyManager {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentKey.class);
    /** A handshake asks for key and certificate one after the other, and a renewal may come between. */
    private static final int KEPT = 4;

    private final TrustDirectory directory;
    private final LinkedHashMap<String, CertifiedKey> byAlias = new LinkedHashMap<>();

    public CurrentKey(final TrustDirectory directory) {
        this.directory = directory;
    }

    /** The {@link TrustKeeper} reports a record that cannot be read. Links go on with the last one. */
    static MemberRecord latest(final TrustDirectory directory) {
        try {
            return directory.read();
        } catch (final IOException e) {
            LOG.debug("the last record stays in use", e);
            return directory.cached();
        }
    }

    private synchronized @Nullable String alias(final String... keyTypes) {
        if (Stream.of(keyTypes).noneMatch(type -> type.startsWith("EC"))) {
            return null;
        }
        final MemberRecord own = latest(directory);
        final String alias = Encodings.digest(own.getLink().getCertificate().toByteArray());
        byAlias.computeIfAbsent(alias, absent -> X509Signatures.linkKey(own));
        if (byAlias.size() > KEPT) {
            byAlias.pollFirstEntry();
        }
        return alias;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(final String keyType, final Principal[] issuers, final SSLEngine engine) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(final String[] keyTypes, final Principal[] issuers, final SSLEngine engine) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(final String keyType, final Principal[] issuers, final Socket socket) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(final String[] keyTypes, final Principal[] issuers, final Socket socket) {
        return alias(keyTypes);
    }

    @Override
    public String[] getServerAliases(final String keyType, final Principal[] issuers) {
        return Stream.ofNullable(alias(keyType)).toArray(String[]::new);
    }

    @Override
    public String[] getClientAliases(final String keyType, final Principal[] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public synchronized X509Certificate @Nullable [] getCertificateChain(final String alias) {
        return byAlias.containsKey(alias) ? byAlias.get(alias).chain().clone() : null;
    }

    @Override
    public synchronized @Nullable PrivateKey getPrivateKey(final String alias) {
        return byAlias.containsKey(alias) ? byAlias.get(alias).key() : null;
    }
}
