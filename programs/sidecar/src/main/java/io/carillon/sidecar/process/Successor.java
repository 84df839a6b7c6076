// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.sidecar.admin.Replacement;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process that takes the place of a sidecar which runs by itself, from what is installed now. It is started beside the old one, makes a
 * file when it is ready, and begins when its standard input ends, at the latest with the old one. So the server is without a sidecar for as
 * long as it takes to open the log and to join, not while a JVM starts, which is the longer part.
 *
 * <p><b>Threading:</b> any thread.
 */
final class Successor implements Replacement {
    private static final Logger LOG = LoggerFactory.getLogger(Successor.class);
    private static final String SIGN = "successor";
    private static final long LOOK_MS = 5;
    private static final long PATIENCE_S = 60;

    private final List<String> command;
    private final Path directory;
    private final AtomicBoolean starting = new AtomicBoolean();
    private volatile Process process;
    private volatile boolean ready;

    /** {@code command} starts it, {@code directory} has the node's state. */
    Successor(final List<String> command, final Path directory) {
        this.command = command;
        this.directory = directory;
    }

    /** Starts it and waits until it is ready. Throws {@link IOException} saying why there is none; this process then goes on. */
    @Override
    public void start() throws IOException {
        if (!starting.compareAndSet(false, true)) {
            throw new IOException("its replacement is being started already");
        }
        try {
            startAlone();
        } finally {
            starting.set(false);
        }
    }

    private void startAlone() throws IOException {
        if (ready) {
            throw new IOException("process " + process.pid() + " takes its place already");
        }
        final Path sign = directory.resolve(SIGN);
        Files.deleteIfExists(sign);
        final List<String> whole = new ArrayList<>(command);
        whole.addAll(List.of(SidecarArguments.RELIEVES, sign.toString()));
        process = new ProcessBuilder(whole).redirectOutput(ProcessBuilder.Redirect.INHERIT).redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
        try {
            awaitSign(sign);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            abandon();
            throw new IOException("this process is exiting", e);
        }
        Files.delete(sign);
        ready = true;
    }

    private void awaitSign(final Path sign) throws IOException, InterruptedException {
        final long looks = TimeUnit.SECONDS.toMillis(PATIENCE_S) / LOOK_MS;
        for (long look = 0; look < looks; look++) {
            if (process.waitFor(LOOK_MS, TimeUnit.MILLISECONDS)) {
                throw new IOException("the new process ended with status " + process.exitValue()
                    + " before it was ready; its messages are where this sidecar's standard error goes");
            }
            if (Files.exists(sign)) {
                return;
            }
        }
        abandon();
        throw new IOException("the new process was not ready within " + PATIENCE_S + " s, and was ended");
    }

    /** Whether it waits for this process to end. */
    boolean isReady() {
        return ready;
    }

    @Override
    public long pid() {
        return process.pid();
    }

    /** This process has let go of everything that the new one needs; if there is one, it begins. */
    void begin() {
        if (ready) {
            try {
                process.getOutputStream().close();
            } catch (final IOException e) {
                LOG.warn("Process {}, which was to take the place of this one, is gone: {}", process.pid(), e.getMessage());
            }
        }
    }

    /** This process ends without one that takes its place. Any thread. */
    void abandon() {
        final Process started = process;
        if (started != null && !ready) {
            started.destroy();
        }
    }

    /** In the new process: makes {@code sign}, and returns when the old one has let go, or is gone: {@code input} ends. */
    static void takePlace(final Path sign, final InputStream input) throws IOException {
        Files.createFile(sign);
        input.transferTo(OutputStream.nullOutputStream());
    }
}
