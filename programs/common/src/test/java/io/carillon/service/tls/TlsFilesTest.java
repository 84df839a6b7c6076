// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.carillon.wsrep.tls.PemFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Certificates are read as people have them, and replaced while the endpoint runs. */
@Timeout(60)
class TlsFilesTest {
    /** Keys in all forms that the options of the nodes take; the endpoints share them. */
    private static final Path FORMS = Path.of("../../group-comm/src/test/resources/tls");
    private static final long LOOK_MS = 10;

    @TempDir
    private Path directory;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();

    @AfterEach
    void end() {
        timer.shutdownNow();
    }

    private static X509Bundle pair(final String name) throws Exception {
        return new CertificateBuilder().subject("CN=" + name).ecp256().setIsCertificateAuthority(true).buildSelfSigned();
    }

    /** In one step: the files are looked at all the time. */
    private Path write(final String name, final String text) throws IOException {
        return Files.move(Files.writeString(directory.resolve("next"), text), directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private void collectWarnings() {
        final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(final ILoggingEvent event) {
                warnings.add(event.getFormattedMessage());
            }
        };
        appender.start();
        ((Logger) LoggerFactory.getLogger(FileWatch.class)).addAppender(appender);
    }

    @Test
    void aBadPairKeepsTheOldOneAndAGoodOneReplacesIt() throws Exception {
        final X509Bundle first = pair("first");
        final X509Bundle second = pair("second");
        final Path certificate = write("cert.pem", first.getCertificatePathPEM());
        final Path key = write("key.pem", first.getPrivateKeyPEM());
        collectWarnings();
        try (TlsFiles files = new TlsFiles("ssl", certificate, key, timer, LOOK_MS)) {
            final SslContext old = files.get();
            write("cert.pem", second.getCertificatePathPEM());
            assertTrue(warnings.take().startsWith("New certificates are not taken, and the old ones stay in use: ssl_key = '" + key
                + "' is not the key of the certificate 'CN=second' in ssl_cert = '" + certificate));
            assertSame(old, files.get());
            write("key.pem", second.getPrivateKeyPEM());
            while (files.get() == old) {
                assertFalse(Thread.interrupted(), "the test has timed out");
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
            assertEquals(List.of(), List.copyOf(warnings), "it is said once");
        }
    }

    @Test
    void filesThatCannotBeUsedAtTheStartAreNamed() throws Exception {
        final X509Bundle pair = pair("pair");
        final Path certificate = write("cert.pem", pair.getCertificatePathPEM());
        final Path key = write("key.pem", pair.getPrivateKeyPEM());
        final Path none = directory.resolve("none.pem");
        final Path half = write("half.pem", pair.getCertificatePathPEM().substring(0, 200));
        assertTrue(refusal(none, key).startsWith("ssl_cert = '" + none + "': there is no such file"));
        assertEquals("ssl_cert = '" + half + "': the block 'CERTIFICATE' has no end; the file is cut off", refusal(half, key));
        assertTrue(refusal(certificate, certificate).startsWith("ssl_key = '" + certificate + "' holds no private key in PEM form"));
        assertEquals("ssl_cert = '" + directory + "' is a directory; name a file", refusal(directory, key));
    }

    private String refusal(final Path certificate, final Path key) {
        return assertThrows(IOException.class, () -> new TlsFiles("ssl", certificate, key, timer)).getMessage();
    }

    /** As Notepad saves it. */
    @Test
    void marksAndLineEndsOfEditorsDoNotMatter() throws Exception {
        final X509Bundle pair = pair("edited");
        final Path certificate = write("cert.pem", '\uFEFF' + "Subject: edited\r\n" + pair.getCertificatePathPEM().replace("\n", "\r\n"));
        final Path key = Files.write(directory.resolve("key.pem"), ('\uFEFF' + pair.getPrivateKeyPEM().replace("\n", "\r\n"))
            .getBytes(StandardCharsets.UTF_16LE));
        try (TlsFiles files = new TlsFiles("ssl", certificate, key, timer)) {
            assertNotNull(files.get().newHandler(ByteBufAllocator.DEFAULT));
        }
    }

    @ParameterizedTest
    @CsvSource({"rsa, pkcs8", "rsa, pkcs1", "ec, pkcs8", "ec, sec1", "ec, sec1-parameters"})
    void allFormsOfKeysAreRead(final String kind, final String form) throws IOException {
        try (TlsFiles files = new TlsFiles("ssl", FORMS.resolve(kind + ".cert.pem"), FORMS.resolve(kind + "." + form + ".pem"), timer)) {
            assertNotNull(files.get());
        }
    }

    /** The session needs to know what it has shown: clients verify it by their password. */
    @ParameterizedTest
    @CsvSource({"rsa, pkcs1, TLSv1.2", "rsa, pkcs1, TLSv1.3", "ec, sec1, TLSv1.2", "ec, sec1, TLSv1.3"})
    void clientsOfBothVersionsAreShownTheCertificate(final String kind, final String form, final String version) throws Exception {
        final Path certificate = FORMS.resolve(kind + ".cert.pem");
        final SslHandler client = SslContextBuilder.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null).sslProvider(SslProvider.JDK).protocols(version).build()
            .newHandler(ByteBufAllocator.DEFAULT);
        try (TlsFiles files = new TlsFiles("ssl", certificate, FORMS.resolve(kind + "." + form + ".pem"), timer)) {
            final SslHandler server = files.get().newHandler(ByteBufAllocator.DEFAULT);
            final EmbeddedChannel here = new EmbeddedChannel(server);
            final EmbeddedChannel there = new EmbeddedChannel(client);
            while (!client.handshakeFuture().isDone() || !server.handshakeFuture().isDone()) {
                pass(there, here);
                pass(here, there);
            }
            assertEquals(version, server.engine().getSession().getProtocol());
            final X509Certificate shown = PemFile.read("ssl_cert", certificate.toString()).certificates().getFirst();
            assertEquals(shown, client.engine().getSession().getPeerCertificates()[0]);
            assertEquals(shown, server.engine().getSession().getLocalCertificates()[0]);
            here.finishAndReleaseAll();
            there.finishAndReleaseAll();
        }
    }

    private static void pass(final EmbeddedChannel from, final EmbeddedChannel to) {
        for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    @ParameterizedTest
    @CsvSource({"rsa, pkcs8-aes256", "ec, pkcs8-aes128", "rsa, pkcs1-des3"})
    void anEncryptedKeyIsRefusedWithTheRemedy(final String kind, final String form) {
        final Path key = FORMS.resolve(kind + "." + form + ".pem");
        assertEquals("ssl_key = '" + key + "' is encrypted, and no option takes its password; save it without one: openssl pkey",
            refusal(FORMS.resolve(kind + ".cert.pem"), key));
    }
}
