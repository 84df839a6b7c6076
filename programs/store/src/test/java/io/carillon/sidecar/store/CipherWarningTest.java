// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.carillon.group.transport.FreePorts;
import io.carillon.group.transport.tls.TlsSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A starting node warns once of the names in {@code socket.ssl_cipher} that it ignores, such as those of a configuration for Galera. */
@Timeout(60)
final class CipherWarningTest {
    private static final Path KEYS = Path.of("../../group-comm/src/test/resources/tls");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "AES128-SHA | AES128-SHA | TLS_AES_128_GCM_SHA256 or TLS_AES_256_GCM_SHA384 or TLS_CHACHA20_POLY1305_SHA256",
        "AES256-SHA:TLS_AES_128_GCM_SHA256:!aNULL | AES256-SHA, !aNULL | TLS_AES_128_GCM_SHA256"})
    void namesWithoutEffectAreLogged(final String ciphers, final String ignored, final String used) throws IOException {
        assertEquals(List.of("These names in socket.ssl_cipher have no effect: " + ignored + ". Links use TLS 1.3 with " + used
            + ". Remove the names from the option"), warningsAtStart(ciphers));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384"})
    void ciphersOfTls13GetNoWarning(final String ciphers) throws IOException {
        assertEquals(List.of(), warningsAtStart(ciphers));
    }

    private List<String> warningsAtStart(final String ciphers) throws IOException {
        final String options = "socket.ssl_cert=" + KEYS.resolve("ec.cert.pem") + "; socket.ssl_key=" + KEYS.resolve("ec.pkcs8.pem")
            + "; socket.ssl_cipher=" + ciphers;
        final String address = FreePorts.nextAddress();
        final Logger logger = (Logger) LoggerFactory.getLogger(TlsSecurity.class);
        final ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        try {
            Store.open(new StoreConfig("n0", directory, "test", address, address, true, options, Duration.ofSeconds(30))).close();
        } finally {
            logger.detachAppender(events);
        }
        return events.list.stream().filter(event -> event.getLevel().equals(Level.WARN)).map(ILoggingEvent::getFormattedMessage).toList();
    }
}
