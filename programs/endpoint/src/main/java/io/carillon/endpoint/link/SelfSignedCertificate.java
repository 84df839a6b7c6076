// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.service.tls.TlsFiles;
import io.carillon.setup.certificate.Issuer;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;

/**
 * The certificate that clients are shown where the operator has configured none. Like the certificate that MariaDB 11.4 makes for itself,
 * it exists only in memory, and clients verify it by the hash of their password.
 */
public final class SelfSignedCertificate {
    private SelfSignedCertificate() {
    }

    /** Makes a new key and certificate, and the context in which clients are shown them. */
    public static SslContext newContext() throws IOException {
        return TlsFiles.contextForClients(Issuer.selfSigned("Carillon endpoint"));
    }
}
