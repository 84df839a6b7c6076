// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.service.process.ListenAddress;
import io.carillon.service.process.ServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an endpoint makes of its file and its command line. */
final class EndpointSettingsTest {
    private static final Path PACKAGED = Path.of("../../packaging/common/etc/carillon/endpoint.conf");
    private static final Path PAGE = Path.of("../../docs/endpoint-reference.md");

    @TempDir
    private Path directory;

    private Path file(final String text, final Charset charset) throws IOException {
        return Files.write(directory.resolve("endpoint.conf"), text.getBytes(charset));
    }

    private EndpointSettings read(final String text) throws IOException {
        return EndpointSettings.of(file(text, StandardCharsets.UTF_8), Map.of());
    }

    @Test
    void withoutAnyLineItWorksBesideAPackagedServer() throws IOException {
        final EndpointSettings settings = read("");
        assertEquals(new ListenAddress("", 3307), settings.listen());
        assertEquals(new ListenAddress("", 3308), settings.listenReads());
        assertEquals(new ListenAddress("", 4569), settings.peers());
        assertEquals(ServerOptions.usualSocket(), settings.server());
        assertTrue(settings.oneWriter() && settings.replays());
        assertEquals(10_000, settings.holdMs());
        assertEquals(0, settings.drainTimeoutMs());
        assertNull(settings.state());
        assertNull(settings.metrics());
        assertNull(settings.clientTls());
        assertNull(settings.peerTls());
    }

    @Test
    void tlsIsOfferedUnlessItIsTurnedOff() throws IOException {
        assertTrue(read("").offersTls());
        assertFalse(read("ssl = off").offersTls());
        final String refusal = assertThrows(IllegalArgumentException.class, () -> read("ssl = off\nssl_cert = a\nssl_key = b"))
            .getMessage();
        assertTrue(refusal.contains("ssl_cert is set"), refusal);
    }

    @Test
    void thePackagedFileHasAnExampleOfEachOption() throws IOException {
        final String packaged = Files.readString(PACKAGED);
        for (final EndpointOption option : EndpointOption.values()) {
            assertTrue(Pattern.compile("(?m)^#?" + option.shownAs() + " = ").matcher(packaged).find(), option.shownAs());
        }
        assertEquals(5000, EndpointSettings.of(PACKAGED, Map.of()).drainTimeoutMs());
        final EndpointSettings examples = read(packaged.replaceAll("(?m)^#(?!trust)(?=[a-z_]+ = )", ""));
        assertEquals(Path.of("/etc/mysql/tls/ca.pem"), ((EndpointSettings.PeerFiles) examples.peerTls()).authority());
        assertEquals(new ListenAddress("127.0.0.1", 9307), examples.metrics());
        assertTrue(examples.proxyNetworks().contains(InetAddress.getByName("10.0.1.7")));
    }

    @Test
    void thePageHasARowForEachOption() throws IOException {
        final String page = Files.readString(PAGE);
        final List<String> missing = Arrays.stream(EndpointOption.values())
            .map(option -> "| `" + option.shownAs() + "` | " + (option.standard().isEmpty() ? "" : "`" + option.standard() + "` ")
                + "| " + option.help().replace("|", "\\|") + " |")
            .filter(row -> !page.contains(row + "\n")).toList();
        assertEquals(List.of(), missing);
    }

    @Test
    void theCommandLineHasPrecedence() throws IOException {
        final Path file = file("listen = 127.0.0.1:1\nhold = 3s\n", StandardCharsets.UTF_8);
        final EndpointSettings settings = EndpointSettings.of(file, Map.of(EndpointOption.LISTEN, "[::1]:2"));
        assertEquals(new ListenAddress("::1", 2), settings.listen());
        assertEquals(3000, settings.holdMs());
    }

    @Test
    void theEncodingDoesNotMatter() throws IOException {
        for (final Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertEquals(7000, EndpointSettings.of(file("\uFEFFhold = 7s\r\n", charset), Map.of()).holdMs(), charset.name());
        }
    }

    /** A value, and what it becomes. */
    @ParameterizedTest
    @CsvSource({"3307, '', 3307", ":3307, '', 3307", "*:3307, '', 3307", "0.0.0.0:3307, 0.0.0.0, 3307", "db.example:1, db.example, 1",
        "[fe80::1%eth0]:9, fe80::1%eth0, 9"})
    void addressesHaveTheirUsualForms(final String text, final String host, final int port) throws IOException {
        assertEquals(new ListenAddress(host, port), read("listen = " + text).listen());
    }

    @ParameterizedTest
    @CsvSource({"off", "no", "OFF"})
    void anAddressCanBeOff(final String text) throws IOException {
        assertNull(read("peers = " + text).peers());
        assertNotNull(read("listen = " + text).listenReads());
    }

    /** A line, and a part of what is said. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "lisen = :1 | there is no option 'lisen'; did you mean 'listen'?",
        "conections-max = 1 | did you mean 'connections_max'?",
        "listen = localhost | listen = localhost: expected HOST:PORT",
        "listen = :65536 | expected HOST:PORT",
        "listen = ::1:3307 | [IPV6]:PORT",
        "writers = two | expected one or all",
        "hold = 10x | expected a duration such as",
        "connections_max = 0 | expected a number from 1 to 1000000",
        "connections_max = many | expected a whole number",
        "replay = maybe | expected yes or no",
        "advertise = :4569 | other nodes need a host and a port",
        "proxy_networks = 10.0.0.0/33 | '10.0.0.0/33' is neither",
        "ssl_cert = /a.pem | go together: ssl_cert, ssl_key",
        "peer_ca = /a.pem | go together: peer_cert, peer_key, peer_ca"})
    void aMistakeIsNamedWithItsLine(final String line, final String said) {
        final String message = assertThrows(IllegalArgumentException.class, () -> read("\n" + line + "\n")).getMessage();
        assertTrue(message.startsWith(directory.resolve("endpoint.conf") + ", line 2: ") && message.contains(said), message);
    }

    @Test
    void aMistakeOfTheCommandLineIsNamedWithItsOption() {
        final Path none = directory.resolve("none.conf");
        assertEquals("the configuration file " + none + " does not exist",
            assertThrows(IllegalArgumentException.class, () -> EndpointSettings.of(none, Map.of())).getMessage());
        final String message = assertThrows(IllegalArgumentException.class,
            () -> EndpointSettings.of(file("", StandardCharsets.UTF_8), Map.of(EndpointOption.LISTEN_READS, "x"))).getMessage();
        assertTrue(message.startsWith("--listen-reads = x: expected"), message);
    }

    @Test
    void withoutAnyAddressForClientsItDoesNotStart() {
        final String message = assertThrows(IllegalArgumentException.class, () -> read("listen = off\nlisten_reads = off\n")).getMessage();
        assertTrue(message.contains("line 1: listen = off: clients need an address"), message);
    }

    @Test
    void theNodesOwnCertificateIsFound() throws IOException {
        final Path sidecar = Files.writeString(directory.resolve("carillon.conf"),
            "socket = /s\nsocket.ssl_cert = /etc/a.pem\nsocket.ssl_key = /etc/a.key\nsocket.ssl_ca = /etc/ca.pem\n");
        assertEquals(new EndpointSettings.PeerFiles(Path.of("/etc/a.pem"), Path.of("/etc/a.key"), Path.of("/etc/ca.pem"), null),
            new NodeCertificates(sidecar, () -> ServerOptions.NONE).find());
        final ServerOptions server = ServerOptions.parse("--port=1\n--loose-wsrep-provider-options=gcs.fc_limit=1\n"
            + "--wsrep_provider_options=gcs.fc_limit=9; socket.ssl_cert=/b.pem; socket.ssl_key=/b.key\n");
        assertEquals(new EndpointSettings.PeerFiles(Path.of("/b.pem"), Path.of("/b.key"), null, null),
            new NodeCertificates(directory.resolve("none"), () -> server).find());
        assertNull(new NodeCertificates(directory.resolve("none"), () -> ServerOptions.NONE).find());
        assertNull(new NodeCertificates(directory.resolve("none"), () -> {
            throw new IOException("no such command");
        }).find());
    }
}
