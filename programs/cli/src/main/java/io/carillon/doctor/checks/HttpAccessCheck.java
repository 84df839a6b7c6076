// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.sidecar.admin.http.HttpOptions;
import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;

/** The token and the certificate of the node's port for HTTP. */
final class HttpAccessCheck implements Examination {
    @Override
    public String subject() {
        return "HTTP";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final HttpOptions http;
        try {
            http = HttpOptions.of(machine.configuration().options());
        } catch (final IllegalArgumentException e) {
            advice.error(e.getMessage() + ". The server would not start.", "This explains the options:", "carillon options carillon.http");
            return;
        }
        if (http == null) {
            return;
        }
        try {
            http.secrets().readToken();
            http.secrets().readCertificate();
        } catch (final TlsException e) {
            advice.warning(e.getMessage() + ". The node would show no page and no metrics.",
                "Correct the file; a running node notices that by itself.", "");
            return;
        }
        for (final Path file : http.secrets().files()) {
            CertificateCheck.readable(machine, file, advice);
        }
        final Path token = http.secrets().tokenFile();
        if (token != null) {
            CertificateCheck.secret(machine, token, "see the names of tables and the keys of rows on the live page", advice);
        }
    }
}
