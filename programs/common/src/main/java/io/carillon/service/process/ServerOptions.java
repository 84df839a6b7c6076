// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import io.carillon.wsrep.text.ConfigurationFile;
import io.carillon.wsrep.text.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a database server reads from its option files. The server's own {@code my_print_defaults} reads them, so that sections, includes
 * and quotes mean what they mean to the server.
 *
 * @param values by the option's name in lower case, with {@code _} for {@code -}, in the order of the files. An option that stands
 *     without a value has the value {@code ON}.
 */
public record ServerOptions(Map<String, List<String>> values) {
    /** Of a server whose files cannot be read. */
    public static final ServerOptions NONE = new ServerOptions(Map.of());
    private static final String PROGRAM = "my_print_defaults";
    private static final Pattern LINE = Pattern.compile("(?m)^--(?:loose[-_])?([\\w.-]+)(?:=(.*))?$");

    /** Reads {@code file}, or else the server's usual files. Throws {@link IOException} with the reason that the program gives. */
    public static ServerOptions read(final @Nullable Path file) throws IOException {
        if (file != null) {
            requireNotIgnored(file);
        }
        return readAsTold(file == null ? List.of() : List.of("--defaults-file=" + file));
    }

    /** Reads the files and sections that a server reads which is started with {@code choices}, such as {@code --defaults-extra-file}. */
    static ServerOptions readAsTold(final List<String> choices) throws IOException {
        // Only MariaDB's program knows which sections its server reads.
        return readSectionAsTold(choices,
            output(List.of(PROGRAM, "--no-defaults", "--help"), false).contains("--mysqld") ? "--mysqld" : "mysqld");
    }

    /** Reads one section of {@code file}, or else of the usual files. */
    public static ServerOptions readSection(final @Nullable Path file, final String section) throws IOException {
        return readSectionAsTold(file == null ? List.of() : List.of("--defaults-file=" + file), section);
    }

    static ServerOptions readSectionAsTold(final List<String> choices, final String section) throws IOException {
        return parse(output(Stream.of(List.of(PROGRAM), choices, List.of(section)).flatMap(List::stream).toList(), true));
    }

    /** The socket of a server that reads the usual files. A machine without a server's tools gets that of its platform. */
    public static Path usualSocket() {
        try {
            return read(null).socket();
        } catch (final IOException noServer) {
            return NONE.socket();
        }
    }

    /** The socket of a server with these options. */
    public Path socket() {
        return Path.of(text("datadir", "/var/lib/mysql")).resolve(text("socket", Platform.OF_MACHINE.socket()));
    }

    /** What a server takes that reads {@code later} after these options. */
    public ServerOptions followedBy(final ServerOptions later) {
        final Map<String, List<String>> all = new LinkedHashMap<>(values);
        later.values.forEach((name, more) -> all.merge(name, more, (one, two) -> Stream.concat(one.stream(), two.stream()).toList()));
        return new ServerOptions(all);
    }

    /** The program succeeds for such a file, and prints no option. */
    private static void requireNotIgnored(final Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory");
        }
        if (Files.isRegularFile(file) && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new IOException("the server ignores " + file + " while everybody may write to it: run chmod o-w on that file");
        }
    }

    /** Reads what {@code my_print_defaults} prints. */
    public static ServerOptions parse(final String printed) {
        final Map<String, List<String>> values = new LinkedHashMap<>();
        LINE.matcher(printed).results().forEach(line -> values.computeIfAbsent(ConfigurationFile.lower(line.group(1)),
            name -> new ArrayList<>()).add(Objects.requireNonNullElse(line.group(2), "ON")));
        return new ServerOptions(values);
    }

    private static String output(final List<String> command, final boolean mustSucceed) throws IOException {
        final Programs.Result result = Programs.run(new ProcessBuilder(command), Programs.SHORT_DEADLINE);
        if (result.status() != 0 && mustSucceed) {
            throw new IOException(result.errors().lines().findFirst().orElse(PROGRAM + " has exited with status " + result.status()));
        }
        return result.output();
    }

    public boolean has(final String name) {
        return values.containsKey(name);
    }

    /** The value that the server uses, which is the last one; {@code otherwise} if no file sets the option. */
    public String text(final String name, final String otherwise) {
        final List<String> all = values.get(name);
        return all == null ? otherwise : all.getLast();
    }
}
