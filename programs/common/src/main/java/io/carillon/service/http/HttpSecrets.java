// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.http;

import io.carillon.wsrep.text.SavedText;
import io.carillon.wsrep.tls.CertifiedKey;
import io.carillon.wsrep.tls.PemFile;
import io.carillon.wsrep.tls.TlsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files that protect a listener, as options name them.
 *
 * @param prefix of these options, which end with {@code token_file}, {@code ssl_cert} and {@code ssl_key}.
 * @param tokenFile null: only clients on this machine are admitted.
 * @param certificate null: no TLS is offered. Then {@code key} is null, too.
 */
public record HttpSecrets(String prefix, @Nullable Path tokenFile, @Nullable Path certificate, @Nullable Path key) {
    /** Random text of this length cannot be guessed over a network. */
    private static final int TOKEN_LENGTH_MIN = 16;

    /** Throws {@link IllegalArgumentException} if only one file of the pair is named. */
    public HttpSecrets {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("these options go together: " + prefix + "ssl_cert, " + prefix + "ssl_key");
        }
    }

    String tokenOption() {
        return prefix + "token_file";
    }

    public List<Path> files() {
        return Stream.of(tokenFile, certificate, key).filter(Objects::nonNull).toList();
    }

    /** The token; null if none is configured. */
    public @Nullable String readToken() throws TlsException {
        if (tokenFile == null) {
            return null;
        }
        final String token = SavedText.strip(PemFile.firstLine(tokenOption(), tokenFile.toString()));
        if (token.length() < TOKEN_LENGTH_MIN || !token.chars().allMatch(c -> c > ' ' && c <= '~')) {
            throw new TlsException(tokenOption() + " = '" + tokenFile + "': its first line must be the token, at least " + TOKEN_LENGTH_MIN
                + " ASCII characters without a blank. Make one with: openssl rand -hex 32");
        }
        return token;
    }

    /** The certificate; null if none is configured. */
    public @Nullable CertifiedKey readCertificate() throws TlsException {
        return certificate == null || key == null ? null : CertifiedKey.read(PemFile.read(prefix + "ssl_cert", certificate.toString()),
            PemFile.read(prefix + "ssl_key", key.toString()), null);
    }
}
