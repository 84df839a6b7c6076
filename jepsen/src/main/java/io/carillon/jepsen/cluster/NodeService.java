// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.environment.Machines;
import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.ShellCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A process beside a server, run as its unit would: as the server's user, and whatever becomes of the server. */
final class NodeService {
    private static final List<String> AS_SERVER_USER =
        ShellCommands.isRoot() ? List.of("setpriv", "--reuid=mysql", "--regid=mysql", "--clear-groups") : List.of();

    private final String name;
    private final List<String> command;
    private final Path log;
    private @Nullable Process process;

    /** Runs {@code program role arguments}; its log stands beside that of the server with {@code directory}. */
    NodeService(final Machines machines, final Place place, final Path directory, final Path program, final String role,
        final List<String> arguments) {
        this(machines, place, directory, List.of(), program, role, arguments);
    }

    /** The same with {@code privileges}, which are options of {@code setpriv}. */
    NodeService(final Machines machines, final Place place, final Path directory, final List<String> privileges, final Path program,
        final String role, final List<String> arguments) {
        name = "the " + role + " of " + place.name();
        command = machines.command(place,
            Stream.of(AS_SERVER_USER, privileges, List.of(program.toString(), role), arguments).flatMap(List::stream).toList());
        log = ServerSettings.log(directory).resolveSibling(place.name() + "." + role);
    }

    /** Does not wait. */
    void start() {
        try {
            process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isRunning() {
        return running().isPresent();
    }

    private Optional<Process> running() {
        return Optional.ofNullable(process).filter(Process::isAlive);
    }

    /** Does not wait, so that several die at once. */
    void kill() {
        running().ifPresent(Process::destroyForcibly);
    }

    void awaitEnd() {
        running().ifPresent(ending -> ending.onExit().join());
    }

    void signal(final String signal) {
        running().ifPresent(running -> ShellCommands.signal(running.toHandle(), signal));
    }

    void requireRunning() {
        if (!isRunning()) {
            throw new IllegalStateException(complaint("ended"));
        }
    }

    String complaint(final String what) {
        return name + " " + what + "; the end of its log:\n" + ShellCommands.run("tail", "-n", "15", log.toString());
    }

    List<String> crashes() {
        return CrashLines.of(name, log);
    }
}
