// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.program;

import io.carillon.service.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The program that the node's next start would run.
 *
 * @param version what it prints for {@code --version}, from the number on.
 */
public record ServerProgram(Path path, String version) {
    private static final Pattern VERSION = Pattern.compile("\\bVer (\\d+\\.\\d+\\.\\d+.* for .*)");

    /** Throws {@link IOException} if {@code path} does not run on this machine, or is no database server. */
    public static ServerProgram at(final Path path) throws IOException {
        final Programs.Result result = run(path, List.of("--no-defaults"), "--version");
        final Matcher version = VERSION.matcher(result.output());
        if (!version.find()) {
            throw new IOException(path + " does not print a server's version"
                + result.errors().lines().findFirst().map(line -> ": " + line).orElse(""));
        }
        return new ServerProgram(path.toAbsolutePath(), version.group(1));
    }

    /**
     * Looks below the configured {@code basedir}, below that of the running server, and on the PATH; either directory may be empty.
     * The doctor runs as root, so it runs only a program of root on the word of a running server.
     */
    public static ServerProgram find(final boolean isMySql, final String configuredBase, final String runningBase) throws IOException {
        final String name = isMySql ? "mysqld" : "mariadbd";
        final List<Path> candidates = new ArrayList<>(below(configuredBase, name));
        for (final Path path : below(runningBase, name)) {
            final Path real = path.toRealPath();
            if (real.endsWith(name) && Files.getOwner(real).getName().equals("root")) {
                candidates.add(real);
            }
        }
        Programs.find(name).ifPresent(candidates::add);
        for (final Path path : candidates) {
            final ServerProgram program = at(path);
            if (program.isMySql() == isMySql) { // MariaDB installs a mysqld, too
                return program;
            }
        }
        throw new IOException((isMySql ? "MySQL's " : "MariaDB's ") + name + " was not found");
    }

    private static List<Path> below(final String base, final String name) {
        return base.isEmpty() ? List.of()
            : Stream.of("sbin", "bin", "libexec").map(directory -> Path.of(base, directory, name)).filter(Files::isExecutable).toList();
    }

    public boolean isMySql() {
        return !version.contains("MariaDB");
    }

    public String product() {
        return isMySql() ? "MySQL" : "MariaDB";
    }

    /**
     * Lets the program read {@code file}, or else its usual files. Even for its help a server writes to its data directory, so it gets an
     * empty one, and neither an error log nor a provider.
     */
    public OptionReading readOptions(final @Nullable Path file) throws IOException {
        final Path scratch = Files.createTempDirectory("carillon-doctor");
        try {
            final List<String> options = new ArrayList<>(file == null ? List.of() : List.of("--defaults-file=" + file.toAbsolutePath()));
            options.addAll(List.of("--datadir=" + scratch, "--skip-log-error"));
            if (!isMySql()) {
                options.addAll(List.of("--loose-wsrep-provider=none", "--loose-aria-log-dir-path=" + scratch));
            }
            final Programs.Result help = run(path, options, "--help", "--verbose");
            // MySQL's help overlooks unknown options.
            final Programs.Result verdict = isMySql() ? run(path, options, "--validate-config") : help;
            return OptionReading.parse(help.output(), verdict.status() == 0 ? "" : verdict.errors());
        } finally {
            try (Stream<Path> files = Files.walk(scratch)) {
                for (final Path left : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(left);
                }
            }
        }
    }

    private static Programs.Result run(final Path path, final List<String> options, final String... mode) throws IOException {
        final Stream<List<String>> words = Stream.of(List.of(path.toAbsolutePath().toString()), options, List.of(mode));
        return Programs.run(new ProcessBuilder(words.flatMap(List::stream).toList()), Programs.SHORT_DEADLINE);
    }
}
