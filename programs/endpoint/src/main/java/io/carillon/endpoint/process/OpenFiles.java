// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How many files, which includes sockets, this process may open. The JVM has raised the limit to what the system allows. */
final class OpenFiles {
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Pattern LINE = Pattern.compile("(?m)^Max open files +(\\d+)");
    /** A client's socket and its server's. */
    private static final int PER_CLIENT = 2;
    /** Jars, libraries, event loops, a login on its way. */
    private static final int OTHERS = 200;

    private OpenFiles() {
    }

    /** The limit now; without one, the largest number. */
    static long limit() throws IOException {
        final Matcher line = LINE.matcher(Files.readString(LIMITS));
        return line.find() ? Long.parseLong(line.group(1)) : Long.MAX_VALUE;
    }

    /** How many clients there can be at a time, under {@code limit}. */
    static long clients(final long limit) {
        return Math.max(0, (limit - OTHERS) / PER_CLIENT);
    }
}
