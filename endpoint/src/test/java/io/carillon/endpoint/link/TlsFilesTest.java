// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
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
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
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
    private static final Path FORMS = Path.of("../group-comm/src/test/resources/tls");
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
        ((Logger) LoggerFactory.getLogger(WatchedFiles.class)).addAppender(appender);
    }

    @Test
    void aBadPairKeepsTheOldOneAndAGoodOneReplacesIt() throws Exception {
        final X509Bundle first = pair("first");
        final X509Bundle second = pair("second");
        final Path certificate = write("cert.pem", first.getCertificatePathPEM());
        final Path key = write("key.pem", first.getPrivateKeyPEM());
        collectWarnings();
        try (TlsFiles files = new TlsFiles(certificate, key, timer, LOOK_MS)) {
            final SslContext old = files.get();
            write("cert.pem", second.getCertificatePathPEM());
            assertEquals("New certificates are not taken, and the old ones stay in use: " + key
                + " is not the key of the first certificate in " + certificate, warnings.take());
            assertSame(old, files.get());
            write("key.pem", second.getPrivateKeyPEM());
            while (files.get() == old) {
                Thread.onSpinWait();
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
        assertEquals(none + ": there is no such file", refusal(none, key));
        assertEquals(half + " holds no whole certificate in PEM form ('-----BEGIN CERTIFICATE-----')", refusal(half, key));
        assertEquals(certificate + " holds no whole private key in PEM form ('-----BEGIN PRIVATE KEY-----')",
            refusal(certificate, certificate));
        assertEquals(directory + " cannot be read: Is a directory", refusal(directory, key));
    }

    private String refusal(final Path certificate, final Path key) {
        return assertThrows(IOException.class, () -> new TlsFiles(certificate, key, timer)).getMessage();
    }

    /** As Notepad saves it. */
    @Test
    void marksAndLineEndsOfEditorsDoNotMatter() throws Exception {
        final X509Bundle pair = pair("edited");
        final Path certificate = write("cert.pem", '\uFEFF' + "Subject: edited\r\n" + pair.getCertificatePathPEM().replace("\n", "\r\n"));
        final Path key = Files.write(directory.resolve("key.pem"), ('\uFEFF' + pair.getPrivateKeyPEM().replace("\n", "\r\n"))
            .getBytes(StandardCharsets.UTF_16LE));
        try (TlsFiles files = new TlsFiles(certificate, key, timer)) {
            assertNotNull(files.get().newHandler(ByteBufAllocator.DEFAULT));
        }
    }

    @ParameterizedTest
    @CsvSource({"rsa, pkcs8", "rsa, pkcs1", "ec, pkcs8", "ec, sec1", "ec, sec1-parameters"})
    void allFormsOfKeysAreRead(final String kind, final String form) throws IOException {
        final Path key = FORMS.resolve(kind + "." + form + ".pem");
        assertTrue(OwnCertificate.read(FORMS.resolve(kind + ".cert.pem"), key, null).toString().startsWith("'CN="));
    }

    /** The session needs to know what it has shown: clients verify it by their password. */
    @ParameterizedTest
    @CsvSource({"rsa, pkcs1, TLSv1.2", "rsa, pkcs1, TLSv1.3", "ec, sec1, TLSv1.2", "ec, sec1, TLSv1.3"})
    void clientsOfBothVersionsAreShownTheCertificate(final String kind, final String form, final String version) throws Exception {
        final Path certificate = FORMS.resolve(kind + ".cert.pem");
        final SslHandler client = SslContextBuilder.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null).sslProvider(SslProvider.JDK).protocols(version).build()
            .newHandler(ByteBufAllocator.DEFAULT);
        try (TlsFiles files = new TlsFiles(certificate, FORMS.resolve(kind + "." + form + ".pem"), timer)) {
            final SslHandler server = files.get().newHandler(ByteBufAllocator.DEFAULT);
            final EmbeddedChannel here = new EmbeddedChannel(server);
            final EmbeddedChannel there = new EmbeddedChannel(client);
            while (!client.handshakeFuture().isDone() || !server.handshakeFuture().isDone()) {
                pass(there, here);
                pass(here, there);
            }
            assertEquals(version, server.engine().getSession().getProtocol());
            assertEquals(PemReader.certificates(certificate).getFirst(), client.engine().getSession().getPeerCertificates()[0]);
            assertEquals(PemReader.certificates(certificate).getFirst(), server.engine().getSession().getLocalCertificates()[0]);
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
    @CsvSource({"rsa, pkcs8-aes256", "ec, pkcs8-aes128"})
    void anEncryptedKeyNeedsItsPassword(final String kind, final String form) throws IOException {
        final Path certificate = FORMS.resolve(kind + ".cert.pem");
        final Path key = FORMS.resolve(kind + "." + form + ".pem");
        assertTrue(OwnCertificate.read(certificate, key, write("password", "correct horse\r\n")).toString().startsWith("'CN="));
        final Path wrong = write("wrong", "wrong");
        assertEquals(key + " cannot be decrypted: " + wrong + " holds another password, or the file is damaged",
            assertThrows(IOException.class, () -> OwnCertificate.read(certificate, key, wrong)).getMessage());
        assertEquals(key + " is encrypted, and no file with its password is configured",
            assertThrows(IOException.class, () -> OwnCertificate.read(certificate, key, null)).getMessage());
    }
}
