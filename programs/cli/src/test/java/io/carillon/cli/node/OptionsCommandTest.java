// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class OptionsCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private final StringWriter err = new StringWriter();

    private int run(final String... arguments) {
        return new CommandLine(new OptionsCommand(new PrintStream(out, true, StandardCharsets.UTF_8))).setErr(new PrintWriter(err, true))
            .execute(arguments);
    }

    @Test
    void explainsWhatIsAskedFor() {
        assertEquals(0, run("key_format"));
        assertEquals("""
            repl.key_format = FLAT8            (format; at run time) no effect
                all four are taken. Keys are compared by 64 bits of hash as with FLAT8, the same on all members
            """, out.toString(StandardCharsets.UTF_8));
        assertEquals(0, run("Key_Format"));
    }

    @Test
    void aMisspeltNameIsAnsweredWithTheNearest() {
        assertEquals(1, run("no such option"));
        assertEquals("carillon: no option has 'no such option' in its name; 'carillon options' shows all\n", err.toString());
        err.getBuffer().setLength(0);
        assertEquals(1, run("gcs.fc_limt"));
        assertTrue(err.toString().startsWith("carillon: no option has 'gcs.fc_limt' in its name; did you mean gcs.fc_limit"),
            err.toString());
        err.getBuffer().setLength(0);
        assertEquals(1, run("suspekt_timeout"));
        assertTrue(err.toString().contains("did you mean evs.suspect_timeout"), err.toString());
    }
}
