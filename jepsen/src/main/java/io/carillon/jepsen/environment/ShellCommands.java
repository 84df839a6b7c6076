// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.environment;

import io.carillon.service.process.Programs;
import java.io.IOException;
import java.util.List;

/** Runs programs of the system that must work for a test to mean anything. */
public final class ShellCommands {
    private ShellCommands() {
    }

    /** Tells whether commands may change networks, disks and files of others. */
    public static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** What the command wrote; throws with it if the command failed. */
    public static String run(final List<String> command) {
        try {
            final Programs.Result result = Programs.run(new ProcessBuilder(command).redirectErrorStream(true), Programs.NO_DEADLINE);
            if (result.status() != 0) {
                throw new IllegalStateException(String.join(" ", command) + " ended with " + result.status() + ": "
                    + result.output().strip());
            }
            return result.output();
        } catch (final IOException e) {
            throw new IllegalStateException(String.join(" ", command) + " cannot run: " + e.getMessage(), e);
        }
    }

    /** The same, of single words. */
    public static String run(final String... command) {
        return run(List.of(command));
    }

    /** Sends a signal, such as {@code -STOP}; whoever has ended needs none. */
    public static void signal(final ProcessHandle process, final String signal) {
        if (!process.isAlive()) {
            return; // its number may be another one's
        }
        try {
            run("kill", signal, Long.toString(process.pid()));
        } catch (final IllegalStateException e) {
            if (!e.getMessage().contains("No such process")) {
                throw e;
            }
        }
    }
}
