// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A process that may end without being this one's child. One that was killed may keep its number until its parent asks for its status; it
 * does nothing more then.
 *
 * @param began when, as the system has it; empty where this process does not see it.
 */
record ServerProcess(long pid, String began) {
    private static final Path PROCESSES = Path.of("/proc");
    /** Fields behind the name, which may have blanks itself. */
    private static final int STATE = 0;
    private static final int START_TIME = 19;

    /** The process {@code pid}, as it is now. */
    static ServerProcess of(final long pid) {
        return new ServerProcess(pid, running(pid));
    }

    /** Tells whether it ran and does not any more. False where that cannot be told. */
    boolean hasEnded() {
        return !began.isEmpty() && !began.equals(running(pid));
    }

    private static String running(final long pid) {
        final String status;
        try {
            status = Files.readString(PROCESSES.resolve(Long.toString(pid)).resolve("stat"));
        } catch (final IOException gone) {
            return "";
        }
        final String[] fields = status.substring(status.lastIndexOf(')') + 1).trim().split(" ");
        return "ZX".contains(fields[STATE]) ? "" : fields[START_TIME];
    }
}
