// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.program;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * A protection that a server's program would turn off. The table {@code base/needs.def} in Carillon's library defines the fields.
 *
 * @param missing the symbols that the program lacks for this protection.
 */
public record Protection(String name, String necessity, String consequence, List<String> missing) {
    private static final String PROTECTIONS = "carillon_protections";
    private static final String SYMBOLS = "carillon_symbols";

    private record Symbol(List<String> names, List<String> protections) {
    }

    /** Compares what {@code library} needs with what {@code program} exports. */
    public static List<Protection> lackedBy(final ServerProgram program, final Path library) throws IOException {
        final ElfExports table = new ElfExports(library, Set.of(PROTECTIONS, SYMBOLS));
        final List<Symbol> symbols = rows(table, SYMBOLS, 2)
            .map(row -> new Symbol(List.of(row.get(0).split(" ")), List.of(row.get(1).split("[ |]+")))).toList();
        final ElfExports exports =
            new ElfExports(program.path(), symbols.stream().flatMap(symbol -> symbol.names.stream()).collect(Collectors.toSet()));
        final List<Symbol> missing = symbols.stream().filter(symbol -> symbol.names.stream().noneMatch(exports::has)).toList();
        return rows(table, PROTECTIONS, 4).filter(row -> row.get(1).equals(program.product()))
            .map(row -> new Protection(row.get(0).toLowerCase(Locale.ROOT), row.get(2), row.get(3),
                missing.stream().filter(symbol -> symbol.protections.contains(row.get(0))).map(symbol -> symbol.names.getFirst()).toList()))
            .filter(protection -> !protection.missing.isEmpty()).toList();
    }

    private static Stream<List<String>> rows(final ElfExports library, final String table, final int columns) throws IOException {
        final List<String> texts = library.texts(table);
        if (texts.size() % columns != 0) {
            throw new IOException("the library's table " + table + " is of another release of Carillon");
        }
        return texts.stream().gather(Gatherers.windowFixed(columns));
    }

    public boolean isOptional() {
        return necessity.equals("optional");
    }

    /** Whether the node starts without this protection if the option {@code carillon.NAME} is off. */
    public boolean canBeTurnedOff() {
        return necessity.equals("required unless turned off");
    }

    /** Whether a server with a binary log does without this protection. */
    public boolean isReplacedByBinaryLog() {
        return necessity.equals("required without log_bin");
    }
}
