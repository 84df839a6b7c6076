// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.DataSettings;
import io.carillon.backup.base.FileTrees;
import io.carillon.backup.base.ServerUser;
import io.carillon.service.cli.Terminal;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The process of a restore's server, with a private directory for its sockets. The server dies with the thread that has started it. */
final class LoneServer implements Closeable {
    private static final String RUNTIME_PREFIX = "carillon-restore-";
    /** The path of a Unix socket has at most 107 bytes. */
    private static final int TEMPORARY_LENGTH_MAX = 48;
    private static final int LOG_BYTES_READ = 64 << 10;

    private final ServerLaunch launch;
    private final Path data;
    private final Path runtime;
    private final Path socket;
    private volatile @Nullable Process process;
    private long logStart;

    LoneServer(final ServerLaunch launch, final Path data) throws IOException {
        this.launch = launch;
        this.data = data;
        runtime = Files.createTempDirectory(temporaryDirectory(launch), RUNTIME_PREFIX);
        socket = launch.socket(data, runtime);
    }

    /** Root's TMPDIR may be closed to the server's user. */
    private static Path temporaryDirectory(final ServerLaunch launch) {
        return Stream.of(launch.programs().user().isOwn() ? System.getenv().getOrDefault("TMPDIR", "") : "",
                launch.machine().options().text("tmpdir", ""))
            .filter(name -> name.matches("/[\\w/.-]*") && name.length() <= TEMPORARY_LENGTH_MAX).map(Path::of).filter(Files::isWritable)
            .findFirst().orElse(Path.of("/tmp"));
    }

    /** Kills what an earlier run has started from the directory {@code runtime}, such as a recovery that its server had begun. */
    static void removeOrphan(final String runtime) throws IOException {
        if (!runtime.matches("/.*/" + RUNTIME_PREFIX + "\\d+")) {
            return;
        }
        final String sign = " " + MachineSettings.DEFAULTS_FILE + Path.of(runtime, ServerLaunch.OPTION_FILE) + " ";
        final Predicate<ProcessHandle> isOrphan = each -> each.info().commandLine().orElse("").contains(sign);
        for (final ProcessHandle orphan : ProcessHandle.allProcesses().filter(isOrphan).toList()) {
            if (!orphan.destroyForcibly() && isOrphan.test(orphan)) {
                throw new IOException("the server of an earlier restore still runs, as process " + orphan.pid() + ". Kill it");
            }
            // A process that nobody reaps never counts as exited, but it loses its command line.
            while (isOrphan.test(orphan)) {
                Pulse.pause();
            }
        }
        FileTrees.delete(Path.of(runtime));
    }

    Path runtime() {
        return runtime;
    }

    Path socket() {
        return socket;
    }

    Path log() {
        return data.resolve(RestoreDirectory.SERVER_LOG);
    }

    /** The feed's socket must exist. {@code onExit} is told of the server's exit, on any thread. */
    void start(final RestoreState state, final String initialStatements, final Consumer<String> onExit) throws IOException {
        final ServerUser user = launch.programs().user();
        for (final Path file : List.of(Files.writeString(runtime.resolve(ServerLaunch.OPTION_FILE), launch.optionFile(data)),
            Files.writeString(runtime.resolve(ServerLaunch.INIT_FILE), initialStatements), runtime.resolve(ServerLaunch.FEED_SOCKET))) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            user.give(file);
        }
        logStart = Files.exists(log()) ? Files.size(log()) : 0;
        // The shell opens the log as the server's user, and so catches what the server says before it has read its options.
        final List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", "umask 077; exec \"$@\" >>\"$0\" 2>&1", log().toString()));
        words.addAll(launch.command(state, data, runtime, socket));
        user.give(runtime);
        final ProcessBuilder builder = user.command(words).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(DataSettings.environment(state.base().facts()));
        builder.environment().put("CARILLON_SERVER_OF_RESTORE", "1");
        final Process started = builder.start();
        process = started;
        started.getOutputStream().close();
        Thread.ofPlatform().daemon().start(() -> onExit.accept("the server has exited with status " + started.onExit().join().exitValue()));
    }

    /** The first errors at the end of the server's log, and where to read more. */
    String complaints() throws IOException {
        if (!Files.exists(log())) {
            return "The server has written no log";
        }
        try (InputStream in = Files.newInputStream(log(), LinkOption.NOFOLLOW_LINKS)) {
            in.skipNBytes(Math.max(Math.min(logStart, Files.size(log())), Files.size(log()) - LOG_BYTES_READ));
            return "The server's log is " + log() + new String(in.readNBytes(LOG_BYTES_READ), StandardCharsets.UTF_8).lines()
                .filter(line -> line.matches("(?i).*(\\[ERROR]|error while|permission denied).*")).limit(4)
                .map(line -> "\n  " + Terminal.printable(line.replaceFirst("(?i)(Query: |IDENTIFIED |PASSWORD\\b).*", "...")))
                .collect(Collectors.joining());
        }
    }

    /** Shuts the server down in order, so that all its data is on the disk. */
    void stop(final Pulse meanwhile) throws IOException {
        final Process running = Objects.requireNonNull(process);
        running.destroy();
        while (running.isAlive()) {
            meanwhile.beat();
            Pulse.pause();
        }
        if (running.exitValue() != 0) {
            throw new IOException("the server's shutdown has failed with status " + running.exitValue() + ". " + complaints());
        }
    }

    /** Kills the server if it still runs. Any thread may call this. */
    @Override
    public synchronized void close() throws IOException {
        final Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
        removeOrphan(runtime.toString());
    }
}
