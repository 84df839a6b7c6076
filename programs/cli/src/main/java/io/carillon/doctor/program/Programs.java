// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.program;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs other programs of this machine. */
public final class Programs {
    private static final long PATIENCE_S = 30;
    /** A user's PATH often lacks the servers' own directory, which is the last one on RHEL. */
    private static final String SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin:/usr/libexec";

    record Result(int status, String output, String errors) {
    }

    private Programs() {
    }

    public static Optional<Path> find(final String name) {
        return Stream.of((System.getenv().getOrDefault("PATH", "") + ":" + SYSTEM_PATH).split(":")).filter(one -> !one.isEmpty())
            .map(directory -> Path.of(directory, name)).filter(Files::isExecutable).findFirst();
    }

    /** What the program prints; empty if it is missing, or fails. */
    public static Optional<String> output(final String name, final String... arguments) throws IOException {
        final Optional<Path> program = find(name);
        if (program.isEmpty()) {
            return Optional.empty();
        }
        final Result result = run(program.get(), List.of(arguments));
        return result.status != 0 ? Optional.empty() : Optional.of(result.output.strip());
    }

    static Result run(final Path program, final List<String> arguments) throws IOException {
        final ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(program.toString()), arguments.stream()).toList());
        builder.environment().remove("NOTIFY_SOCKET"); // systemd would take the end of a server's program for the end of the service
        final Process process = builder.start();
        process.getOutputStream().close();
        final CompletableFuture<String> output = collect(process.inputReader(StandardCharsets.UTF_8));
        final CompletableFuture<String> errors = collect(process.errorReader(StandardCharsets.UTF_8));
        if (process.onExit().completeOnTimeout(process, PATIENCE_S, TimeUnit.SECONDS).join().isAlive()) {
            process.destroyForcibly();
            throw new IOException(program + " has not exited within " + PATIENCE_S + " seconds");
        }
        return new Result(process.exitValue(), output.join(), errors.join());
    }

    /** Each pipe gets a thread of its own, because the program blocks when either is full. */
    private static CompletableFuture<String> collect(final BufferedReader pipe) {
        return CompletableFuture.supplyAsync(() -> pipe.lines().collect(Collectors.joining("\n")), Thread.ofPlatform().daemon()::start);
    }
}
