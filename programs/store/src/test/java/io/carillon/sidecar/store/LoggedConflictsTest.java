// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.carillon.certification.conflict.ConflictJournal;
import io.carillon.group.transport.FreePorts;
import io.carillon.sidecar.store.StoreTransaction.Isolation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** {@code cert.log_conflicts} of a node: tools look for the line that Galera has. The time limit only ends a test that hangs. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
final class LoggedConflictsTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(ConflictJournal.class);
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(final ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    @TempDir
    private Path directory;

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(appender);
    }

    @Test
    void aConflictIsLoggedWhereTheOptionIsOn() throws Exception {
        final String address = FreePorts.nextAddress();
        try (Store node = Store.open(new StoreConfig("n0", directory, "test", address, address, true, "cert.log_conflicts=yes",
            Duration.ofSeconds(30)))) {
            final StoreTransaction one = node.begin(Isolation.SNAPSHOT);
            final StoreTransaction two = node.begin(Isolation.SNAPSHOT);
            one.put("orders", bytes("k"), bytes("1"));
            two.put("orders", bytes("k"), bytes("2"));
            one.commit();
            assertThrows(StoreException.class, two::commit);
            final String line = lines.take();
            assertTrue(line.startsWith("trx conflict for key ") && line.contains("orders: source: ") && line.contains(" (n0) conn_id: ")
                && line.contains(" <--X--> source: "), line);
        }
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
