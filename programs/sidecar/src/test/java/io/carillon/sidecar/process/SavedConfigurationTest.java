// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.sidecar.cli.ServiceCommands;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One configuration, saved and typed in every ordinary way: the same result, or a message with file, line and cause. */
final class SavedConfigurationTest {
    private static final String SIDECAR = """
        # The sidecar
        socket = /run/carillon/server.sock
        dir = /var/lib/carillon/state
        gcs.fc_limit = 100
        evs.suspect_timeout = PT10S
        """;
    private static final SidecarConfig RIGHT = new SidecarConfig(Path.of("/run/carillon/server.sock"), Path.of("/var/lib/carillon/state"),
        "gcs.fc_limit=100;evs.suspect_timeout=PT10S;");
    private static final String ARBITRATOR = """
        address = gcomm://10.0.0.1,10.0.0.2
        group = my_cluster
        name = third
        options = pc.weight=2; socket.ssl_cert=/a\\;b.pem
        """;

    @TempDir
    Path directory;

    private Path saved(final String text, final Charset charset) throws IOException {
        return Files.write(directory.resolve("file.conf"), text.getBytes(charset));
    }

    private SidecarConfig sidecar(final String text) throws IOException {
        return SidecarConfig.read(saved(text, StandardCharsets.UTF_8));
    }

    private ArbitratorConfig arbitrator(final String text) throws IOException {
        return ArbitratorConfig.of(saved(text, StandardCharsets.UTF_8), Map.of());
    }

    /** What is replaced, by a regular expression, and by what. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
        "` = ` | `=`", "` = ` | `: `", "` = ` | ` `", "` = ` | `\t=\u00A0`",
        "`\\n` | `\\r\\n`", "`\\n` | `\\r`", "`\\n` | `\\n\\n`", "`\\n` | `  \\n   `",
        "`(?m)^([^#].*)$` | `$1    # as agreed`", "`(?m)^([^#].*)$` | `$1 ; as agreed`", "`(?m)^([^#].*)$` | `$1;`",
        "`(?m)^([^#].*)$` | `$1 // as agreed`",
        "`# ` | `; `", "`# ` | `// `", "`# ` | `-- `", "`# ` | `! `", "`^` | `[mariadb]\\n`", "`^` | `\uFEFF`",
        "`= (.*)` | `= \"$1\"`", "`= (.*)` | `= '$1' # as agreed`", "`= (.*)` | `= \u201C$1\u201D`",
        "`socket` | `Socket`", "`dir ` | `--DIR `", "`= /run` | `= unix:/run`", "`fc_limit` | `FC-Limit`"})
    void theSidecarReadsTheSame(final String what, final String by) throws IOException {
        final String typed = SIDECAR.replaceAll(what, by.replace("\\n", "\n").replace("\\r", "\r"));
        assertTrue(!typed.equals(SIDECAR), "nothing is replaced");
        assertEquals(RIGHT, sidecar(typed), typed);
    }

    @Test
    void theEncodingDoesNotMatter() throws IOException {
        for (final Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertEquals(RIGHT, SidecarConfig.read(saved("\uFEFF" + SIDECAR, charset)), charset.name());
        }
        assertEquals(RIGHT, SidecarConfig.read(saved("# für Köln\n" + SIDECAR.replace("100", "100 # ä"), StandardCharsets.ISO_8859_1)));
    }

    @Test
    void aValueThatIsNoTextIsNamedWithItsLine() throws IOException {
        for (final Charset charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE)) {
            final Path file = saved("# für Köln\ndir = /état\n", charset);
            assertEquals(file + ", line 2: it has bytes that are no text; save the file as UTF-8",
                assertThrows(IllegalArgumentException.class, () -> SidecarConfig.read(file)).getMessage());
        }
    }

    /** A line, and a part of what is said. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
        "gcs.fc_limt = 200 | did you mean 'gcs.fc_limit'?",
        "gcache.size = 2GB | '2GB' failed: expected a whole number",
        "wsrep_provider_options = gcs.fc_limit=100;gcache.size=2G | a line of its own",
        "dir = /a# the state | may be a comment",
        "dir = /a ; socket = /b | needs a line of its own",
        "dir = $HOME/state | no shell reads this file",
        "dir = ~/state | no shell reads this file",
        "dir = \"/a | has no end",
        "dir = \"/a\" b | behind the closing quote",
        "= /a | has no name"})
    void aMistakeIsNamedWithItsLine(final String line, final String said) throws IOException {
        final String message = assertThrows(IllegalArgumentException.class, () -> sidecar("\n# x\n" + line + "\n")).getMessage();
        assertTrue(message.startsWith(directory.resolve("file.conf") + ", line 3: ") && message.contains(said), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a#b;c", "/a b", "'/a # b'", "\"/a ; b\"", "/a \\# b", "'$a'"})
    void aValueMayHoldWhatBeginsAComment(final String typed) throws IOException {
        final String value = typed.replaceAll("^['\"]|['\"]$", "").replace("\\", "");
        assertEquals(Path.of(value), sidecar("dir = " + typed + " # comment\n").directory());
    }

    @Test
    void aFileWithoutTheNeedfulSaysWhatIsMissing() throws IOException {
        final SidecarArguments empty = new SidecarArguments(null, null, null, saved("", StandardCharsets.UTF_8), null);
        final String message = assertThrows(IllegalArgumentException.class, empty::settings).getMessage();
        assertTrue(message.contains("file.conf has no line 'socket = PATH'"), message);
    }

    @ParameterizedTest
    @CsvSource({"--address, --options", "ADDRESS, Options", "wsrep_cluster_address, wsrep_provider_options",
        "wsrep-cluster-address, GALERA_OPTIONS"})
    void theArbitratorsFileMayHaveOtherNames(final String address, final String options) throws IOException {
        final ArbitratorConfig right = arbitrator(ARBITRATOR);
        assertEquals("pc.weight=2; socket.ssl_cert=/a\\;b.pem", right.options());
        assertEquals(right, arbitrator(ARBITRATOR.replace("address", address).replace("options", options)));
        assertEquals(right, arbitrator(ARBITRATOR.replaceAll("(?m)$", "  # as agreed").replace("gcomm://", "")));
    }

    @Test
    void debiansFileOfGarbdIsTaken() throws IOException {
        final ArbitratorConfig config = arbitrator("""
            # This config file is to be sourced by garb service script.
            GALERA_NODES="10.0.0.1:4567 10.0.0.2:4567"
            GALERA_GROUP="my_cluster"
            GALERA_OPTIONS="pc.weight=2; gmcast.segment=1"
            LOG_FILE="%s/garbd.log"
            """.formatted(directory));
        assertEquals(new ArbitratorConfig("garb", "gcomm://10.0.0.1:4567 10.0.0.2:4567", "my_cluster", "pc.weight=2; gmcast.segment=1", "",
            "", null, directory.resolve("garbd.log"), null), config);
    }

    /** garbd's log is a file of messages, this program's a directory. */
    @Test
    void aLogIsADirectoryUnlessItIsAFile() throws IOException {
        final Path there = Files.createDirectory(directory.resolve("there.log"));
        final Path file = Files.createFile(directory.resolve("messages"));
        for (final String log : List.of(there.toString(), directory + "/new", directory + "/new.log/")) {
            assertEquals(Path.of(log), arbitrator(ARBITRATOR + "log = " + log).log());
        }
        for (final String log : List.of(file.toString(), directory + "/new.log")) {
            final ArbitratorConfig config = arbitrator(ARBITRATOR + "log = " + log);
            assertEquals(Path.of(log), config.messages());
            assertEquals(null, config.log());
        }
    }

    @Test
    void messagesAreAddedToTheirFile() throws IOException {
        final Path file = Files.writeString(directory.resolve("garbd.log"), "before\n");
        assertEquals(1,
            ServiceCommands.run(new String[] {"arbitrator", "--address", "gcomm://", "--group", "g", "--log", file.toString()}));
        final List<String> lines = Files.readAllLines(file);
        assertEquals("before", lines.getFirst());
        assertTrue(lines.getLast().contains("names no node"), lines.toString());
    }
}
