// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;

/** The process that compares the nodes. It is one of its own, because a sidecar loads no SQL driver, and must never pause for it. */
public final class WorkerProcess implements Scrub.Worker {
    /** The hidden command of the launcher. */
    public static final String COMMAND = "scrub-worker";

    private final Process process;

    /** The worker exits by itself when its sidecar does not answer, or does not know it. */
    public WorkerProcess(final Path stateDirectory) throws IOException {
        final ProcessBuilder builder = new ProcessBuilder(System.getProperty("carillon.launcher", "carillon"), COMMAND,
            stateDirectory.toAbsolutePath().toString()).redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().remove("CARILLON_JAVA_OPTS"); // they are the sidecar's, and may name its heap or a port
        process = builder.start();
    }

    @Override
    public long pid() {
        return process.pid();
    }

    @Override
    public OptionalInt exitStatus() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    @Override
    public void end() {
        process.destroy();
    }
}
