// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientTlsTest {
    private static ClientTls of(final String lines) {
        return ClientTls.of(ClientOptionFile.parse("[client]\n" + lines.replace(';', '\n')));
    }

    @ParameterizedTest
    @CsvSource({"user=a, PREFERRED", "ssl, PREFERRED", "skip-ssl, DISABLED", "ssl=0, DISABLED", "ssl-verify-server-cert, VERIFY_IDENTITY",
        "loose_ssl_verify_server_cert = ON, VERIFY_IDENTITY", "[client-mariadb];ssl-verify-server-cert, VERIFY_IDENTITY",
        "ssl-verify-server-cert;disable-ssl-verify-server-cert, PREFERRED", "[mysqld];ssl-verify-server-cert, PREFERRED",
        "ssl-verify-server-cert;ssl-mode=required, REQUIRED", "ssl-verify-server-cert;ssl-crl=/list;ssl-crl=, VERIFY_IDENTITY"})
    void optionsOfBothClientsChooseTheMode(final String lines, final ClientTls.Mode mode) {
        assertEquals(mode, of(lines).mode());
    }

    @ParameterizedTest
    @CsvSource({"ssl-verify-server-cert=maybe, must be ON or OFF", "ssl-mode=strict, must be one of", "ssl-ca=/missing.pem, /missing.pem",
        "ssl-cert=/missing.pem, /missing.pem", "ssl-capath=/missing, /missing", "ssl-verify-server-cert;ssl-crl=/list, revoked"})
    void whatCannotBeObeyedIsRefused(final String lines, final String cause) {
        final String message = assertThrows(IllegalArgumentException.class, () -> of(lines)).getMessage();
        assertTrue(message.contains(cause), message);
    }
}
