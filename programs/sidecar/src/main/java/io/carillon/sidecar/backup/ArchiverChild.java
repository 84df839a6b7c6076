// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process {@code carillon archiver}. Each of its pipes has a thread, so no caller waits for a process that hangs. */
public final class ArchiverChild implements ArchiverKeeper.Child {
    /** The hidden command of the launcher. */
    public static final String COMMAND = "archiver";

    private static final Logger LOG = LoggerFactory.getLogger(ArchiverChild.class);
    /** Counted from behind the thread's name, which may have blanks. */
    private static final int NICE_FIELD = 16;

    private final Process process;
    private final BlockingQueue<ArchiveOrder> orders = new ArrayBlockingQueue<>(1);
    private final AtomicReference<@Nullable ArchiveNews> news = new AtomicReference<>();
    private final Thread writer;

    public ArchiverChild(final Path stateDirectory) throws IOException {
        final List<String> command = new ArrayList<>(atUsualPriority(Files.readString(Path.of("/proc/thread-self/stat"))));
        command.addAll(List.of(System.getProperty("carillon.launcher", "carillon"), COMMAND, stateDirectory.toAbsolutePath().toString()));
        final ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().remove("CARILLON_JAVA_OPTS"); // they are the sidecar's, and may name its heap or a port
        process = builder.start();
        writer = Thread.ofPlatform().name("carillon-backup-orders").daemon().start(this::writeOrders);
        Thread.ofPlatform().name("carillon-backup-news").daemon().start(this::readNews);
    }

    /** The words to put before a command, given the caller's {@code stat} file. A sidecar may outrank its server, but a base must not. */
    static List<String> atUsualPriority(final String stat) {
        final int nice = Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
        return nice < 0 ? List.of("nice", "-n", Integer.toString(-nice)) : List.of();
    }

    private void writeOrders() {
        try (Writer out = process.outputWriter(StandardCharsets.UTF_8)) {
            while (true) {
                out.write(BackupJson.write(orders.take()) + "\n");
                out.flush();
            }
        } catch (final IOException | InterruptedException e) {
            LOG.debug("the archiver's input is closed, so it exits", e);
        }
    }

    private void readNews() {
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                hear(line);
            }
        } catch (final IOException e) {
            LOG.debug("the archiver's output is closed, so it counts as silent", e);
        }
    }

    /** The Java runtime writes its own warnings to the same output. */
    private void hear(final String line) {
        try {
            news.set(BackupJson.read(line, ArchiveNews.class));
        } catch (final IOException e) {
            LOG.info("The archiver prints: {}", line);
        }
    }

    @Override
    public void order(final ArchiveOrder order) {
        orders.clear();
        orders.add(order);
    }

    @Override
    public @Nullable ArchiveNews takeNews() {
        return news.getAndSet(null);
    }

    @Override
    public OptionalInt exitStatus() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    @Override
    public void end() {
        writer.interrupt();
    }

    /** A base that the archiver has started gets the chance to remove its files. */
    @Override
    public void kill() {
        process.children().forEach(ProcessHandle::destroy);
        process.toHandle().destroyForcibly();
    }
}
