// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs other programs of this machine. */
public final class Programs {
    /** The deadline of a program that only looks something up, or changes it at once. */
    public static final Duration SHORT_DEADLINE = Duration.ofSeconds(30);
    public static final Duration NO_DEADLINE = Duration.ofMillis(Long.MAX_VALUE);
    /** A user's PATH often lacks the servers' own directory, which is the last one on RHEL. */
    private static final String SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin:/usr/libexec";

    public record Result(int status, String output, String errors) {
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
        final Result result = run(new ProcessBuilder(Stream.concat(Stream.of(program.get().toString()), Stream.of(arguments)).toList()),
            SHORT_DEADLINE);
        return result.status != 0 ? Optional.empty() : Optional.of(result.output.strip());
    }

    /** Runs the program without input. It is killed, and {@link IOException} is thrown, unless it has ended by the deadline. */
    public static Result run(final ProcessBuilder program, final Duration deadline) throws IOException {
        program.environment().remove("NOTIFY_SOCKET"); // systemd would take the end of a server's program for the end of the service
        final Process process = program.start();
        process.getOutputStream().close();
        final CompletableFuture<String> output = collect(process.getInputStream());
        final CompletableFuture<String> errors = collect(process.getErrorStream());
        if (!CompletableFuture.allOf(process.onExit(), output, errors).handle((_, _) -> true)
            .completeOnTimeout(false, deadline.toMillis(), TimeUnit.MILLISECONDS).join()) {
            process.toHandle().destroyForcibly();
            throw new IOException(program.command().getFirst() + " has not exited within " + deadline.toSeconds() + " seconds");
        }
        try {
            return new Result(process.exitValue(), output.join(), errors.join());
        } catch (final CompletionException unread) {
            throw new IOException("the output of " + program.command().getFirst() + " cannot be read", unread);
        }
    }

    /** Each pipe gets a thread of its own, because the program blocks when either is full. */
    private static CompletableFuture<String> collect(final InputStream pipe) {
        return CompletableFuture.supplyAsync(() -> {
            try (pipe) {
                return new String(pipe.readAllBytes(), StandardCharsets.UTF_8);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }, Thread.ofPlatform().daemon()::start);
    }
}
