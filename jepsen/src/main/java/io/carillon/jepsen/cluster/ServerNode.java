// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.ShellCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One server with its data directory, and its sidecar if the provider has one. */
abstract class ServerNode {
    final Place place;
    final Path directory;
    private final Machines machines;
    private final Path errors;
    private final Path output;
    private @Nullable Process server;
    private @Nullable Runnable installation;

    /** A server whose data are under {@code root}; its logs stand beside them, where no fault of its disk takes them away. */
    ServerNode(final Machines machines, final Place place, final Path root) {
        this.machines = machines;
        this.place = place;
        directory = root.resolve(place.name());
        errors = ServerSettings.log(directory);
        output = errors.resolveSibling(place.name() + ".out");
    }

    /** What starts it by the file {@code my.cnf} in its directory; {@code hasRun} with the data that it has now. */
    abstract List<String> command(boolean hasRun);

    /** Gives it the data directory of a new server, and its settings. */
    void install(final Path template, final String settings) {
        installation = () -> install(template, settings);
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("my.cnf"), settings);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        ShellCommands.run("cp", "-a", template.toString(), directory.resolve("data").toString());
        ShellCommands.run("chown", ServerSettings.USER + ":", directory.toString());
        ShellCommands.run("sync", "--file-system", directory.toString()); // who installs a server does not lose its power meanwhile
    }

    /** Removes all that it has, and installs it as before. */
    void reinstall() {
        wipe();
        Objects.requireNonNull(installation).run();
    }

    /** Removes all that it has. */
    void wipe() {
        server = null;
        ShellCommands.run("find", directory.toString(), "-mindepth", "1", "-delete");
    }

    /** Starts the server; returns before it has recovered. */
    void start(final String... options) {
        final List<String> command = new ArrayList<>(command(server != null));
        command.addAll(List.of(options));
        try {
            server = new ProcessBuilder(machines.command(place, command)).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile())).start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isRunning() {
        return server != null && server.isAlive();
    }

    /** The processes of a part that run. */
    List<ProcessHandle> processes(final Part part) {
        if (server == null || !server.isAlive()) {
            return List.of();
        }
        return Stream.concat(Stream.of(server.toHandle()), server.toHandle().descendants())
            .filter(process -> part == Part.NODE || isSidecar(process) == (part == Part.SIDECAR)).toList();
    }

    /** Whatever else the server has started is a part of it, such as the script of a snapshot. */
    private static boolean isSidecar(final ProcessHandle process) {
        return process.info().command().orElse("").endsWith("/java");
    }

    /** What its logs say that it never should. */
    List<String> crashes() {
        return Stream.of(errors, output).flatMap(log -> CrashLines.of(place.name(), log).stream()).toList();
    }

    long countInLog(final String phrase) {
        try (Stream<String> lines = Files.lines(errors, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(phrase)).count();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What its log says, for people. */
    String logTail() {
        final boolean serverRan = Files.exists(errors);
        return ShellCommands.run("tail", "-n", "15", (serverRan ? errors : output).toString());
    }
}
