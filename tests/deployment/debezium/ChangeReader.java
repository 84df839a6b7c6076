// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** Runs Debezium's embedded engine with the settings in the first file, and writes each change as a line of JSON to the second file. */
public final class ChangeReader {
    private ChangeReader() {
    }

    public static void main(final String[] arguments) throws IOException {
        final Properties settings = new Properties();
        try (Reader in = Files.newBufferedReader(Path.of(arguments[0]))) {
            settings.load(in);
        }
        try (PrintStream changes = new PrintStream(Files.newOutputStream(Path.of(arguments[1])), true, StandardCharsets.UTF_8)) {
            final DebeziumEngine<ChangeEvent<String, String>> engine = DebeziumEngine.create(Json.class).using(settings)
                .notifying(change -> changes.println(change.value())).build();
            engine.run();
        }
        System.exit(1); // the engine ends only after an error, and leaves threads behind
    }
}
