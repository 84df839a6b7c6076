// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.program;

import io.carillon.service.process.ServerOptions;
import io.carillon.wsrep.text.ConfigurationFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How the server's program has read its option files. All names are in lower case, with {@code _} for {@code -}.
 *
 * @param names all options that the program has.
 * @param values what the options come to, defaults included. Lists such as replication filters have no value here.
 * @param unknown the options that the program rejects as unknown. It accepts those with the prefix {@code loose}.
 * @param errors the program's other reasons not to start.
 */
public record OptionReading(Set<String> names, Map<String, String> values, List<String> unknown, List<String> errors) {
    /** The reading of a program that could not be asked. */
    public static final OptionReading NONE = new OptionReading(Set.of(), Map.of(), List.of(), List.of());

    private static final Pattern NAME = Pattern.compile("(?m)^  (?:-., )?--([\\w-]+)");
    private static final Pattern VALUE = Pattern.compile("(?m)^([a-z][\\w-]*) +(.*)$");
    private static final Pattern ERROR = Pattern.compile("\\[ERROR\\] (?:\\[\\S+\\] )*(?:\\S*(?:/\\S+|mariadbd|mysqld): )?(.*)");
    /** The option's value is left out, because it may be a password. */
    private static final Pattern UNKNOWN = Pattern.compile("unknown (?:variable|option) '-*([^=']+)");
    private static final Pattern PREFIXED = Pattern.compile("(skip|disable|enable)_(.+)");

    static OptionReading parse(final String help, final String complaints) throws IOException {
        final Map<String, String> values = new HashMap<>();
        final int table = help.indexOf("\nVariables (--variable-name=value)");
        VALUE.matcher(table < 0 ? "" : help.substring(table)).results()
            .forEach(row -> values.put(ConfigurationFile.lower(row.group(1)), row.group(2).replace("(No default value)", "").strip()));
        final List<String> unknown =
            UNKNOWN.matcher(complaints.replaceAll("(?m)^.*\\[Warning\\].*$", "")).results().map(OptionReading::name).distinct().toList();
        // A server also starts without its file of messages.
        final List<String> errors = ERROR.matcher(complaints).results().map(error -> error.group(1))
            .filter(error -> !UNKNOWN.matcher(error).find() && !error.equals("Aborting") && !error.contains("error-message file"))
            .map(error -> error.replaceFirst("(ambiguous option '[^=']+)=.*'", "$1'")).distinct().toList();
        if (values.isEmpty() && unknown.isEmpty() && errors.isEmpty()) {
            throw new IOException("the program has not printed its options");
        }
        return new OptionReading(NAME.matcher(help).results().map(OptionReading::name).collect(Collectors.toSet()), values, unknown,
            errors);
    }

    private static String name(final MatchResult match) {
        return ConfigurationFile.lower(match.group(1));
    }

    /** The same options under their full names: without abbreviations, and with a value in place of a prefix such as {@code skip}. */
    public ServerOptions spellOut(final ServerOptions written) {
        final Map<String, List<String>> spelt = new LinkedHashMap<>();
        written.values().forEach((name, lines) -> {
            final Matcher prefixed = PREFIXED.matcher(name);
            final Optional<String> switched = fullName(name).isEmpty() && prefixed.matches() ? fullName(prefixed.group(2))
                : Optional.empty();
            spelt.computeIfAbsent(switched.or(() -> fullName(name)).orElse(name), full -> new ArrayList<>())
                .addAll(switched.isEmpty() ? lines : List.of(name.startsWith("enable") ? "ON" : "OFF"));
        });
        return new ServerOptions(spelt);
    }

    private Optional<String> fullName(final String name) {
        final List<String> matches = names.contains(name) ? List.of(name) : names.stream().filter(full -> full.startsWith(name)).toList();
        return matches.size() == 1 && !unknown.contains(name) ? Optional.of(matches.getFirst()) : Optional.empty();
    }
}
