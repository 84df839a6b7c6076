// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.recipe;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Settings for a server's option file, by section. Values are quoted where necessary, so that they stay text. */
public final class OptionFile {
    private final Map<String, Map<String, String>> sections = new LinkedHashMap<>();

    public void set(final String section, final String name, final Object value) {
        sections.computeIfAbsent(section, absent -> new LinkedHashMap<>()).put(name, value.toString());
    }

    void unset(final String section, final String name) {
        sections.getOrDefault(section, new HashMap<>()).remove(name);
    }

    public Map<String, String> section(final String section) {
        return Collections.unmodifiableMap(sections.getOrDefault(section, Map.of()));
    }

    public String text() {
        final List<String> parts = new ArrayList<>();
        sections.forEach((section, settings) -> {
            final String line = "%-" + settings.keySet().stream().mapToInt(String::length).max().orElseThrow() + "s = %s\n";
            parts.add(settings.entrySet().stream().map(setting -> line.formatted(setting.getKey(), quoted(setting.getValue())))
                .collect(Collectors.joining("", "[" + section + "]\n", "")));
        });
        return String.join("\n", parts);
    }

    private static String quoted(final String value) {
        return value.matches("[\\w./:,-]+") ? value
            : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("[\r\n]", " ") + '"';
    }
}
