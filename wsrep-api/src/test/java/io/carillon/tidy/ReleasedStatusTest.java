// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What monitoring reads stays: each line of the list is a status variable without its {@code wsrep_}, and its type. */
final class ReleasedStatusTest {
    private static final Path RELEASED = Path.of("src/test/resources/released/status-variables.txt");
    private static final Path OF_THE_PROVIDER = Path.of("../mysql-plugin-bridge/native/session/variables.c");
    private static final Pattern VARIABLE = Pattern.compile("\\{\"(\\w+)\", WSREP_VAR_(\\w+)}");
    private static final Map<String, String> TYPES = Map.of("STRING", "text", "INT64", "integer", "DOUBLE", "double");

    @Test
    void everyReleasedStatusVariableIsThere() throws IOException {
        final Map<String, String> types = new TreeMap<>();
        VARIABLE.matcher(Files.readString(OF_THE_PROVIDER)).results()
            .forEach(found -> types.put(found.group(1), TYPES.get(found.group(2))));
        assertTrue(types.size() > 40, "only " + types);
        // Those that only the engine has are integers where they are numbers.
        Arrays.stream(Metric.values())
            .forEach(metric -> types.putIfAbsent(metric.shownAs(), metric.kind() == Metric.Kind.TEXT ? "text" : "integer"));
        final List<String> missing = new ArrayList<>(Files.readAllLines(RELEASED));
        types.forEach((name, type) -> missing.remove(name + " " + type));
        assertEquals(List.of(), missing);
    }
}
